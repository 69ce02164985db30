using System.Buffers.Binary;
using OrleansStore.Files.Copies;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Files.Blocks;

/// <summary>Fills one block. The caller writes straight into pooled frames, and each frame is encoded as soon as it is full. Calls must not overlap.</summary>
internal sealed class BlockBuilder : IDisposable
{
    // A block that has bytes waits only briefly for the next frame, because closing it is what frees memory.
    private static readonly TimeSpan GrowthTimeout = TimeSpan.FromSeconds(1);

    private readonly BlockPool _pool;
    private readonly BlockId _id;
    private readonly int _maxBytes;
    private readonly byte[] _key = [];
    private readonly FrameEncoder _encoder;
    private readonly List<Frame> _frames = [];
    private bool _isClosed;

    /// <param name="pool">The source of frames.</param>
    /// <param name="id">A random id.</param>
    /// <param name="maxBytes">The length at which the block is full, from 1 to <see cref="FileLimits.MaxBlockBytes"/>.</param>
    /// <param name="compress">Whether to compress the frames for which that saves an eighth.</param>
    /// <param name="encrypt">Whether to encrypt the frames with a new random key.</param>
    /// <param name="simulatedKeys">The source of the key in a simulated run; null to take it from the kernel.</param>
    public BlockBuilder(BlockPool pool, BlockId id, int maxBytes, bool compress, bool encrypt, IRandomSource? simulatedKeys = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(maxBytes);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(maxBytes, FileLimits.MaxBlockBytes);
        (_pool, _id, _maxBytes) = (pool, id, maxBytes);
        if (encrypt)
        {
            _key = NewKey(simulatedKeys);
        }

        _encoder = new FrameEncoder(compress ? pool.Compressors : null, id, _key);
    }

    /// <summary>The number of plain bytes that were added.</summary>
    public int Length { get; private set; }

    private int FreeBytes => Math.Min(_frames.Count * FrameFormat.PlainBytes, _maxBytes) - Length;

    /// <summary>Returns space for the next bytes, up to the end of a frame.</summary>
    /// <returns>Empty if the block is full, or must be closed early because memory is short. It is never empty for an empty block.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: the block is empty, and no memory became free.</exception>
    public async ValueTask<Memory<byte>> GetMemoryAsync(CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);

        // A block may hold as many frames as remain unclaimed. So the fullest block closes first, and n uploads settle at 1/(n+1) of the share each.
        if (Length == _maxBytes || (Length >= FrameFormat.PlainBytes && Length / FrameFormat.PlainBytes >= _pool.UnclaimedUploadFrames))
        {
            return Memory<byte>.Empty;
        }

        if (FreeBytes == 0)
        {
            var frame = Length == 0
                ? await _pool.RentAsync(PoolShare.Upload, cancellationToken)
                : await _pool.TryRentAsync(PoolShare.Upload, GrowthTimeout, cancellationToken);
            if (frame is null)
            {
                return Memory<byte>.Empty;
            }

            _frames.Add(frame);
            _pool.CountFilling(1);
        }

        return _frames[^1].Buffer.AsMemory(FrameFormat.HeaderBytes + (Length % FrameFormat.PlainBytes), FreeBytes);
    }

    /// <summary>Adds the first bytes of the latest space to the block. That space is invalid afterwards, so compute checksums of it first.</summary>
    public void Advance(int count)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)count, (uint)FreeBytes, nameof(count));
        Length += count;
        if (count > 0 && Length % FrameFormat.PlainBytes == 0)
        {
            _encoder.Encode(_frames[^1], _frames.Count - 1, FrameFormat.PlainBytes);
        }
    }

    /// <summary>Closes the block, which must not be empty. The caller owns the result, and the builder holds no memory afterwards.</summary>
    public EncodedBlock Seal()
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        if (Length == 0)
        {
            throw new InvalidOperationException("An empty block cannot be stored.");
        }

        var shape = new BlockShape(_id, Length);
        if (Length % FrameFormat.PlainBytes is > 0 and var rest)
        {
            _encoder.Encode(_frames[^1], _frames.Count - 1, rest);
        }

        // The last frame is left out if it was rented and then received no byte.
        var block = new EncodedBlock(shape, _key, [.. _frames.Take(shape.FrameCount).Select(static frame => frame.Retain())]);
        Dispose();
        return block;
    }

    public void Dispose()
    {
        _isClosed = true;
        _pool.CountFilling(-_frames.Count);
        _frames.ForEach(static frame => frame.Dispose());
        _frames.Clear();
        _encoder.Dispose();
    }

    private static byte[] NewKey(IRandomSource? simulated)
    {
        var key = new byte[FrameFormat.KeyBytes];
        if (simulated is null)
        {
            KernelRandom.Fill(key);
        }
        else
        {
            BinaryPrimitives.WriteUInt64LittleEndian(key, simulated.NextUInt64());
        }

        return key;
    }
}
