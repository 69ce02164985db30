using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Routes;

namespace OrleansStore.Service.Routing.Deletions;

/// <summary>Counts the records of a prefix bucket by bucket. The count is not a snapshot of all buckets.</summary>
/// <param name="routes">Follows splits.</param>
/// <param name="map">The map that has chosen the buckets.</param>
/// <param name="buckets">The buckets of the prefix.</param>
/// <param name="parallelism">How many buckets are asked at a time.</param>
/// <param name="readAsync">Reads a page of one bucket.</param>
internal sealed class PrefixCount(
    KeyspaceRoutes routes, PlacementMap map, ImmutableArray<BucketId> buckets, int parallelism,
    Func<PlacementMap, BucketId, ScanRequest, ValueTask<ScanPage>> readAsync)
{
    private int _begun;
    private long _count;

    // The first page that was not served: without it there is no count.
    private ScanPage? _fault;

    /// <returns>The number, or the page that was not served.</returns>
    public async ValueTask<(long Count, ScanPage? Fault)> RunAsync(NamespaceId space, ReadOnlyMemory<byte> prefix)
    {
        await Task.WhenAll(Enumerable.Range(0, Math.Min(parallelism, buckets.Length)).Select(_ => WorkAsync(space, prefix)));
        return (_count, _fault);
    }

    private async Task WorkAsync(NamespaceId space, ReadOnlyMemory<byte> prefix)
    {
        while (Volatile.Read(ref _fault) is null && Interlocked.Increment(ref _begun) is var place && place <= buckets.Length)
        {
            var counts = await routes.CoverAsync(map, buckets[place - 1], (view, bucket) => CountAsync(view, bucket, space, prefix));
            Interlocked.Add(ref _count, counts.Sum());
        }
    }

    private async Task<long> CountAsync(PlacementMap view, BucketId bucket, NamespaceId space, ReadOnlyMemory<byte> prefix)
    {
        var page = await readAsync(view, bucket, new ScanRequest(space, prefix, prefix, limit: ScanRequest.MaxLimit, includeValues: false).ToCount());
        if (page.Status != ReadStatus.Found)
        {
            Interlocked.CompareExchange(ref _fault, page, null);
        }

        return page.Totals?.Count ?? 0;
    }
}
