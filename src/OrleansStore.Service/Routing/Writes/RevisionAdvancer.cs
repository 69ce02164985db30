using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement;

namespace OrleansStore.Service.Routing.Writes;

/// <summary>Advances the revisions of a keyspace's buckets, a page of buckets at a time.</summary>
/// <param name="writer">Writes to a bucket.</param>
/// <param name="status">Reports the feature level of the store.</param>
/// <param name="time">The clock.</param>
internal sealed class RevisionAdvancer(BucketWriter writer, IStoreStatusSource status, TimeProvider time)
{
    private const int PageBuckets = 128;

    /// <summary>As <see cref="IStoreService.AdvanceRevisionsAsync"/>.</summary>
    public async ValueTask<(Revision Lowest, int? Next)> AdvanceAsync(PlacementMap map, int first, CancellationToken cancellationToken)
    {
        var count = map.BucketCount.Value;
        if (first < 0 || first >= count)
        {
            throw new StoreException(ErrorCode.BadRequest, $"There is no bucket {first}: the keyspace has {count} buckets.");
        }

        await LevelGate.RequireAsync(status, time, "Advancing revisions", cancellationToken);
        var end = Math.Min(count, first + PageBuckets);
        var results = await Task.WhenAll(Enumerable.Range(first, end - first).Select(number =>
            writer.DeliverAsync(new BucketId((uint)number) { Keyspace = map.Keyspace }, RevisionAdvance.Write, cancellationToken).AsTask()));

        // A leader that has not learned the new level yet applies the write without advancing.
        var failed = Array.FindIndex(results, static result => result.Status != WriteStatus.Applied || !RevisionAdvance.IsAdvanced(result.Revision));
        if (failed >= 0)
        {
            var code = results[failed].Status switch
            {
                WriteStatus.DiskFull => ErrorCode.DiskFull,
                WriteStatus.MemoryFull => ErrorCode.MemoryFull,
                _ => ErrorCode.Unavailable,
            };
            throw new StoreException(code, $"Bucket {first + failed} has not advanced its revision. Repeat the request.", isTransient: true);
        }

        return (results.Min(static result => result.Revision), end < count ? end : null);
    }
}
