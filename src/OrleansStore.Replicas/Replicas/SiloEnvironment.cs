using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Peers;
using OrleansStore.Storage.Files;

namespace OrleansStore.Service.Replicas;

/// <summary>The ports that an engine gives to the buckets of one process.</summary>
public sealed record SiloEnvironment
{
    /// <summary>The datacenter of this process.</summary>
    public required DatacenterId Local { get; init; }

    /// <summary>Which datacenters hold which bucket.</summary>
    public required PlacementMap Placement { get; init; }

    /// <summary>The incarnations of all datacenters.</summary>
    public required IMemberDirectory Members { get; init; }

    /// <summary>The links to the other datacenters; they hand what they receive to the <see cref="BucketSilo"/>.</summary>
    public required IPeerLinks Links { get; init; }

    /// <summary>Admits buckets into the memory of this process. The default admits every bucket immediately.</summary>
    public IActivationGate Gate { get; init; } = new OpenGate();

    /// <summary>Lists the replicas as all processes of this datacenter see them. The default lists only this process's view.</summary>
    public Func<BucketSilo, ValueTask<IEnumerable<SeenReplica>>> ListReplicasAsync { get; init; } = static silo => new(silo.ListReplicas());

    /// <summary>
    /// Distinguishes this process from the others of its datacenter. It is part of each <see cref="CallId"/>, so that replies can be routed back. If it is
    /// null, the process is alone and picks a random tag.
    /// </summary>
    public uint? CallTag { get; init; }

    /// <summary>The highest feature level that this program supports. Tests lower it to simulate an older release, whose replicas stop at newer data.</summary>
    public ushort SupportedLevel { get; init; } = FeatureLevels.Supported;

    /// <summary>Runs turns. The turns of one bucket never overlap, with any scheduler.</summary>
    public required TaskScheduler Scheduler { get; init; }

    /// <summary>Runs what may block for long: loading, writing and sending snapshots.</summary>
    public required TaskScheduler BackgroundScheduler { get; init; }

    /// <summary>The clocks: its timestamps are the monotonic clock.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>The source of all randomness; used from one thread at a time.</summary>
    public required IRandomSource Random { get; init; }

    /// <summary>
    /// Returns whether this machine is low on memory, in which case hibernating buckets are unloaded immediately. Called with every tick. The default returns
    /// false.
    /// </summary>
    public Func<bool> IsMemoryShort { get; init; } = static () => false;

    /// <summary>Measures the memory of this process. Called with every tick. The default reports unlimited memory.</summary>
    public Func<MemoryReading> ReadMemory { get; init; } = static () => MemoryReading.Unlimited;

    /// <summary>The logger for operator messages.</summary>
    public required ILogger Logger { get; init; }

    /// <summary>Whether this process never claims the leaders of the default keyspace for its callers.</summary>
    internal bool KeepsRingLeaders { get; init; }

    /// <summary>The running operations on the log, the tables and the small files.</summary>
    internal DiskActivity FolderActivity { get; init; } = new();

    /// <summary>The running operations on the disks of blocks.</summary>
    internal DiskActivity BlockActivity { get; init; } = new();
}
