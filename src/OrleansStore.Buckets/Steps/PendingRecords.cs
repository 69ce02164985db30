using System.Runtime.InteropServices;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Steps;

/// <summary>The records as the steps of a plan see them: the state before it, overlaid with the changes of earlier steps.</summary>
/// <param name="before">The state before the transaction. It must have every earlier record.</param>
/// <param name="plan">The plan. Unless its steps may overlap, the changes need no index.</param>
internal sealed class PendingRecords(RecordsAsOf before, Plan plan)
{
    private readonly List<PendingChange> _changes = new(plan.Steps.Length);

    // The position of the last change of each key among the first _indexed changes. It is built on demand, because most transactions have one step.
    private SortedDictionary<StoreKey, int>? _latest;
    private int _indexed;

    // The positions of the deleted ranges.
    private List<int>? _ranges;

    /// <summary>The changes in order. A key has more than one only if it is deleted in between.</summary>
    public List<PendingChange> Changes => _changes;

    /// <summary>The number of changes, counting each record of a deleted range.</summary>
    public int Count { get; private set; }

    /// <summary>Returns the record of a key. It is not valid if there is none.</summary>
    public PackedRecord Find(StoreKey key) => FindChange(key) is { } position ? _changes[position].Record : before.Find(key);

    /// <summary>Returns the records of a range in key order. Enumerate them before the next change.</summary>
    public IEnumerable<PackedRecord> Range(KeyRange range)
    {
        if (range.IsOneKey)
        {
            return Find(new StoreKey(range.Namespace, range.Start)) is { IsValid: true } record ? [record] : [];
        }

        if (!plan.MayOverlap || Count == 0)
        {
            return before.Of(range);
        }

        return RecordsAsOf.Merge(
            before.Of(range).Where(record => FindChange(new StoreKey(record.Namespace, record.Key)) is null),
            (Index()?.Keys.Where(range.Contains) ?? []).Select(Find).Where(static record => record.IsValid));
    }

    /// <summary>Adds a put. If an earlier step has put the key, the new record takes the place of that one, so that watchers see one event.</summary>
    public void Put(PendingChange put, bool replaces)
    {
        if (replaces && FindChange(put.Key) is { } position)
        {
            _changes[position] = _changes[position] with { Record = put.Record };
        }
        else
        {
            _changes.Add(put);
            Count++;
        }
    }

    public void Delete(PendingChange deletion)
    {
        _changes.Add(deletion);
        Count++;
    }

    /// <summary>Adds the deletion of a range that has a number of records.</summary>
    public void Delete(KeyRange range, int count)
    {
        (_ranges ??= []).Add(_changes.Count);
        _changes.Add(new PendingChange(range.FirstKey) { Range = range });
        Count += count;
    }

    private int? FindChange(StoreKey key)
    {
        int? last = Index() is { } latest && latest.TryGetValue(key, out var position) ? position : null;
        foreach (var deletion in CollectionsMarshal.AsSpan(_ranges))
        {
            last = !(last > deletion) && _changes[deletion].Range!.Value.Contains(key) ? deletion : last;
        }

        return last;
    }

    private SortedDictionary<StoreKey, int>? Index()
    {
        for (; plan.MayOverlap && _indexed < _changes.Count; _indexed++)
        {
            if (_changes[_indexed].Range is null)
            {
                (_latest ??= [])[_changes[_indexed].Key] = _indexed;
            }
        }

        return _latest;
    }
}
