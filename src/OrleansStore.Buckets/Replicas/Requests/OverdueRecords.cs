using System.Runtime.CompilerServices;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Requests;

/// <summary>Keeps requests from seeing records that have expired, but that no command has removed yet.</summary>
/// <remarks>
/// A linearizable read or a conditional write waits for the removal. If it only ignored the record, a later leader with a slower clock could show it again.
/// It waits for the records that were due when it arrived, because a range in which records expire constantly could otherwise never be read. A read that a
/// replica serves alone must not depend on a leader, so it ignores such records.
/// </remarks>
internal sealed class OverdueRecords(
    RaftCore core, AppliedState applied, ReplicaClock clock, BlockedRequests blocked, ReplicaConditions conditions, TimeSpan maxClockDifference)
{
    // The due records that are compared with a range. If there are more, the range is assumed to have one.
    private const int MaxCompared = 256;

    // The bucket's time at which each request first had to wait. Few do, so the others have no field for it.
    private ConditionalWeakTable<BucketRequest, StrongBox<WallTime>>? _delayed;

    private BucketState State => applied.State;

    /// <summary>The latest expiry that a local read ignores, which has passed on every correct clock; null if this replica's clock is in doubt.</summary>
    public WallTime? HiddenUpTo => conditions.TrustsClock ? clock.Wall + -maxClockDifference : null;

    /// <summary>Whether a record counts as missing. The store's own records have their own rules for expiry.</summary>
    public static bool IsExpired(PackedRecord record, WallTime? time) => record.ExpiresAt <= time && IsOfCaller(record.Namespace);

    /// <summary>Lets a write or a prepare request wait if its result could depend on an overdue record.</summary>
    public bool TryDelayWrite(ulong token, BucketRequest request, Transaction transaction)
    {
        // The entries that a new leader has inherited may hold any number of them, as after a restart.
        var isBehind = applied.Term != core.Term && core.LastEntry.Index > applied.Index.Next;
        return (isBehind || State.NextDueTime <= TimeOf(request)) && !IsUnconditional(transaction)
            && (isBehind || AreAnyIn(RangesOf(transaction), TimeOf(request))) && Delay(token, request);
    }

    /// <summary>Lets a linearizable read wait if it covers an overdue record. The state must be current.</summary>
    public bool TryDelayRead(ulong token, BucketRequest request) => AreReadBy(request) && Delay(token, request);

    public bool AreReadBy(BucketRequest request) => !request.IsLocalRead && State.NextDueTime <= TimeOf(request) && AreAnyIn(
        (request is ReadBehind behind ? behind.Read : request) switch
        {
            ReadRequest read => [KeyRange.Of(read.Key)],
            PageRequest { Scan: { Moment.IsNow: true } scan } => [KeyRange.Of(scan.Namespace, scan.Prefix, scan.Start, scan.End)],
            QueryRequest query => RangesOf(query.Transaction),
            _ => [],
        },
        TimeOf(request));

    private static bool IsOfCaller(NamespaceId space) =>
        space != NamespaceId.System && space != NamespaceId.Contents && space != NamespaceId.Versions && space != NamespaceId.Indexes;

    private static bool IsUnconditional(Transaction transaction) => transaction is { Ordered: null, Guards.IsEmpty: true }
        && transaction.AllOperations.All(static operation => operation.Kind is OperationKind.Put or OperationKind.Delete);

    private static IEnumerable<KeyRange> RangesOf(Transaction transaction) => transaction.Ordered?.ListRanges().Select(static use => use.Range)
        ?? transaction.Guards.Select(static guard => guard.Keys).Concat(transaction.AllOperations.Select(static operation => operation.Keys));

    private WallTime TimeOf(BucketRequest request) => _delayed?.TryGetValue(request, out var first) == true ? first!.Value : clock.ReadBucketTime();

    private bool Delay(ulong token, BucketRequest request)
    {
        (_delayed ??= []).TryAdd(request, new(clock.ReadBucketTime()));
        blocked.AddUntilApplied(token, request);
        return true;
    }

    private bool AreAnyIn(IEnumerable<KeyRange> ranges, WallTime time)
    {
        List<StoreKey>? due = null;
        foreach (var range in ranges.Where(static range => IsOfCaller(range.Namespace)))
        {
            var hasOne = range is { IsOneKey: true, Start.Length: <= StoreLimits.MaxKeyBytes } && new StoreKey(range.Namespace, range.Start) is var key
                && (!State.Tables.IsSlow || State.Records.IsCached(key))
                ? State.Records.TryGet(key, out var record) && record.ExpiresAt <= time
                : (due ??= [.. State.ListDue(time).Take(MaxCompared)]).Count == MaxCompared || due.Exists(range.Contains);
            if (hasOne)
            {
                return true;
            }
        }

        return false;
    }
}
