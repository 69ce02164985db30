using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Routes;

namespace OrleansStore.Service.Routing.Reads;

/// <summary>Queries the buckets of one keyspace for their statistics. Safe for concurrent use.</summary>
internal sealed class BucketStatistics(RouterEnvironment environment, KeyspaceRoutes routes, BucketReader reader)
{
    // The number of buckets that are queried at a time.
    private const int Parallelism = 64;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Sums the sizes that the leaders of all buckets report.</summary>
    /// <exception cref="StoreException">A bucket did not answer; transient.</exception>
    public async ValueTask<KeyspaceUsage> GetUsageAsync(CancellationToken cancellationToken)
    {
        var surveys = await QueryAllBucketsAsync(
            (map, bucket) => ReadAsync(map, bucket, ReadConsistency.Linearizable, cancellationToken), isFailure: static survey => survey is null);
        return surveys.Contains(null)
            ? throw new StoreException(ErrorCode.Unavailable, "Not all buckets of the keyspace reported their size in time.", isTransient: true)
            : new KeyspaceUsage(surveys.Sum(static survey => survey!.Value.Bytes), surveys.Sum(static survey => survey!.Value.Records))
            {
                Files = surveys.Sum(static survey => survey!.Value.Files),
                FileBytes = surveys.Sum(static survey => survey!.Value.FileBytes),
                Locks = surveys.Sum(static survey => (long)survey!.Value.Locks),
                Leases = surveys.Sum(static survey => (long)survey!.Value.Leases),
                Sessions = surveys.Sum(static survey => (long)survey!.Value.Sessions),
                Watches = environment.Client.Waits?.WatchesOf(routes.Map.Keyspace) ?? 0,
            };
    }

    /// <summary>Reads the statistics of a bucket; null if it does not answer in time.</summary>
    public async Task<BucketSurvey?> ReadAsync(PlacementMap map, BucketId bucket, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var context = new RequestContext(Timeout, InternalPrincipal.Store);
        using var clock = environment.StartClock(context, cancellationToken);
        return await reader.ReadAsync(map, bucket, BucketSurvey.Key, consistency, context, clock) is { Record: { } record }
            ? BucketSurvey.Read(record.Value.Span)
            : null;
    }

    /// <summary>Queries the buckets of the keyspace in groups, so that the answers cover each key once. It stops after a group with a failure.</summary>
    public async Task<List<T>> QueryAllBucketsAsync<T>(Func<PlacementMap, BucketId, Task<T>> query, Predicate<T> isFailure)
    {
        var (map, answers) = (routes.Map, new List<T>());
        foreach (var group in map.Buckets.Chunk(Parallelism))
        {
            var next = (await Task.WhenAll(group.Select(bucket => routes.CoverAsync(map, bucket, query)))).SelectMany(static each => each).ToArray();
            answers.AddRange(next);
            if (Array.Exists(next, isFailure))
            {
                break;
            }
        }

        return answers;
    }
}
