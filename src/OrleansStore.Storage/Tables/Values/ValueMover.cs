using OrleansStore.Storage.Tables.Format;
using OrleansStore.Storage.Tables.Reading;

namespace OrleansStore.Storage.Tables.Values;

/// <summary>Copies the values of the sources that a merge empties into its new table. All other addresses stay as they are.</summary>
/// <param name="builder">The new table.</param>
/// <param name="emptied">The numbers of those sources.</param>
/// <param name="memoryBytes">The memory for remembering the values that were moved. Later ones are copied once for each entry.</param>
internal sealed class ValueMover(SeparatingBuilder builder, IReadOnlySet<ulong> emptied, long memoryBytes) : IDisposable
{
    // An entry of the dictionary.
    private const int MovedBytes = 64;

    private readonly Dictionary<(ulong Table, long Offset), ValueAddress> _moved = [];
    private readonly ValueReader _reader = new(isBackground: true);
    private readonly PooledBuffer _stored = new();

    /// <summary>Returns the new stored form of a separated value. It is valid until the next call.</summary>
    public ReadOnlySpan<byte> Move(Table holder, ReadOnlySpan<byte> stored)
    {
        if (emptied.Count == 0)
        {
            return stored;
        }

        _stored.Truncate(0);
        for (var pieces = new ValuePieces(stored); pieces.MoveNext();)
        {
            var isMoved = pieces.Address is { } address && emptied.Contains(address.Table);
            ValuePieces.Append(_stored, pieces.Inline, isMoved ? Move(holder, pieces.Address!.Value) : pieces.Address);
        }

        return _stored.Bytes;
    }

    public void Dispose()
    {
        _reader.Dispose();
        _stored.Dispose();
    }

    private ValueAddress Move(Table holder, ValueAddress address)
    {
        if (!_moved.TryGetValue((address.Table, address.Offset), out var moved))
        {
            moved = builder.AddValue(_reader.Read(holder.SourceOf(address), address), address.Checksum);
            if (_moved.Count < memoryBytes / MovedBytes)
            {
                _moved.Add((address.Table, address.Offset), moved);
            }
        }

        return moved;
    }
}
