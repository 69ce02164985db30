using System.Buffers;

namespace OrleansStore.Http.Budgets;

/// <summary>Collects a body in a buffer that grows to at most four times the bytes received. A body that is announced but never sent uses no memory.</summary>
/// <param name="lease">The lease that reserves the memory.</param>
/// <param name="maxBytes">The length of the body if it is known, otherwise the maximum length.</param>
internal sealed class BodyBuffer(BodyLease lease, int maxBytes) : IDisposable
{
    private const int Growth = 4;
    private const int MaxSharedBytes = 16 * 1024;

    // After a flood, the shared pool would keep a whole budget of free buffers for each size. This one keeps at most 8 MiB.
    private static readonly ArrayPool<byte> LargeBuffers = ArrayPool<byte>.Create(maxArrayLength: 1 << 20, maxArraysPerBucket: 4);

    private byte[] _bytes = [];
    private int _capacity;
    private bool _isRented;

    /// <summary>The bytes gathered.</summary>
    public int Length { get; private set; }

    /// <summary>Appends a piece. The caller has checked that the body stays within the maximum length.</summary>
    /// <returns>False if no memory is available for it.</returns>
    public bool TryAppend(in ReadOnlySequence<byte> piece)
    {
        var needed = Length + (int)piece.Length;
        if (needed > _capacity && !TryGrow(needed))
        {
            return false;
        }

        piece.CopyTo(_bytes.AsSpan(Length));
        Length = needed;
        return true;
    }

    /// <summary>Returns the body in an array that the caller owns. Nothing may be appended afterwards.</summary>
    public byte[] Take() => _isRented || Length < _bytes.Length ? _bytes[..Length] : _bytes;

    public void Dispose() => Replace([], isRented: false);

    private static ArrayPool<byte> PoolFor(int capacity) => capacity <= MaxSharedBytes ? ArrayPool<byte>.Shared : LargeBuffers;

    // The largest possible buffer is allocated with the exact size instead of rented, so that it can be returned without a copy.
    private bool TryGrow(int needed)
    {
        // The pool would round another size up to a power of two, which is more than was reserved.
        var capacity = (long)Growth * needed >= maxBytes ? maxBytes : 1 << int.Log2(Growth * needed);
        if (!lease.TryTake(capacity - _capacity))
        {
            return false;
        }

        var isRented = capacity < maxBytes;
        var larger = isRented ? PoolFor(capacity).Rent(capacity) : GC.AllocateUninitializedArray<byte>(capacity);
        _bytes.AsSpan(0, Length).CopyTo(larger);
        Replace(larger, isRented);
        _capacity = capacity;
        return true;
    }

    private void Replace(byte[] bytes, bool isRented)
    {
        if (_isRented)
        {
            PoolFor(_capacity).Return(_bytes);
        }

        (_bytes, _isRented) = (bytes, isRented);
    }
}
