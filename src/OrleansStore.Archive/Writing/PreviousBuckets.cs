using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Writing;

/// <summary>The buckets on which a run can build: those of the previous backup, or of an earlier cut of the same run. Not thread-safe.</summary>
internal sealed class PreviousBuckets
{
    private readonly Dictionary<BucketId, BackupBucket> _buckets = [];
    private readonly Dictionary<uint, int> _counts = [];
    private readonly ParentCheck? _check;

    public PreviousBuckets(ParentBackup? parent)
    {
        _check = parent?.Check;
        foreach (var keyspace in parent?.Manifest.Keyspaces ?? [])
        {
            _counts[keyspace.Id] = keyspace.BucketCount;
            foreach (var bucket in keyspace.Buckets)
            {
                _buckets[keyspace.IdOf(bucket.Number)] = bucket;
            }
        }
    }

    public void Replace(BucketId id, BackupBucket bucket) => _buckets[id] = bucket;

    /// <summary>Returns the chunks in which a bucket may find unchanged records and blobs.</summary>
    public IReadOnlyList<IReadOnlyList<ChunkReference>> LevelsOf(BucketId id) => _buckets.GetValueOrDefault(id)?.Levels ?? [];

    /// <summary>Returns a bucket if the same process has copied it, and none of its objects is known to be lost.</summary>
    public BackupBucket? FindIntact(BucketId id, ulong origin) =>
        _buckets.GetValueOrDefault(id) is { } bucket && bucket.Position.Origin == origin
        && _check?.AffectedChunks.Overlaps(bucket.AllChunks.Select(static chunk => chunk.Object)) != true ? bucket : null;

    /// <summary>After a split, each bucket must be read again, but it finds its blobs in the previous bucket that had its hashes.</summary>
    public void FollowSplits(BackupKeyspace keyspace)
    {
        var before = _counts.GetValueOrDefault(keyspace.Id, keyspace.BucketCount);
        _counts[keyspace.Id] = keyspace.BucketCount;
        if (before != keyspace.BucketCount)
        {
            var sources = Enumerable.Range(0, before).Select(number => _buckets.GetValueOrDefault(keyspace.IdOf((uint)number))).ToList();
            for (uint number = 0; number < keyspace.BucketCount; number++)
            {
                var source = sources[(int)(number * before / keyspace.BucketCount)];
                _buckets[keyspace.IdOf(number)] = new BackupBucket(number, Position: default) { Chunks = source?.Chunks ?? [], Layers = source?.Layers };
            }
        }
    }
}
