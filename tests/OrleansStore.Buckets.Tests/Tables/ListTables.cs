using OrleansStore.Buckets.Tables;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.Tests.Tables;

/// <summary>A set of tables as one sorted list. It checks the contract of flushes, and fails every read after its last pin is released.</summary>
/// <remarks>All values that a flush allows are separated from 8 bytes on. An outline has other bytes in their place.</remarks>
internal sealed class ListTables : ITableSet
{
    private const int MinSeparatedBytes = 8;

    private static readonly Comparer<byte[]> Order = Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right));

    private static readonly Comparer<Entry> ByKey = Comparer<Entry>.Create(static (left, right) => Order.Compare(left.Key, right.Key));

    private readonly List<Entry> _entries = [];

    public ListTables(TableFlush flush)
    {
        Mark = (flush.Basis?.Mark ?? 0) + 1;
        LoadBytes = flush.Basis?.LoadBytes ?? 256 * 1024;
        var older = new Queue<Entry>((flush.Basis as ListTables)?.Entries ?? []);
        byte[] previous = [];
        foreach (var change in flush.Changes)
        {
            var key = change.Key.ToArray();
            Assert.True(Order.Compare(previous, key) < 0, "The keys must ascend.");
            previous = key;
            while (older.TryPeek(out var below) && Order.Compare(below.Key, key) < 0)
            {
                _entries.Add(older.Dequeue());
            }

            var isCounted = key[0] < (byte)TableSection.Events;
            Assert.Equal(isCounted && change.Weight <= 0, older.TryPeek(out var next) && next.Key.SequenceEqual(key) && older.TryDequeue(out _));
            if (change.Weight >= 0)
            {
                _entries.Add(EntryOf(key, change, flush));
            }
        }

        _entries.AddRange(older);
        _entries.RemoveAll(entry => flush.Floors.Any(floor => floor[0] == entry.Key[0] && Order.Compare(entry.Key, floor) < 0));
    }

    public ulong Mark { get; }

    public bool IsSlow { get; set; }

    /// <summary>Whether lookups need no read from storage.</summary>
    public bool IsCached { get; set; }

    public int Pins { get; private set; } = 1;

    /// <summary>The number of entries that cursors have passed.</summary>
    public int Visited { get; private set; }

    /// <summary>The number of times that a separated value was read.</summary>
    public int ValueReads { get; private set; }

    public int LoadBytes { get; set; }

    /// <summary>Called before each entry is read.</summary>
    public Action? OnRead { get; set; }

    private List<Entry> Entries => Pins > 0 ? _entries : throw new InvalidOperationException("The tables are not pinned.");

    public byte[]? Find(ReadOnlySpan<byte> key, EntryDecoder decode, int maxKeptBytes = 0, EntryDecoder? decodeOutline = null)
    {
        OnRead?.Invoke();
        return Search(key) is not (>= 0 and var index) ? null
            : decodeOutline is not null && Entries[index].Outline is { } outline ? decodeOutline(key, outline)
            : decode(key, ReadValue(index));
    }

    public bool TryFindCached(ReadOnlySpan<byte> key, EntryDecoder? decode, out byte[]? entry, EntryDecoder? decodeOutline = null)
    {
        entry = IsCached && decode is not null ? Find(key, decode, decodeOutline: decodeOutline) : null;
        return IsCached;
    }

    public ITableCursor Seek(ReadOnlySpan<byte> start) => new Cursor(this, start[0], IndexOf(start) - 1);

    public ITableCursor SeekBelow(ReadOnlySpan<byte> end) => new Cursor(this, end[0], IndexOf(end), step: -1);

    public long CountBelow(ReadOnlySpan<byte> key) => IndexOf(key) - IndexOf([key[0]]);

    public TablePin TakeFirstPin() => new(this, () => Pins--);

    public TablePin? TryPin() => Pins > 0 && ++Pins > 0 ? new(this, () => Pins--) : null;

    public TablePin? PinMerged() => null;

    private static Entry EntryOf(byte[] key, TableChange change, TableFlush flush)
    {
        var (value, parts) = (change.Value.ToArray(), flush.FindParts?.Invoke(change, MinSeparatedBytes) ?? []);
        if (change.Omitted is { } omitted)
        {
            var basis = (ListTables)flush.Basis!;
            var origin = basis.Entries[basis.Search(omitted.Origin.AsSpan(..omitted.OriginKeyBytes))];
            Assert.Equal(omitted.Origin[omitted.OriginKeyBytes..], origin.Value[..^omitted.Length]);
            Assert.Equal((value.Length, true), (omitted.Offset, origin.Outline is not null));
            (value, parts) = ([.. value, .. origin.Value[^omitted.Length..]], [.. parts, omitted]);
        }

        var outline = parts.Length == 0 ? null : value.ToArray();
        Array.ForEach(parts, part => outline.AsSpan(part.Offset, part.Length).Fill(0xEE));
        return new Entry(key, value, outline);
    }

    private byte[] ReadValue(int index)
    {
        ValueReads += Entries[index].Outline is null ? 0 : 1;
        return Entries[index].Value;
    }

    private int Search(ReadOnlySpan<byte> key) => Entries.BinarySearch(new(key.ToArray(), []), ByKey);

    private int IndexOf(ReadOnlySpan<byte> key) => Search(key) is var index && index < 0 ? ~index : index;

    private readonly record struct Entry(byte[] Key, byte[] Value, byte[]? Outline = null);

    private sealed class Cursor(ListTables tables, byte section, int index, int step = 1) : ITableCursor
    {
        public ReadOnlySpan<byte> Key => tables.Entries[index].Key;

        public ReadOnlySpan<byte> Value => tables.ReadValue(index);

        public long Skipped => 0;

        public bool MoveNext()
        {
            tables.Visited++;
            tables.OnRead?.Invoke();
            index += step;
            return index >= 0 && index < tables.Entries.Count && Key[0] == section;
        }

        public bool TryGetOutline(out ReadOnlySpan<byte> outline)
        {
            outline = tables.Entries[index].Outline;
            return !outline.IsEmpty;
        }

        public void Dispose()
        {
        }
    }
}
