using OrleansStore.Backup;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Files.Tests.Harness;

/// <summary>The settings of a <see cref="VirtualCluster"/>.</summary>
internal sealed record ClusterSettings
{
    /// <summary>The default length of a block in tests: four frames.</summary>
    public const int BlockBytes = 256 << 10;

    public int Datacenters { get; init; } = 3;

    public ulong Seed { get; init; } = 1;

    public int BucketCount { get; init; } = 4;

    /// <summary>The time that bytes take from one datacenter to another.</summary>
    public TimeSpan Latency { get; init; } = TimeSpan.FromMilliseconds(2);

    public BlockOptions Blocks { get; init; } = new() { Requests = new FileRequestOptions { BlockBytes = BlockBytes } };

    /// <summary>Returns the release that a datacenter runs.</summary>
    public Func<int, ProgramRelease> ProgramOf { get; init; } = static _ => ProgramRelease.Current;

    public SiloOptions Buckets { get; init; } = new();

    public EncryptionOptions Encryption { get; init; } = new();

    public BackupOptions Backup { get; init; } = new();
}
