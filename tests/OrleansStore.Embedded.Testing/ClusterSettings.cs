using OrleansStore.Backup;
using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Access;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Links;
using OrleansStore.Files;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing;
using OrleansStore.Storage;

namespace OrleansStore.Embedded.Testing;

/// <summary>The settings of a <see cref="VirtualCluster"/>. Each machine has its own copy, which a test can change between starts.</summary>
internal sealed record ClusterSettings
{
    /// <summary>The default length of a block in tests: four frames.</summary>
    public const int BlockBytes = 256 << 10;

    /// <summary>The number of datacenters that found the store.</summary>
    public int Datacenters { get; init; } = 3;

    /// <summary>The number of further machines, which do not run until they join.</summary>
    public int Spares { get; init; }

    public int ReplicationFactor { get; init; } = 3;

    public ulong Seed { get; init; } = 1;

    /// <summary>Null if the default keyspace grows.</summary>
    public int? BucketCount { get; init; } = 4;

    /// <summary>The time that bytes take from one datacenter to another.</summary>
    public TimeSpan Latency { get; init; } = TimeSpan.FromMilliseconds(2);

    public BlockOptions Blocks { get; init; } = new() { Requests = new FileRequestOptions { BlockBytes = BlockBytes } };

    /// <summary>The longest time that an operation of a disk takes.</summary>
    public TimeSpan DiskTime { get; init; }

    public ProgramRelease Program { get; init; } = ProgramRelease.Current;

    /// <summary>The datacenters that the options name. By default a founder names the founders, and a spare names all.</summary>
    public IReadOnlyCollection<string>? Peers { get; init; }

    public string? Join { get; init; }

    /// <summary>The datacenter to which this machine was added as a silo; null if it is the founding silo of its own.</summary>
    public string? Home { get; init; }

    public SiloOptions Buckets { get; init; } = new();

    public EncryptionOptions Encryption { get; init; } = new();

    public BackupOptions Backup { get; init; } = new();

    public RouterOptions Router { get; init; } = new();

    public AccessControlOptions Access { get; init; } = new();

    public LinkOptions Links { get; init; } = new();

    public StorageOptions Storage { get; init; } = new();

    public IActivationGate Gate { get; init; } = new OpenGate();

    /// <summary>Changes the environment of a process. It is the first code that the process runs.</summary>
    public Func<DatacenterEnvironment, DatacenterEnvironment> AdaptEnvironment { get; init; } = static environment => environment;
}
