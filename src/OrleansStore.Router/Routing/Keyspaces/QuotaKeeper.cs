using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Routing.Policies;
using OrleansStore.Service.Routing.Reads;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Enforces the quotas of one keyspace. Requests drive it, so an unused keyspace costs nothing. Safe for concurrent use.</summary>
internal sealed class QuotaKeeper(RouterEnvironment environment, KeyspaceRoutes routes, BucketStatistics statistics, CallerFollower follower)
{
    private volatile RateLimiter? _requests;

    /// <summary>Counts a request against the quota. Lock and lease requests are exempt, so that a busy keyspace cannot make holders lose them.</summary>
    /// <remarks>The contents of files are exempt too, so that repairs continue. A request for a file counts once, when it uses the name.</remarks>
    /// <returns>False if the keyspace has exceeded its request rate.</returns>
    public bool TryTake(NamespaceId space, bool needsLeader)
    {
        if (needsLeader && space != NamespaceId.Contents)
        {
            environment.Client.CountLoad(routes.Map.Keyspace);
        }

        var rules = routes.Rules;
        if (needsLeader && rules.FollowsCallers && routes.Definition is { } keyspace)
        {
            follower.CountRequest(keyspace);
        }

        return rules.QuotaRequests == 0 || space == NamespaceId.System || space == NamespaceId.Contents
            || LimiterFor(rules.QuotaRequests).TryTake(environment.Now);

        // The burst is the quota of one second.
        RateLimiter LimiterFor(int quota) => _requests is { } known && known.Rate == quota ? known : _requests = RateLimiter.PerSecond(quota, quota);
    }

    /// <inheritdoc cref="TryTake(NamespaceId, bool)"/>
    public bool TryTake(Transaction transaction) => TryTake(
        transaction.AllOperations is [var only] ? only.Key.Namespace
        : transaction.IsWithin(NamespaceId.Contents) ? NamespaceId.Contents
        : transaction.IsWithin(NamespaceId.System) ? NamespaceId.System
        : NamespaceId.Default,
        needsLeader: true);

    /// <summary>Refreshes the estimated sizes of the keyspace before a write, waiting for at most a tenth of its timeout.</summary>
    public Task RefreshSizesAsync(Transaction transaction, RequestContext context)
    {
        var rules = routes.Rules;
        var records = rules.QuotaBytes > 0 ? RefreshAsync(routes.RecordSize, rules.QuotaBytes, transaction, context) : Task.CompletedTask;
        return rules.QuotaFileBytes > 0 && transaction.UsesFiles
            ? Task.WhenAll(records, RefreshAsync(routes.FileSize, rules.QuotaFileBytes, transaction, context))
            : records;
    }

    private Task RefreshAsync(ByteQuota estimate, long quota, Transaction transaction, RequestContext context)
    {
        var (measures, awaited) = estimate.GrowthOf(transaction) is > 0 and var bytes ? estimate.Admit(environment.Now, bytes, quota) : default;
        if (measures)
        {
            _ = MeasureAsync(estimate);
        }

        return awaited is null ? Task.CompletedTask : Task.WhenAny(awaited, Task.Delay(context.Timeout / 10, environment.Time));
    }

    private async Task MeasureAsync(ByteQuota estimate)
    {
        List<(BucketId Bucket, BucketSurvey? Survey)> surveys = [];
        try
        {
            surveys = await statistics.QueryAllBucketsAsync(
                async (map, bucket) => (bucket, await statistics.ReadAsync(map, bucket, ReadConsistency.Eventual, CancellationToken.None)),
                isFailure: static _ => false);
        }
        finally
        {
            estimate.Complete(surveys);
        }
    }
}
