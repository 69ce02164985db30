using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.TestKit.Invariants;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Cluster;

/// <content>What the histories of the replicas show of requests, locks and leases.</content>
internal sealed partial class SimChecks
{
    private readonly InheritedHistories _inherited = new();
    private readonly HashSet<(BucketId, StoreKey)> _ownSystemKeys = [];

    /// <summary>Whether the checks are reading a replica. Their reads of tables must not fail.</summary>
    public bool IsReadingState { get; private set; }

    private void WatchChanges(ReplicaId replica, BucketId bucket, BucketView view, int splits)
    {
        // What was seen of another replica is read again only where this one begins, so that their contents meet.
        var seen = _seenChanges.GetValueOrDefault(bucket, (From: Revision.None.Next, Last: Revision.None));
        var from = new Revision(seen.Last.Value > 8 ? seen.Last.Value - 8 : 1);
        _page.Clear();
        var page = view.ReadHistory(from, int.MaxValue, _page);
        if (page.Status == HistoryStatus.Compacted)
        {
            from = page.Next;
            _page.Clear();
            view.ReadHistory(from, int.MaxValue, _page);
        }

        if (from > view.Revision)
        {
            return;
        }

        var lineage = InheritedHistories.LineageOf(view);
        if (_cluster.Faults.Uses(SimFeatures.Splits) && _inherited.Observe(bucket, lineage, from, _page) is { } wrong)
        {
            Report(new Violation(VerifiedProperty.ChangeHistory, $"bucket {bucket} of replica {replica} has inherited the wrong events of revision {wrong}"));
        }

        var birth = lineage.BirthOf(bucket.Number);
        _changes.Observe(new ChangesSeen(
            bucket,
            replica,
            new Revision(Math.Max(from.Value, birth.Value) - 1),
            view.Revision,
            [.. _page.Where(each => each.Revision >= birth).Select(static each => new ChangeContent(each.Revision, InheritedHistories.HashOf(each)))]));

        Past.Observe(bucket, from, view.Revision, ListPastChanges(bucket, birth));
        WatchLocks(bucket, view.Revision, splits);
        WatchEffects(bucket, birth);

        if (view.Revision > seen.Last)
        {
            _seenChanges[bucket] = (from <= seen.Last.Next ? seen.From : from, view.Revision);
        }
    }

    /// <summary>A child has the history of system records that its parent keeps, so only its own changes of those say what it holds.</summary>
    private IEnumerable<PastChange> ListPastChanges(BucketId bucket, Revision birth)
    {
        foreach (var change in _page)
        {
            var isShared = change.Record.Namespace == NamespaceId.System && bucket.Number >= _cluster.FoundingBuckets;
            if (!isShared || change.Revision > birth)
            {
                var isFirst = isShared && _ownSystemKeys.Add((bucket, KeyOf(change)));
                yield return new PastChange(change.Revision, KeyOf(change), ContentOf(change.Record), isFirst ? null : BeforeOf(change));
            }
        }
    }

    private static ulong ContentOf(PackedRecord record) => record.IsTombstone ? 0 : SimMarks.ContentOf(record.ModifyRevision, record.Value.Span);

    // Below the feature level that has them there are no records before changes.
    private static ulong? BeforeOf(in ChangeEvent change) =>
        change.Previous.IsValid ? ContentOf(change.Previous) : change.Kind == ChangeKind.Put && change.Record.Version == 1 ? 0 : null;

    private void WatchLocks(BucketId bucket, Revision last, int splits)
    {
        // Both halves of a split have the earlier changes, so progress is kept for the final bucket of each key.
        var heirs = _cluster.Buckets.Where(heir => heir.Number % (_cluster.FoundingBuckets << splits) == bucket.Number).ToList();
        foreach (var change in _page.Where(IsNew))
        {
            if (change.Kind != ChangeKind.Put && LeaseOf(change) is { } lease)
            {
                Leases.ObserveEnd(lease, _cluster.World.Time);
            }

            if (IsOwn(change))
            {
                if (change.Kind != ChangeKind.Put && LockToken.IsPlace(KeyOf(change)))
                {
                    States.ObserveLockEnd(bucket);
                    Locks.ObserveEnd(LockToken.OfKey(KeyOf(change)), change.Revision, _cluster.World.Time);
                }
            }
            else if (change.Kind == ChangeKind.Put && change.Record.ValueBytes >= sizeof(ulong)
                && _protectedWrites.TryGetValue(SimMarks.Of(change.Record.Value.Span), out var token))
            {
                Locks.ObserveWrite(token, change.Revision);
            }
        }

        heirs.ForEach(heir => _seenLocks[heir] = new Revision(Math.Max(last.Value, _seenLocks.GetValueOrDefault(heir).Value)));

        bool IsNew(ChangeEvent change) =>
            _cluster.BucketOf(KeyOf(change)) is var heir && heirs.Contains(heir) && change.Revision > _seenLocks.GetValueOrDefault(heir);
    }

    // What such a record holds is the store's own.
    private static bool IsOwn(in ChangeEvent change) => change.Record.Namespace != NamespaceId.Default;

    private static StoreKey KeyOf(in ChangeEvent change) => new(change.Record.Namespace, change.Record.Key);

    /// <summary>The lease that ended with a change, or that a record ended with.</summary>
    private static LeaseId? LeaseOf(in ChangeEvent change) =>
        LeaseId.TryRead(KeyOf(change), out var lease, out var rest) && rest.IsEmpty ? lease
        : change is { Kind: ChangeKind.Expired, Previous: { IsValid: true, Owner: { Kind: RecordOwnerKind.Lease } owner } } ? new LeaseId(owner.Id)
        : null;

    private void WatchEffects(BucketId bucket, Revision birth)
    {
        var marked = Revision.None;
        foreach (var change in _page)
        {
            if (change.Kind != ChangeKind.Put || IsOwn(change))
            {
                continue;
            }

            if (change.Record.Owner is null && KeyOf(change).GetText().StartsWith(SimMarks.LocalPrefix, StringComparison.Ordinal))
            {
                // The end of a lease has released the record. It keeps the mark of the request that put it.
                _cluster.Reached("record released");
                continue;
            }

            if (change.Record.ValueBytes < sizeof(ulong))
            {
                // Counters only: every transaction that counts has put its mark before. Only the bucket that recorded it has both events.
                if (change.Revision != marked && change.Revision >= birth)
                {
                    Report(
                        new Violation(
                            VerifiedProperty.AtMostOnce, $"bucket {bucket}: something was counted at revision {change.Revision}, and no request did so"));
                }

                continue;
            }

            marked = change.Revision;
            var mark = SimMarks.Of(change.Record.Value.Span);
            _requests.Observe(new EffectSeen(bucket, change.Revision, mark));
            _effects[mark] = change.Revision;
            if (_otherBranches.TryGetValue(mark, out var other) && _effects.TryGetValue(other, out var revision))
            {
                Report(
                    new Violation(
                        VerifiedProperty.AtMostOnce,
                        $"bucket {bucket}: both branches of a transaction were performed, at the revisions {revision} and {change.Revision}"));
            }
        }
    }
}
