using OrleansStore.Placement;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <content>Leases. A write contacts the owning bucket of a lease only if its own bucket does not know the lease yet.</content>
internal sealed partial class KeyspaceRouter
{
    // The first pause for a lease reference to reach a bucket, and the pause from which the lease's owning bucket is asked again too.
    private static readonly TimeSpan FirstLeasePause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan LeaseTimeout = TimeSpan.FromMilliseconds(100);

    // Buckets that are asked at a time for the records of a lease.
    private const int LeaseParallelism = 16;

    /// <summary>Performs a write under one id. If the bucket does not know a lease of the write, registers the lease there and retries.</summary>
    private async ValueTask<WriteResult> CallAsync(PendingWrite write, WriteTracker tracker)
    {
        var result = await _caller.CallAsync(write.Plan, tracker, write.Context, write.Clock);
        return result.Status == WriteStatus.LeaseEnded ? await OpenLeasesAsync(write, tracker, result)
            : result.Status == WriteStatus.NeverApplied && await HasEndedLeaseAsync(write) ? new WriteResult(WriteStatus.LeaseEnded, result.Revision)
            : result;
    }

    /// <summary>Whether a write that was never applied names an ended lease. A repeated request then gets the same result as the first.</summary>
    private async ValueTask<bool> HasEndedLeaseAsync(PendingWrite write)
    {
        var map = _map;
        foreach (var lease in LeasesOf(write.Transaction))
        {
            var found = await _caller.CallAsync(
                PlanFor(map, OwnerOf(map, lease), ReadConsistency.Linearizable), new ReadTracker(lease.Key, ReadConsistency.Linearizable, _options),
                write.Context, write.Clock);
            if (found.Status == ReadStatus.NotFound)
            {
                return true;
            }
        }

        return false;
    }

    private static IEnumerable<LeaseId> LeasesOf(Transaction transaction) => !transaction.UsesLeases ? []
        : transaction.AllOperations.Where(static step => step.Owner is { Kind: RecordOwnerKind.Lease }).Select(static step => new LeaseId(step.Owner!.Value.Id))
            .Distinct();

    private async ValueTask<WriteResult> OpenLeasesAsync(PendingWrite write, WriteTracker tracker, WriteResult refusal)
    {
        var leases = LeasesOf(write.Transaction).ToArray();
        var result = refusal;
        for (var pause = FirstLeasePause; result.Status == WriteStatus.LeaseEnded; pause *= 2)
        {
            if (pause == FirstLeasePause || pause >= LeaseTimeout)
            {
                foreach (var lease in leases)
                {
                    var registered = await RegisterBucketAsync(lease, write);
                    if (registered.Status != WriteStatus.Applied)
                    {
                        return registered.Status == WriteStatus.PreconditionFailed ? refusal
                            : tracker.MayBeInFlight || registered.Status == WriteStatus.OutcomeUnknown ? tracker.GiveUp()
                            : registered;
                    }
                }
            }

            if (pause >= write.Clock.LastAttempt - _client.Now)
            {
                return tracker.GiveUp();
            }

            try
            {
                await Task.Delay(pause, _time, write.Clock.Token);
            }
            catch (OperationCanceledException) when (write.Clock.Token.IsCancellationRequested)
            {
                write.Clock.ThrowIfCallerCancelled();
                return tracker.GiveUp();
            }

            // Reuse the id, because a refusal for an unknown lease is not remembered.
            result = await _caller.CallAsync(write.Plan, tracker, write.Context, write.Clock);
        }

        return result;
    }

    /// <summary>Registers the write's bucket with the lease's owning bucket, which then sends it an outbox message about the lease.</summary>
    /// <returns>Applied if the lease exists, PreconditionFailed if it does not, or why the owning bucket did not answer.</returns>
    private async ValueTask<WriteResult> RegisterBucketAsync(LeaseId lease, PendingWrite write)
    {
        var map = _map;
        var plan = PlanFor(map, OwnerOf(map, lease), ReadConsistency.Linearizable);
        if (plan.Bucket != write.Plan.Bucket)
        {
            var registration = Transaction.Of(Operation.Put(lease.KeyOf(write.Plan.Bucket), default), Guard.Exists(lease.Key));
            return await _caller.CallAsync(plan, new WriteTracker(registration, default(RequestIdentity), _options), write.Context, write.Clock);
        }

        // The owning bucket needs no reference. The message that deletes one could arrive after the id is used again, and end the next lease.
        var found = await _caller.CallAsync(plan, new ReadTracker(lease.Key, ReadConsistency.Linearizable, _options), write.Context, write.Clock);
        var status = found.Status switch
        {
            ReadStatus.Found => WriteStatus.Applied,
            ReadStatus.NotFound => WriteStatus.PreconditionFailed,
            ReadStatus.Throttled => WriteStatus.Throttled,
            _ => WriteStatus.Unavailable,
        };
        return new WriteResult(status, found.Revision) { RetryAfter = found.RetryAfter };
    }

    private static BucketId OwnerOf(PlacementMap map, LeaseId lease) => map.BucketOf(NamespaceId.System, lease.Key.Bytes.Span);

    /// <summary>Adds the lease's records in other buckets to the state from its owning bucket.</summary>
    /// <returns>The combined state, or the result of a bucket that could not be read.</returns>
    private async ValueTask<ReadResult> DescribeLeaseAsync(LeaseId lease, ReadResult owner, RequestContext context, RequestClock clock)
    {
        var map = _map;
        var known = LeaseState.Of(owner.Record!);
        var (count, keys, bytes) = (known.KeyCount, known.Keys.ToBuilder(), known.Keys.Sum(static key => key.Bytes.Length));
        for (ReadOnlyMemory<byte>? start = ReadOnlyMemory<byte>.Empty; start is { } from;)
        {
            var request = new ScanRequest(NamespaceId.System, lease.BucketsPrefix.Bytes, from, limit: LeaseParallelism, includeValues: false);
            var page = await _caller.CallAsync(
                PlanFor(map, OwnerOf(map, lease), ReadConsistency.Linearizable), new PageTracker(request, _options), context, clock);
            if (page.Status != ReadStatus.Found)
            {
                return new ReadResult(page.Status, null, Revision.None, LogIndex.None) { RetryAfter = page.RetryAfter };
            }

            var answers = page.Records.Select(record => _caller.CallAsync(
                PlanFor(map, BucketOf(record.Key), ReadConsistency.Linearizable), new ReadTracker(lease.StateKey, ReadConsistency.Linearizable, _options),
                context, clock).AsTask()).ToArray();
            foreach (var answer in answers)
            {
                var part = await answer;
                if (part.Status is not (ReadStatus.Found or ReadStatus.NotFound))
                {
                    return part;
                }

                if (part.Record is { } record)
                {
                    var there = LeaseState.Of(record);
                    count += there.KeyCount;
                    keys.AddRange(there.Keys.TakeWhile(key => (bytes += key.Bytes.Length) <= LeaseState.MaxKeyBytes));
                }
            }

            start = page.Next;
        }

        keys.Sort();
        return owner with { Record = new LeaseState(known.TimeToLive, count, keys.ToImmutable()) { Remaining = known.Remaining }.InPlaceOf(owner.Record!) };

        static BucketId BucketOf(StoreKey reference) =>
            LeaseId.IsBucket(reference, out _, out var bucket) ? bucket : throw new CorruptionException("A bucket reference of a lease is malformed.");
    }
}
