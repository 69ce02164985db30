using OrleansStore.Tables;

namespace OrleansStore.Buckets.Tests.Tables;

/// <summary>A set of tables as one sorted list. It checks the contract of flushes, and fails every read after its last pin is released.</summary>
internal sealed class ListTables : ITableSet
{
    private static readonly Comparer<byte[]> Order = Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right));

    private readonly SortedList<byte[], (byte[] Value, int Weight)> _entries;

    public ListTables(TableFlush flush)
    {
        Mark = (flush.Basis?.Mark ?? 0) + 1;
        _entries = flush.Basis is ListTables basis ? new(basis.Entries, Order) : new(Order);
        byte[] previous = [];
        foreach (var change in flush.Changes)
        {
            var key = change.Key.ToArray();
            Assert.True(Order.Compare(previous, key) < 0, "The keys must ascend.");
            previous = key;
            var isCounted = !flush.Floors.Any(floor => floor[0] == key[0]);
            Assert.Equal(isCounted && change.Weight <= 0, _entries.Remove(key));
            if (change.Weight >= 0)
            {
                _entries.Add(key, (change.Value.ToArray(), isCounted ? 1 : 0));
            }
        }

        var dropped = _entries.Keys.Where(key => flush.Floors.Any(floor => floor[0] == key[0] && Order.Compare(key, floor) < 0)).ToList();
        dropped.ForEach(key => _entries.Remove(key));
    }

    public ulong Mark { get; }

    public bool IsSlow => true;

    public int Pins { get; private set; } = 1;

    /// <summary>The number of entries that cursors have passed.</summary>
    public int Visited { get; private set; }

    private SortedList<byte[], (byte[] Value, int Weight)> Entries => Pins > 0 ? _entries : throw new InvalidOperationException("The tables are not pinned.");

    public byte[]? Find(ReadOnlySpan<byte> key, EntryDecoder decode) => Entries.TryGetValue(key.ToArray(), out var entry) ? decode(key, entry.Value) : null;

    public bool IsCached(ReadOnlySpan<byte> key) => false;

    public ITableCursor Seek(ReadOnlySpan<byte> start) => new Cursor(this, start[0], IndexOf(start.ToArray()) - 1);

    public long CountBelow(ReadOnlySpan<byte> key) => Entries.Values.Take(IndexOf([key[0]])..IndexOf(key.ToArray())).Sum(static entry => entry.Weight);

    public TablePin TakeFirstPin() => new(this, () => Pins--);

    public TablePin? TryPin() => Pins > 0 && ++Pins > 0 ? new(this, () => Pins--) : null;

    public TablePin? PinMerged() => null;

    private int IndexOf(byte[] key) => Entries.Keys.TakeWhile(each => Order.Compare(each, key) < 0).Count();

    private sealed class Cursor(ListTables tables, byte section, int index) : ITableCursor
    {
        public ReadOnlySpan<byte> Key => tables.Entries.GetKeyAtIndex(index);

        public ReadOnlySpan<byte> Value => tables.Entries.GetValueAtIndex(index).Value;

        public bool MoveNext()
        {
            tables.Visited++;
            return ++index < tables.Entries.Count && Key[0] == section;
        }

        public void Dispose()
        {
        }
    }
}
