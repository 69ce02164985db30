using OrleansStore.Diagnostics;
using OrleansStore.Storage.Checksums;
using OrleansStore.Storage.Tables.Format;
using OrleansStore.Storage.Tables.Reading;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables.Values;

/// <summary>Replaces the large parts of a flush's entries with addresses. It writes a part only if neither the flush nor its basis has a copy.</summary>
/// <remarks>Invariant: an address points into the new table, or comes from the pinned basis. A value that nothing refers to is never used again.</remarks>
/// <param name="builder">The new table.</param>
/// <param name="basis">The chain that the flush changes.</param>
/// <param name="memoryBytes">The memory for remembering the parts that were written. Later ones may be written again, which only costs space.</param>
internal sealed class ValueSeparator(SeparatingBuilder builder, Table[] basis, long memoryBytes) : IDisposable
{
    // The header of an array, and an entry of the dictionary.
    private const int OriginOverheadBytes = 88;

    private readonly Dictionary<byte[], ValueAddress> _written = new(OriginComparer.Instance);
    private readonly PooledBuffer _stored = new();
    private long _usedBytes;

    /// <summary>Returns the stored form of a value. It is valid until the next call.</summary>
    public ReadOnlySpan<byte> Separate(in TableChange change, ValuePart[] parts)
    {
        var value = change.Value.Span;
        _stored.Truncate(0);
        var position = 0;
        foreach (var part in parts)
        {
            ValuePieces.Append(_stored, value[position..part.Offset], Place(part, value.Slice(part.Offset, part.Length)));
            position = part.Offset + part.Length;
        }

        if (change.Omitted is { } omitted)
        {
            var address = FindInBasis(omitted);
            Invariant.Check(address?.Length == omitted.Length, "the basis of a flush has the values that it omits");
            ValuePieces.Append(_stored, value[position..], address);
        }
        else if (position < value.Length)
        {
            ValuePieces.Append(_stored, value[position..], address: null);
        }

        return _stored.Bytes;
    }

    public void Dispose() => _stored.Dispose();

    private ValueAddress Place(ValuePart part, ReadOnlySpan<byte> bytes)
    {
        var checksum = Crc32C.Compute(bytes);
        var known = _written.TryGetValue(part.Origin, out var written) ? written : FindInBasis(part);
        if (known is { } copy && copy.Length == bytes.Length && copy.Checksum == checksum)
        {
            return copy;
        }

        var address = builder.AddValue(bytes, checksum);
        if (part.Origin.Length > 0 && _usedBytes < memoryBytes)
        {
            _written[part.Origin] = address;
            _usedBytes += part.Origin.Length + OriginOverheadBytes;
        }

        return address;
    }

    private ValueAddress? FindInBasis(ValuePart part) =>
        part.MayBeStored ? TableLookup.FindAddress(basis, part.Origin.AsSpan(..part.OriginKeyBytes), part.Origin.AsSpan(part.OriginKeyBytes..)) : null;

    private sealed class OriginComparer : IEqualityComparer<byte[]>
    {
        public static OriginComparer Instance { get; } = new();

        public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

        public int GetHashCode(byte[] obj) => (int)IndexBlock.HashOf(obj);
    }
}
