using OrleansStore.Diagnostics;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Resources;

/// <summary>The silo's access to its storage, which is opened only after the silo was created and its links are up.</summary>
internal sealed class SiloStorage
{
    // Written only while the silo starts.
    private readonly Dictionary<BucketId, BucketSummary> _foundAtStart = [];

    /// <summary>The storage; null until the silo is started.</summary>
    public IReplicaStorage? Current { get; private set; }

    /// <summary>The storage of a silo that was started.</summary>
    /// <exception cref="StoreException">The silo is still starting. Its fronts already accept requests then.</exception>
    public IReplicaStorage Opened => Current ?? throw new StoreException(ErrorCode.Unavailable, "The silo is still starting. Try again.", isTransient: true);

    public bool IsOpen => Current is not null;

    /// <summary>Why the storage has failed permanently; null while it works.</summary>
    public StoreException? Failure => Current?.Failure;

    public DiskSpaceState Space => Current?.Space ?? DiskSpaceState.Ample;

    /// <inheritdoc cref="SpaceReport.IsNearlyExhausted"/>
    public bool IsNearlyExhausted => Space != DiskSpaceState.Ample && Opened.Statistics.Space.IsNearlyExhausted;

    public StoreId StoreId => Current?.Identity.StoreId ?? StoreId.None;

    /// <summary>The stored state of the buckets at startup. It is current for those that have not been loaded since.</summary>
    public IReadOnlyDictionary<BucketId, BucketSummary> FoundAtStart => _foundAtStart;

    /// <summary>Whether an error means that the storage is unreachable, which readiness reports, or is closing.</summary>
    public static bool IsTransient(Exception reason) => reason is StoreException or IOException or OperationCanceledException;

    /// <summary>Returns the disk space that is missing for a write; 0 if it fits.</summary>
    public long ShortfallOf(SpaceUse use, long bytes) =>
        Opened.Account is { } account ? Math.Max(0, bytes - account.SpaceFor(use)) : Opened.Snapshots.HasRoomFor(bytes) ? 0 : bytes;

    /// <summary>Returns the space that is left until puts are refused. It has no limit if the storage cannot measure it.</summary>
    public long ReadFreeBytes() => Opened.Statistics.Space is { VolumeBytes: > 0 } space ? space.AvailableBytes - space.ReserveBytes : long.MaxValue;

    /// <summary>Returns false if the disk would stay below its reserve even without the log, the snapshots and the tables.</summary>
    public bool CanFreeEnoughSpace()
    {
        var statistics = Opened.Statistics;
        if (statistics.Space.Inodes.Available < statistics.Space.Inodes.LogReserve && statistics.Space.AvailableBytes >= statistics.Space.ReserveBytes)
        {
            // Only inodes are short, and a shorter history takes about as many files.
            return false;
        }

        var missing = statistics.Space.ReserveBytes - statistics.Space.AvailableBytes - statistics.LogBytes;
        foreach (var bucket in missing > 0 ? ListBuckets() : [])
        {
            if ((missing -= StoredBytesOf(bucket)) <= 0)
            {
                break;
            }
        }

        return missing <= 0;
    }

    public void Attach(IReplicaStorage storage)
    {
        Invariant.Check(Current is null, "a silo is started once");
        Current = storage;
    }

    public void AddFoundAtStart(BucketSummary summary) => _foundAtStart[summary.Bucket] = summary;

    /// <summary>The buckets of which the storage holds anything.</summary>
    public IEnumerable<BucketId> ListBuckets() => (Current?.ListBuckets() ?? []).Select(static summary => summary.Bucket);

    /// <summary>Removes the snapshots of a deleted bucket whose log is gone. Until then, a start would take the log without them for damage.</summary>
    public ValueTask RemoveOrphanedSnapshotsAsync(BucketId bucket) => ListBuckets().Contains(bucket) ? default : Opened.Snapshots.RemoveAsync(bucket);

    /// <summary>The durable commit index of each stored bucket.</summary>
    public Dictionary<BucketId, LogIndex> ListCommits() =>
        (Current?.ListBuckets() ?? []).ToDictionary(static summary => summary.Bucket, static summary => summary.HardState.Commit);

    /// <summary>The size of a bucket's newest snapshot; 0 if it has none.</summary>
    public long SnapshotBytesOf(BucketId bucket) => Current?.Snapshots.Newest(bucket)?.SizeBytes ?? 0;

    /// <summary>The size of that snapshot together with its tables.</summary>
    public long StoredBytesOf(BucketId bucket) => SnapshotBytesOf(bucket) + (Current?.Tables?.BytesOf(bucket) ?? 0);
}
