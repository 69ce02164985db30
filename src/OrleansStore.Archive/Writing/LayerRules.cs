using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Writing;

/// <summary>Decides when a bucket is copied whole again, and which layers a new one replaces.</summary>
internal static class LayerRules
{
    /// <summary>The age of a whole copy at which its layers end at the latest. Until then, it keeps deleted records in the objects of new backups.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromDays(1);

    /// <summary>Whether a bucket must get no further layer, and must be copied whole if it has one.</summary>
    public static bool IsTooOld(BackupBucket bucket, DateTimeOffset now) =>
        bucket.Basis is not { } basis || (now - basis.CopiedAt).Duration() > MaxAge * ShareOf(bucket);

    /// <summary>Returns how many more records the layers of a bucket may take, if they must stay within a share of its whole copy.</summary>
    public static long CountFreeRecords(BackupBucket bucket, double maxShare)
    {
        var (share, layered) = (ShareOf(bucket) * maxShare, bucket.AllChunks.Skip(bucket.Chunks.Count).ToList());
        return layered.Sum(static chunk => (long)chunk.Object.Bytes) > share * bucket.Chunks.Sum(static chunk => (long)chunk.Object.Bytes)
            ? 0
            : Math.Max(0, (long)(share * CountRecords(bucket.Chunks)) - CountRecords(layered));
    }

    /// <summary>Returns how many of the oldest layers stay. The new one absorbs each that is no larger, so a record is rewritten only a few times.</summary>
    public static int CountKeptLayers(BackupBucket bucket, long changedRecords)
    {
        var kept = bucket.Layers?.Count ?? 0;
        while (changedRecords > 0 && kept > 0 && (kept == BackupBucket.MaxLayers || CountRecords(bucket.Layers![kept - 1]) <= changedRecords))
        {
            changedRecords += CountRecords(bucket.Layers![--kept]);
        }

        return kept;
    }

    private static long CountRecords(IEnumerable<ChunkReference> chunks) => chunks.Sum(static chunk => (long)chunk.Records);

    // Each bucket uses between half and all of the limits. Under an even load, they would otherwise all be copied whole in the same run.
    private static double ShareOf(BackupBucket bucket) => 1 - (bucket.Number * 0.618 % 1 / 2);
}
