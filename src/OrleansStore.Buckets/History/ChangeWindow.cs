using System.Runtime.InteropServices;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.History;

/// <summary>The first and the last change of the lowest changed keys, as many as fit into a limit. Each window takes one pass over the history.</summary>
internal sealed class ChangeWindow
{
    // The limit of a window, as a multiple of the tables' load limit.
    private const int LoadFactor = 24;
    private const int EntryBytes = 384;

    private readonly Dictionary<StoreKey, (KeyChange First, KeyChange Last)> _changed = [];

    // A history without tables is in memory already, so it has no limit.
    private readonly long _maxBytes;
    private readonly bool _isDescending;
    private long _bytes;

    /// <param name="history">The changes before the current command.</param>
    /// <param name="from">The first revision to examine in the history.</param>
    /// <param name="latest">The changes of the current command.</param>
    /// <param name="isWanted">Selects the changes. Its second argument says whether the change is in the history.</param>
    /// <param name="isDescending">Whether the window has the highest keys instead, and returns them in descending order.</param>
    public ChangeWindow(HistoryView history, Revision from, ReadOnlySpan<ChangeEvent> latest, Func<ChangeEvent, bool, bool> isWanted, bool isDescending)
    {
        _isDescending = isDescending;
        _maxBytes = (LoadFactor * history.Tables?.LoadBytes) ?? long.MaxValue;
        var (revision, number) = (Revision.None, 0);
        Func<Revision, int, IEnumerable<ChangeEvent>> readHistory = (first, skip) => history.From(first, skip);
        foreach (var change in history.From(from, needsValues: HistoryView.NoValues))
        {
            (revision, number) = (change.Revision, change.Revision == revision ? number + 1 : 0);
            Searched++;
            Add(change, isWanted(change, true), readHistory, number);
        }

        foreach (var slot in latest)
        {
            IEnumerable<ChangeEvent> ReadSlot(Revision _, int skip) => slot.Run?.Read(skip) ?? [slot.Complete(history.Tables)];
            foreach (var (index, change) in ReadSlot(default, 0).Index())
            {
                Add(change, isWanted(change, false), ReadSlot, index);
            }
        }
    }

    /// <summary>The first key that did not fit; null if all did.</summary>
    public StoreKey? End { get; private set; }

    /// <summary>The number of events of the history that were examined.</summary>
    public int Searched { get; }

    /// <summary>By how many records the wanted changes have raised the count, including those beyond the window.</summary>
    public int Growth { get; private set; }

    /// <summary>Whether any wanted change lacks its previous record, including those beyond the window.</summary>
    public bool LacksPrevious { get; private set; }

    public IReadOnlyDictionary<StoreKey, (KeyChange First, KeyChange Last)> Changed => _changed;

    public bool HasChanged(PackedRecord record) => _changed.Count > 0 && _changed.ContainsKey(new StoreKey(record.Namespace, record.Key));

    /// <summary>Returns the changes of a range in the order of the window.</summary>
    public IEnumerable<(KeyChange First, KeyChange Last)> Within(KeyRange range) =>
        Sort(_changed.Keys.Where(range.Contains), _isDescending).Select(key => _changed[key]);

    private static IOrderedEnumerable<StoreKey> Sort(IEnumerable<StoreKey> keys, bool isDescending) => isDescending ? keys.OrderDescending() : keys.Order();

    private static int BytesOf(StoreKey key, (KeyChange First, KeyChange Last) changes) =>
        EntryBytes + key.Bytes.Length + changes.First.Kept.Bytes.Length + (changes.First == changes.Last ? 0 : changes.Last.Kept.Bytes.Length);

    private void Add(in ChangeEvent change, bool isWanted, Func<Revision, int, IEnumerable<ChangeEvent>> read, int number)
    {
        if (!isWanted)
        {
            return;
        }

        LacksPrevious |= change.LacksPrevious;
        Growth += (change.Kind == ChangeKind.Put ? 1 : 0) - (change.Previous.IsValid || change.LacksPrevious ? 1 : 0);
        if (_isDescending ? change.StoreKey <= End : change.StoreKey >= End)
        {
            return;
        }

        var isKept = !change.Previous.IsValid || (!RecordHead.IsHead(change.Previous)
            && (change.Previous.ValueBytes <= PackedRecord.SmallValueBytes || _bytes + change.Previous.ValueBytes <= _maxBytes / 4));
        var last = new KeyChange(change, isKept ? null : read, number);
        var key = change.Record.DetachedKey;
        ref var known = ref CollectionsMarshal.GetValueRefOrAddDefault(_changed, key, out var exists);
        _bytes -= exists ? BytesOf(key, known) : 0;
        known = (exists ? known.First : last, last);
        _bytes += BytesOf(key, known);
        if (_bytes > _maxBytes)
        {
            DropLast();
        }
    }

    private void DropLast()
    {
        foreach (var key in Sort(_changed.Keys, !_isDescending).TakeWhile(_ => _changed.Count > 1 && _bytes > _maxBytes * 3 / 4))
        {
            _changed.Remove(key, out var dropped);
            (_bytes, End) = (_bytes - BytesOf(key, dropped), key);
        }
    }

    /// <summary>One change, without its new record.</summary>
    /// <param name="change">The change.</param>
    /// <param name="read">Reads it again by its revision and number; null to keep the previous record in memory.</param>
    /// <param name="number">Its number for that function.</param>
    internal sealed class KeyChange(ChangeEvent change, Func<Revision, int, IEnumerable<ChangeEvent>>? read, int number)
    {
        private readonly Revision _revision = change.Revision;

        public ChangeKind Kind { get; } = change.Kind;

        public bool LacksPrevious { get; } = change.LacksPrevious;

        public PackedRecord Kept { get; } = read is null ? change.Previous : default;

        public PackedRecord ReadPrevious() => read is null ? Kept : read(_revision, number).First().Previous;
    }
}
