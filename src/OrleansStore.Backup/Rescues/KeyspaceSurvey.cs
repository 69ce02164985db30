using OrleansStore.Archive.Manifests;
using OrleansStore.Backup.Cuts;
using OrleansStore.Placement;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Backup.Rescues;

/// <summary>Chooses the source of each bucket of one keyspace. The survivors and the earlier backup may each have passed different splits.</summary>
/// <param name="survivors">Reads the replicas.</param>
/// <param name="map">The placement of the keyspace.</param>
/// <param name="name">Its name.</param>
/// <param name="saved">The keyspace in the backup that fills in buckets; null for none.</param>
internal sealed class KeyspaceSurvey(SurvivorReader survivors, PlacementMap map, string name, BackupKeyspace? saved)
{
    private const int Parallelism = 16;

    /// <summary>Returns the buckets by number. Their count is the highest that is known, so that each lies within one source.</summary>
    public async Task<SurvivingBucket[]> RunAsync(CancellationToken cancellationToken)
    {
        var buckets = new SurvivingBucket[Math.Max(map.AllBuckets.Count(bucket => bucket.Keyspace == map.Keyspace), saved?.BucketCount ?? 0)];
        var splits = (byte)(int.Log2(buckets.Length) - map.FoundingCount.Log2);

        // Parents come first. In the other order, a replica that splits meanwhile would seem to have lost its child.
        for (var generation = 0; generation <= splits; generation++)
        {
            var end = map.FoundingCount.Value << generation;
            var start = generation == 0 ? 0 : end / 2;
            await Workers.ForEachAsync([.. Enumerable.Range(start, end - start)], Parallelism, FindAsync, cancellationToken);

            async Task FindAsync(int number, CancellationToken token)
            {
                var range = new HashRange((uint)number, map.FoundingCount.Log2, splits);
                var bucket = new SurvivingBucket(new BucketId(range.Number) { Keyspace = map.Keyspace }, name, range);
                bucket = map.Contains(bucket.Id) ? await survivors.FindAsync(bucket, token) : bucket;
                if (bucket.Log is null && buckets[number - start] is { Log: { } log } parent && parent.Splits < generation)
                {
                    // The report counts the records with the parent.
                    bucket = parent with { Id = bucket.Id, Range = range, Log = log with { Records = 0, Uncommitted = 0 } };
                }

                buckets[number] = bucket.Splits <= splits ? Fill(bucket) : throw new StoreException(
                    ErrorCode.Unavailable,
                    $"Bucket {bucket} has split, which this silo does not know yet. Try again through {map.Topology.NameOf(bucket.Source)}.",
                    isTransient: true);
            }
        }

        return buckets;
    }

    // A survivor that was cut off for a long time can be older than the backup.
    private SurvivingBucket Fill(SurvivingBucket bucket) =>
        saved?.Buckets[(int)((bucket.Range.Position * saved.BucketCount) >> bucket.Range.Bits)] is { } filling
        && (bucket.Log is null || IsNewer(filling.Position, bucket))
            ? bucket with { Log = null, Filling = filling, Revision = new Revision(filling.Position.Revision) }
            : bucket;

    // The position of a saved bucket may be that of its busier half. It says nothing about a survivor that has split further.
    private bool IsNewer(BucketPosition position, SurvivingBucket survivor) => map.FoundingCount.Value << survivor.Splits <= saved!.BucketCount
        && position.Index > survivor.Log!.Last.Value && position.Revision > survivor.Revision.Value;
}
