using OrleansStore.Storage.Tables.Reading;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables;

/// <summary>A chain of tables and the number of its pins.</summary>
internal sealed class TableSet(TableCatalog catalog, ReadMeter meter, Table[] chain) : ITableSet
{
    private int _pins = 1;
    private volatile bool _isReplaced;

    /// <summary>The tables, oldest first.</summary>
    public Table[] Chain => chain;

    public BucketId Bucket => chain[^1].Name.Bucket;

    public ulong Mark => chain[^1].Name.To;

    public bool IsSlow => meter.IsSlow;

    public byte[]? Find(ReadOnlySpan<byte> key, EntryDecoder decode, int maxKeptBytes = 0, EntryDecoder? decodeOutline = null) =>
        TableLookup.TryFind(chain, key, new(decode, decodeOutline, MayRead: true, maxKeptBytes), out var entry) ? entry : null;

    public bool TryFindCached(ReadOnlySpan<byte> key, EntryDecoder? decode, out byte[]? entry, EntryDecoder? decodeOutline = null) =>
        TableLookup.TryFind(chain, key, new(decode, decodeOutline, MayRead: false, MaxKeptBytes: 0), out entry);

    public ITableCursor Seek(ReadOnlySpan<byte> start) => new MergingCursor(chain, start, isBackground: false);

    public ITableCursor SeekBelow(ReadOnlySpan<byte> end) => new MergingCursor(chain, end, isBackground: false, isDescending: true);

    public long CountBelow(ReadOnlySpan<byte> key) => TableLookup.CountBelow(chain, key);

    /// <summary>Returns the pin with which the set starts. Only its creator calls this.</summary>
    public TablePin TakeFirstPin() => new(this, Release);

    public TablePin? TryPin()
    {
        while (Volatile.Read(ref _pins) is > 0 and var pins)
        {
            if (Interlocked.CompareExchange(ref _pins, pins + 1, pins) == pins)
            {
                return new TablePin(this, Release);
            }
        }

        return null;
    }

    public TablePin? PinMerged() => _isReplaced ? catalog.TryPin(Bucket, Mark) : null;

    public void NoteReplaced() => _isReplaced = true;

    private void Release()
    {
        if (Interlocked.Decrement(ref _pins) == 0)
        {
            catalog.Release(this);
        }
    }
}
