using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Reads;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Routing.Writes;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Before a keyspace is deleted, detaches it from the transactions that it shares with others. Safe for concurrent use.</summary>
internal sealed class KeyspaceDetacher(
    RouterEnvironment environment, KeyspaceRoutes routes, BucketWriter writer, BucketStatistics statistics, StatusReporter status)
{
    private static readonly TimeSpan DetachTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan DetachInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Detaches the keyspace, so that the topology may drop it. It does nothing for the default keyspace, which the topology never drops.</summary>
    /// <exception cref="StoreException">A bucket could not be detached; transient.</exception>
    public async ValueTask PrepareDeletionAsync(CancellationToken cancellationToken)
    {
        // If a bucket is known to have no majority, fail before sealing the others.
        if (routes.Definition is { } keyspace && (!ReachesAllBuckets || !await TryDetachAsync(cancellationToken)))
        {
            throw new StoreException(
                ErrorCode.Unavailable,
                $"The keyspace {keyspace.Name} is not deleted yet: a bucket has no majority or no free space, " +
                "or waits for a transaction with another keyspace. Repeat the request.",
                isTransient: true);
        }
    }

    /// <summary>Whether no bucket is known to lack a majority.</summary>
    public bool ReachesAllBuckets => routes.Definition is not { } keyspace || status.ReachesAllBuckets(keyspace);

    /// <summary>Lets the keyspace take part in transactions with others again, because it is not deleted after all.</summary>
    /// <exception cref="StoreException">A bucket took no write; transient.</exception>
    public async Task ReattachAsync(CancellationToken cancellationToken)
    {
        var results = await statistics.QueryAllBucketsAsync(
            async (map, bucket) => (await writer.DeliverAsync(map, bucket, BucketSurvey.Unseal(), cancellationToken)).Status
                is WriteStatus.Applied or WriteStatus.NotFound,
            isFailure: static isApplied => !isApplied);
        if (results.Contains(false))
        {
            throw new StoreException(ErrorCode.Unavailable, $"A bucket of the keyspace {routes.Name} took no write. Repeat the request.", isTransient: true);
        }
    }

    /// <summary>
    /// Detaches this keyspace from cross-keyspace transactions. Its buckets refuse new ones and finish those that they have voted on, so that their votes are
    /// no longer needed.
    /// </summary>
    /// <returns>False if a bucket did not detach in time.</returns>
    public async Task<bool> TryDetachAsync(CancellationToken cancellationToken) =>
        !(await statistics.QueryAllBucketsAsync((map, bucket) => TryDetachAsync(map, bucket, cancellationToken), isFailure: static isDetached => !isDetached))
            .Contains(false);

    private async Task<bool> TryDetachAsync(PlacementMap map, BucketId bucket, CancellationToken cancellationToken)
    {
        // The bucket's statistics show whether it is sealed, even if this attempt was refused.
        var seal = await writer.DeliverAsync(map, bucket, BucketSurvey.Seal(bucket.Keyspace), cancellationToken);
        var since = environment.Now;
        while (seal.Status != WriteStatus.Unavailable
            && await statistics.ReadAsync(map, bucket, ReadConsistency.Linearizable, cancellationToken) is { } survey)
        {
            if (survey.IsDetached || seal.Status != WriteStatus.Applied || environment.Now - since > DetachTimeout)
            {
                return survey.IsDetached;
            }

            await Task.Delay(DetachInterval, environment.Time, cancellationToken);
        }

        return false;
    }
}
