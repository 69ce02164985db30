using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Leases;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Diagnostics;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Splits;

/// <summary>Divides a state into the two that follow its split. It is created in a turn, and any thread may then run it once.</summary>
/// <remarks>Both halves have the revision, time and settings, and the remembered results of their slots. Only the parent keeps the votes.</remarks>
internal sealed class StateSplit
{
    private readonly HashRange _range;
    private readonly BucketView _view;
    private readonly StateParts _parent;
    private readonly StateParts _child;
    private readonly (HistoryShare Kept, HistoryShare Moved) _history;

    public StateSplit(BucketState state, HashRange range)
    {
        Invariant.Check(state.IsHollow || CanSplit(state, range), $"a leader proposes the split of {range} only for a state that allows it");
        (_range, _view) = (range, state.TakeView());
        _parent = state.CopyWithoutRecords(withVotes: true, SlotSet.Of(range.Kept));
        _child = state.CopyWithoutRecords(withVotes: false, SlotSet.Of(range.Child));
        _history = HistoryShare.Of(state, range);
    }

    /// <summary>A prepared part would lose half of its keys, and an outbox message could be overtaken by one from the child.</summary>
    public static bool CanSplit(BucketState state, HashRange range) =>
        state is { PreparedCount: 0, ErrandCount: 0, FeatureLevel: >= FeatureLevels.Trimming } && state.Range.Splits == range.Splits;

    /// <summary>Returns the new states, whose tables the caller must release.</summary>
    /// <param name="bucket">The parent.</param>
    /// <param name="kept">The parent's half of the state's tables; null if it has none.</param>
    /// <param name="moved">The child's half.</param>
    public (BucketState Parent, BucketState Child) Run(BucketId bucket, TableHalf? kept, TableHalf? moved)
    {
        try
        {
            if (!_view.IsHollow)
            {
                Begin(_parent, kept, _history.Kept);
                Begin(_child, moved, _history.Moved);
                DivideChanges();
                LinkLeases(_child, _parent, bucket);
                LinkLeases(_parent, _child, bucket with { Number = _range.Child.Number });
                End(_parent, _range.Kept);
                End(_child, _range.Child);
            }

            return (new BucketState(_parent), new BucketState(_child));
        }
        catch
        {
            _parent.Tables.Release();
            _child.Tables.Release();
            throw;
        }
    }

    private void Begin(StateParts half, TableHalf? stored, HistoryShare history)
    {
        half.Keys.Divide(SlotSet.Of(history.Hashes), stored is null ? null : (stored.Pin!.Tables, stored.KeyCount, stored.KeyBytes));
        if (stored is not null)
        {
            half.Tables.AttachHalf(stored.Pin!.Tables, stored.Totals);
        }

        half.Journal.History.Inherit(_view.History, half.Tables.Current, history.Contains, history.Hashes);
        half.Tables.PinRuns();
        half.Journal.BeginCommand(half.Journal.Time);
    }

    private void End(StateParts half, HashRange range)
    {
        var (lineage, history) = (half.Records.Own.Lineage ?? Lineage.None, _view.History);
        var start = _view.FeatureLevel < FeatureLevels.Growth || lineage.HistoryStart?.Compacted == history.Compacted
            ? lineage.HistoryStart
            : (history.Compacted, history.Count > 0 ? history.ListRevisions().First().Time : half.Journal.Time);
        half.Writer.Put(SplitRecord.Put(range, [.. lineage.Revisions, half.Journal.RevisionOfNextChange], start));
        half.Journal.EndCommand();
    }

    /// <summary>Registers the other half with each lease that one half owns or refers to, if the other half has records of it and does not know it.</summary>
    private static void LinkLeases(StateParts holder, StateParts other, BucketId otherBucket)
    {
        foreach (var record in holder.Records.Reader.Range(new KeyRange(NamespaceId.System, default, default)).ToArray())
        {
            var isLease = LeaseReference.TryRead(record.Key.Span, out var lease)
                || (LeaseId.TryRead(new StoreKey(record.Namespace, record.Key), out lease, out var rest) && rest.IsEmpty);
            if (isLease && !other.Records.Reader.TryGet(lease.Key, out _) && other.Records.CountOwnedBy(lease.Owner) > 0)
            {
                // If the lease has already ended, each half removes its remaining documents by itself.
                var endedAt = LeaseReference.TryRead(record.Key.Span, out _) ? record.ExpiresAt : null;
                if (endedAt is null)
                {
                    Add(holder, lease.KeyOf(otherBucket), expiresAt: null);
                }

                Add(other, LeaseReference.KeyOf(lease), endedAt);
            }
        }

        static void Add(StateParts half, StoreKey key, WallTime? expiresAt)
        {
            var revision = half.Journal.BeginChange();
            half.Writer.Store(PackedRecord.Pack(Operation.Put(key, default), revision, revision, version: 1, expiresAt));
        }
    }

    /// <summary>Repeats the changes since the last flush on the halves, which also updates their indexes and totals.</summary>
    private void DivideChanges()
    {
        var records = _view.RecordTrees.ByKey;
        foreach (var key in records.HiddenKeys)
        {
            // Some records of indexes are in both.
            var (wasKept, wasMoved) = (_parent.Records.Remove(key), _child.Records.Remove(key));
            Invariant.Check(wasKept || wasMoved, "a stored record is in one of the halves");
        }

        _parent.Records.RepeatSweeps(records);
        _child.Records.RepeatSweeps(records);
        var inheritance = new Inheritance(_view.Records, _range.Child);
        for (var cursor = records.Resident.Seek([]); cursor.MoveNext();)
        {
            var record = new PackedRecord(cursor.Current);
            var (heir, other) = inheritance.GoesToChild(record) ? (_child, _parent) : (_parent, _child);
            heir.Records.Put(record);
            if (Inheritance.IsCopied(record))
            {
                other.Records.Put(record);
            }
        }
    }
}
