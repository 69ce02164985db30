using OrleansStore.Buckets.Records;
using OrleansStore.Service.Routing.Routes;

namespace OrleansStore.Service.Routing.Writes;

/// <summary>Advances the revisions of a keyspace's buckets, a page of buckets at a time.</summary>
/// <param name="writer">Writes to a bucket.</param>
internal sealed class RevisionAdvancer(BucketWriter writer)
{
    private const int PageBuckets = 128;

    /// <summary>As <see cref="Requests.AdvanceRevisionsRequest"/>.</summary>
    public async ValueTask<(Revision Lowest, int? Next)> AdvanceAsync(KeyspaceRoutes routes, int first, CancellationToken cancellationToken)
    {
        // The cursor counts founding buckets, each with its descendants, so that no split changes its meaning.
        var map = routes.Map;
        var count = map.FoundingCount.Value;
        if (first < 0 || first >= count)
        {
            throw new StoreException(ErrorCode.BadRequest, $"There is no bucket {first}: the keyspace has {count} buckets.");
        }

        var end = Math.Min(count, first + PageBuckets);
        List<(BucketId Bucket, WriteResult Result)> results = [];
        foreach (var group in map.Buckets.Where(bucket => bucket.Number % count >= first && bucket.Number % count < end).Chunk(PageBuckets))
        {
            var answers = await Task.WhenAll(group.Select(bucket => routes.CoverAsync(
                map, bucket, async (view, heir) => (heir, await writer.DeliverAsync(view, heir, RevisionAdvance.Write, cancellationToken)))));
            results.AddRange(answers.SelectMany(static each => each));
        }

        // A leader that has not learned the new level yet applies the write without advancing.
        var failed = results.FindIndex(static each => each.Result.Status != WriteStatus.Applied || !RevisionAdvance.IsAdvanced(each.Result.Revision));
        if (failed >= 0)
        {
            var code = results[failed].Result.Status switch
            {
                WriteStatus.DiskFull => ErrorCode.DiskFull,
                WriteStatus.MemoryFull => ErrorCode.MemoryFull,
                _ => ErrorCode.Unavailable,
            };
            throw new StoreException(code, $"Bucket {results[failed].Bucket.Number} has not advanced its revision. Repeat the request.", isTransient: true);
        }

        return (results.Min(static each => each.Result.Revision), end < count ? end : null);
    }
}
