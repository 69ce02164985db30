using System.Collections.Concurrent;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Claims;
using OrleansStore.Service.Routing.Leases;
using OrleansStore.Service.Routing.Routes;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>Sends the requests of transactions over several buckets to their participants, in any keyspace. Safe for concurrent use.</summary>
internal sealed class ParticipantCaller(RouterEnvironment environment, KeyspaceRoutes routes, IKeyspaceLookup keyspaces)
{
    private static readonly WriteResult NoKeyspace = new(WriteStatus.Unavailable, Revision.None);

    // How far each bucket's time is ahead of the local clock. Set only for buckets that refused the local time.
    private readonly ConcurrentDictionary<BucketId, TimeSpan> _bucketLeads = new();

    /// <inheritdoc cref="ITransactionPort.TimeOf"/>
    public WallTime TimeOf(BucketId bucket) => environment.Wall + _bucketLeads.GetValueOrDefault(bucket);

    /// <inheritdoc cref="ITransactionPort.LearnTime"/>
    public void LearnTime(BucketId bucket, WallTime time) => _bucketLeads[bucket] = time - environment.Wall;

    /// <inheritdoc cref="ITransactionPort.IsInReach"/>
    public bool IsInReach(BucketId bucket) => RoutesOf(bucket)?.Map is { } map && map.Contains(bucket) && environment.ReachesMajority(map, bucket);

    public VoteTracker Track(BucketCommand command, bool waits) => new(command, waits, environment.Options);

    /// <inheritdoc cref="ITransactionPort.AskAsync"/>
    /// <exception cref="BucketSplitException">The share is outdated.</exception>
    public ValueTask<Vote> AskAsync(TransactionShare share, VoteTracker tracker, RequestContext context, RequestClock clock) =>
        RoutesOf(share.Bucket) is { } own
            ? environment.Caller.CallAsync(own.ToLeader(share.Map, share.Bucket), tracker, context, clock)
            : new(new Vote(VoteStatus.None, NoKeyspace));

    /// <summary>Sends a command that names no keys. The bucket may be a child that this router does not know yet.</summary>
    public ValueTask<Vote> AskAsync(BucketId bucket, ResolveCommand command, bool waits, RequestContext context, RequestClock clock) =>
        RoutesOf(bucket) is { } own && own.Map.Contains(bucket)
            ? environment.Caller.CallAsync(own.ToLeader(bucket), Track(command, waits), context, clock)
            : new(new Vote(VoteStatus.None, NoKeyspace));

    /// <summary>Queries a bucket's vote on an attempt, or sends it the decision.</summary>
    /// <remarks>
    /// A keyspace is closed only after every transaction that it voted yes on has finished everywhere. Any vote that is still awaited is therefore a no.
    /// </remarks>
    public ValueTask<Vote> ResolveAsync(BucketId bucket, ResolveCommand command, bool waits, RequestContext context, RequestClock clock) =>
        bucket.Keyspace != routes.Map.Keyspace && keyspaces.Map is var map && bucket.Keyspace.Value <= map.Topology.LastKeyspace.Value
        && !map.Contains(bucket with { Number = 0 })
            ? new(new Vote(VoteStatus.No, new WriteResult(WriteStatus.RequestExpired, Revision.None)))
            : AskAsync(bucket, command, waits, context, clock);

    /// <summary>Reads the share of a read-only transaction, or checks whether its records have changed since a revision.</summary>
    public ValueTask<WriteResult> QueryAsync(TransactionShare share, Revision? since, RequestContext context, RequestClock clock) =>
        RoutesOf(share.Bucket) is { } own
            ? environment.Caller.CallAsync(
                own.ToLeader(share.Map, share.Bucket), new QueryTracker(share.Transaction, since, environment.Options), context, clock)
            : new(NoKeyspace);

    /// <summary>Reads the share of a read-only transaction in this datacenter. The caller must validate the answer with <see cref="QueryAsync"/>.</summary>
    /// <returns>Null unless the read has succeeded. A false guard on a stale replica means nothing.</returns>
    public async Task<WriteResult?> ReadNearbyAsync(TransactionShare share, RequestContext context, RequestClock clock)
    {
        // The validation looks at the history, which shows neither the passing of time nor all changes of the store's own records.
        if (RoutesOf(share.Bucket) is not { } own
            || share.Transaction.Guards.Any(static guard => guard.Kind == GuardKind.Before || guard.Key.Namespace != NamespaceId.Default)
            || share.Transaction.Operations.Any(static step => step.Key.Namespace != NamespaceId.Default))
        {
            return null;
        }

        var query = new QueryRequest(share.Transaction, Since: null, clock.LastAttempt) { MayBeStale = true };
        var reply = await environment.Caller.PeekAsync(own.ToLeader(share.Map, share.Bucket), query, context, clock);
        return reply.Query is { Status: WriteStatus.Applied } answer ? answer : null;
    }

    /// <inheritdoc cref="LeaseRegistrar.AnticipateAsync"/>
    public Task AnticipateLeasesAsync(TransactionShare share, RequestContext context, RequestClock clock) => RoutesOf(share.Bucket) is { } own
        ? new LeaseRegistrar(environment, own).AnticipateAsync(new PendingWrite(share.Transaction, own.ToLeader(share.Map, share.Bucket), context, clock))
        : Task.CompletedTask;

    /// <inheritdoc cref="ITransactionPort.OpenLeasesAsync"/>
    public async ValueTask<WriteResult?> OpenLeasesAsync(TransactionShare share, RequestContext context, RequestClock clock)
    {
        if (RoutesOf(share.Bucket) is not { } own)
        {
            return NoKeyspace;
        }

        var write = new PendingWrite(share.Transaction, own.ToLeader(share.Bucket), context, clock);
        if (await new LeaseRegistrar(environment, own).RegisterAsync(write) is not { } failure)
        {
            return null;
        }

        var status = failure.Status switch
        {
            WriteStatus.PreconditionFailed => WriteStatus.LeaseEnded,
            WriteStatus.OutcomeUnknown => WriteStatus.Unavailable,
            _ => failure.Status,
        };
        return new WriteResult(status, Revision.None) { RetryAfter = failure.RetryAfter };
    }

    /// <summary>Returns the sender of steps on the indexes of a bucket's keyspace; null if that is deleted.</summary>
    public StepSender? StepsFor(BucketId bucket, RequestContext context, RequestClock clock) =>
        RoutesOf(bucket) is { } own ? new StepSender(environment, own, context, clock) : null;

    /// <summary>Returns null if the keyspace of the bucket is deleted or not known here yet.</summary>
    private KeyspaceRoutes? RoutesOf(BucketId bucket) => bucket.Keyspace == routes.Map.Keyspace ? routes : keyspaces.FindRoutes(bucket.Keyspace);
}
