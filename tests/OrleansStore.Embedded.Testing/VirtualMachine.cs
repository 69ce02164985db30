using OrleansStore.Datacenters;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Testing;

/// <summary>A machine of a <see cref="VirtualCluster"/>: a disk, and one process after another that runs the production datacenter on it.</summary>
internal sealed class VirtualMachine(MemoryPeerNetwork network, int number, ClusterSettings settings)
{
    private Task? _starting;

    public DatacenterId Id => new((ushort)number);

    public string Name => $"dc{number}";

    /// <summary>The settings of the next start.</summary>
    public ClusterSettings Settings { get; set; } = settings;

    public MemoryDisk Disk { get; set; } = CreateDisk(network.World);

    /// <summary>The log, over all starts.</summary>
    public RecordingLogger Log { get; } = new();

    /// <summary>The latest process, which may be dead. There is none before the first start.</summary>
    public VirtualProcess Process { get; private set; } = null!;

    /// <summary>The datacenter; null while it is down or starting.</summary>
    public StoreDatacenter? Datacenter { get; private set; }

    public bool HasProcess => _starting is not null;

    /// <summary>Why the datacenter could not start or continue; null if it could.</summary>
    public Exception? Failure => (_starting?.Exception ?? Datacenter?.Completion.Exception)?.InnerException;

    /// <summary>Starts a process, without waiting for it.</summary>
    public void Start(ClusterSettings own)
    {
        var process = Process = network.World.CreateProcess(Name);
        var environment = new DatacenterEnvironment(process.Time, Log)
        {
            Random = network.World.Random.Fork(),
            Files = Disk,
            Scheduler = process.Scheduler,
            Program = own.Program,
        };
        SetDiskTime(own.DiskTime);
        _starting = process.Start(async () =>
        {
            Datacenter = await StoreDatacenter.StartAsync(
                ToOptions(own), _ => Task.FromResult(network.Listen(Id, process)), own.Gate, own.AdaptEnvironment(environment));
            Datacenter.Backups.RunSchedules();
        });
    }

    /// <summary>Fails the power: the process ends, its connections are reset, and data that was not synced may be lost.</summary>
    public void Kill(CrashLoss loss)
    {
        network.Kill(Id);
        Process.Kill();
        (Datacenter, _starting, Disk.Latency) = (null, null, null);
        Disk.Crash(loss);
    }

    /// <summary>Replaces the disk with an empty one. The machine must be down.</summary>
    public void Wipe() => Disk = CreateDisk(network.World);

    /// <summary>Sets the longest time that an operation of the disk takes, until the process ends.</summary>
    public void SetDiskTime(TimeSpan most)
    {
        var (world, process) = (network.World, Process);
        Disk.Latency = most > TimeSpan.Zero ? _ => new ValueTask(world.Delay(most * (world.Random.Next(1000) / 1000.0), process)) : null;
    }

    private static MemoryDisk CreateDisk(VirtualWorld world)
    {
        var disk = new MemoryDisk(world.Random.NextUInt64());
        disk.Put("/data/.keep", []);
        return disk;
    }

    private DatacenterOptions ToOptions(ClusterSettings own) => new()
    {
        Datacenter = own.Home ?? Name,
        Silo = own.Home is null ? null : Name,
        Datacenters = own.Peers ?? [.. Enumerable.Range(1, own.Datacenters + (number > own.Datacenters ? own.Spares : 0)).Select(static each => $"dc{each}")],
        DataDirectory = "/data",
        BucketCount = own.BucketCount,
        ReplicationFactor = own.ReplicationFactor,
        Join = own.Join,
        Access = own.Access,
        Links = own.Links,
        Storage = own.Storage,
        Blocks = own.Blocks,
        Encryption = own.Encryption,
        Backup = own.Backup,
        Buckets = own.Buckets,
        Router = own.Router,
    };
}
