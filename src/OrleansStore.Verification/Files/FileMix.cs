namespace OrleansStore.Verification.Files;

/// <summary>The sizes and the pace of a file workload. The defaults suit a store with default settings.</summary>
internal sealed record FileMix
{
    /// <summary>The largest file that the store keeps in its name.</summary>
    public int InlineBytes { get; init; } = 4096;

    /// <summary>The largest put or append of one block that the workload writes.</summary>
    public int MediumBytes { get; init; } = 200_000;

    /// <summary>The length of the store's blocks.</summary>
    public int BlockBytes { get; init; } = FileLimits.MaxBlockBytes;

    /// <summary>How much longer than one block a large file may be.</summary>
    public int MaxExcessBytes { get; init; } = 1 << 20;

    /// <summary>The least time between two large files, over all clients. It limits the disk space of a run.</summary>
    public TimeSpan LargeInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The mean pause of a client between two operations.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>The time to live of the files that have one.</summary>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The most by which the wall clocks of the datacenters differ or jump. A file may end this much before its time.</summary>
    public TimeSpan ClockSkew { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Whether the target supports <see cref="PlannedPut.BreaksOffAt"/>.</summary>
    public bool BreaksOff { get; init; }
}
