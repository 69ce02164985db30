using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Writing;

/// <summary>The buckets that a run has written for one cut. Not thread-safe.</summary>
internal sealed record Attempt(DateTimeOffset Time, ulong Epoch, BackupKeyspace[] Keyspaces, ManifestLimit Limit)
{
    // The estimated share of each bucket in the manifest, and their sum.
    private readonly Dictionary<BucketId, long> _shares = [];
    private long _manifestBytes;

    public Dictionary<BucketId, BackupBucket> Buckets { get; } = [];

    public long Records { get; private set; }

    public List<string> Omissions { get; } = [];

    public int OmissionCount { get; set; }

    /// <inheritdoc cref="BackupSummary.PartialKeyspaces"/>
    public SortedSet<string> PartialKeyspaces { get; } = new(StringComparer.Ordinal);

    /// <inheritdoc cref="BackupSummary.ShortHistory"/>
    public SortedSet<string> ShortHistory { get; } = new(StringComparer.Ordinal);

    public void Add(BucketId id, BackupBucket bucket)
    {
        Reset(id, bucket);
        Records += bucket.Records - (Buckets.GetValueOrDefault(id)?.Records ?? 0);
        Buckets[id] = bucket;
    }

    /// <summary>Sets the share of a bucket in the manifest to that of a description.</summary>
    public void Reset(BucketId id, BackupBucket bucket) => Grow(id, ManifestLimit.SizeOf(bucket) - _shares.GetValueOrDefault(id));

    public void Grow(BucketId id, long bytes)
    {
        _shares[id] = _shares.GetValueOrDefault(id) + bytes;
        Limit.RequireWritable(_manifestBytes += bytes);
    }

    public BackupBucket Get(BucketId id) => Buckets.GetValueOrDefault(id) ?? throw new InvalidOperationException($"Bucket {id} is not in the backup.");
}
