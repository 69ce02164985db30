using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Writing;

/// <summary>The settings of one run of a <see cref="BackupWriter"/>.</summary>
internal sealed record RunOptions
{
    /// <summary>The size of the sample that a run reads from the previous backup, unless an earlier run has just done so.</summary>
    public const long MaxCheckedBytes = 256 * 1024 * 1024;

    /// <summary>How many objects of unfinished runs it remembers.</summary>
    public int MaxResumedObjects { get; init; } = int.MaxValue;

    /// <summary>The size of its sample of the previous backup; null to trust that backup, without even listing its objects.</summary>
    public long? CheckedBytes { get; init; } = MaxCheckedBytes;

    /// <summary>Whether it must not build on the previous backup.</summary>
    public bool IsFull { get; init; }

    /// <summary>A backup that has an unreadable object. The run builds on no backup that may share that object.</summary>
    public BackupId? Unreadable { get; init; }

    /// <summary>The result of a check that ran beside the backups and found lost objects. It replaces the run's own check.</summary>
    public ParentCheck? Finding { get; init; }

    /// <summary>The newest backup, if the caller has just seen it under its lock and knows of no unfinished run. The run then lists neither again.</summary>
    public BackupManifest? Newest { get; init; }

    /// <summary>Returns whether the caller certainly still has its lock. That proves without a list that no later run has finished.</summary>
    public Func<CancellationToken, Task<bool>>? HasLockAsync { get; init; }

    /// <summary>Whether the target has a frequent schedule. The run then keeps unused blocks, so that changes of files fit into a layer.</summary>
    public bool IsFrequent { get; init; }

    /// <summary>The largest size of the layers of a bucket, as a share of its whole copy.</summary>
    public double MaxLayerShare { get; init; } = 2.0 / 3;

    /// <summary>The datacenter whose schedule started the run; null for a run on request.</summary>
    public string? Runner { get; init; }

    /// <summary>Whether the default schedule takes the backup, and may therefore prune it.</summary>
    public bool IsAutomatic { get; init; }
}
