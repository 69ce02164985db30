using OrleansStore.Archive.Manifests;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Backup.Rescues;

/// <summary>The source from which a rescue takes one bucket. If it has neither a log nor a backup, the bucket is lost.</summary>
/// <param name="Id">The bucket.</param>
/// <param name="Keyspace">The name of its keyspace.</param>
/// <param name="Range">The hashes that the rescue saves for it. A source from before a split has more.</param>
internal sealed record SurvivingBucket(BucketId Id, string Keyspace, HashRange Range)
{
    /// <summary>The bucket whose replica is read: this one, or an ancestor that has not given these keys away.</summary>
    public BucketId Holder { get; init; } = Id;

    /// <summary>The number of splits that the replica has applied.</summary>
    public byte Splits { get; init; }

    /// <summary>The datacenter with the most complete log.</summary>
    public DatacenterId Source { get; init; }

    /// <summary>The end of that log; null if the bucket is not taken from a survivor.</summary>
    public WholeLog? Log { get; init; }

    /// <summary>The revision after the whole log.</summary>
    public Revision Revision { get; init; }

    /// <summary>The bucket in an earlier backup; null if it is not taken from there.</summary>
    public BackupBucket? Filling { get; init; }

    public bool IsLost => Log is null && Filling is null;

    public bool Contains(StoreRecord record) => Contains(record.Key);

    public bool Contains(StoreKey key) => Range.Splits == 0 || Range.Contains(key.Namespace, key.Bytes.Span);

    public override string ToString() => $"{Keyspace}/{Id.Number}";
}
