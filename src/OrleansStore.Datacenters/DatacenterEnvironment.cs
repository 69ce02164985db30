using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Links;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Peers;
using OrleansStore.Storage;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Log;

namespace OrleansStore.Datacenters;

/// <summary>The external dependencies of a datacenter. They are injected so that a simulated run can control all of them.</summary>
/// <param name="Time">Clocks and timers.</param>
/// <param name="Logger">The logger.</param>
internal sealed record DatacenterEnvironment(TimeProvider Time, ILogger Logger)
{
    private readonly MachineMemory _memory = new();

    /// <summary>The source of ids, jitter and election timeouts. If <see cref="Scheduler"/> is null, several threads may use it concurrently.</summary>
    public IRandomSource Random { get; init; } = new CryptographicRandomSource();

    /// <summary>The file system that holds the data folders.</summary>
    public IFileSystem Files { get; init; } = new LocalFileSystem();

    /// <summary>
    /// The scheduler that runs everything, one task at a time, in a simulated run. Null uses the thread pool, and a dedicated thread for the log.
    /// </summary>
    public TaskScheduler? Scheduler { get; init; }

    /// <summary>The scheduler of the background work in a simulated run, if that is not <see cref="Scheduler"/>.</summary>
    public TaskScheduler? BackgroundScheduler { get; init; }

    /// <summary>Replaces the measurement of the memory, so that a test can cause a shortage.</summary>
    public Func<MemoryReading>? ReadMemory { get; init; }

    /// <summary>Replaces the measurement of the machine's memory in a simulated run.</summary>
    public Func<bool>? IsMachineMemoryShort { get; init; }

    /// <summary>Lets a simulated run come between the buckets and the links, to lose, repeat and reorder messages.</summary>
    public Func<IPeerLinks, IPeerLinks> InterceptLinks { get; init; } = static links => links;

    /// <summary>Lets a simulated run come between the buckets and the data folder, to see every write and its completion.</summary>
    public Func<ILogCompletions, Func<ILogCompletions, Task<IReplicaStorage>>, Task<IReplicaStorage>> InterceptStorage { get; init; } =
        static (completions, open) => open(completions);

    /// <summary>The release of this program and the feature levels that it supports. Tests substitute older releases.</summary>
    public ProgramRelease Program { get; init; } = ProgramRelease.Current;

    /// <summary>Whether the silo has a master key, or may do without one. The start sets it from the options.</summary>
    public PlaintextRule Plaintext { get; init; }

    /// <summary>The running operations on the data folder, without those on blocks.</summary>
    public DiskActivity FolderActivity { get; } = new();

    /// <summary>The running operations on the disks of blocks.</summary>
    public DiskActivity BlockActivity { get; } = new();

    /// <summary>Runs the turns of buckets.</summary>
    public TaskScheduler TurnScheduler => Scheduler ?? TaskScheduler.Default;

    /// <summary>Returns whether the machine or container is short of memory.</summary>
    public bool IsMemoryShort() => IsMachineMemoryShort?.Invoke() ?? (Scheduler is null && _memory.IsShort());

    /// <summary>The late wake-ups of the thread pool. All datacenters of a process share them, because two instances would wait for each other.</summary>
    internal static LateWakeups PoolWakeups { get; } = new(
        static () => ThreadPool.PendingWorkItemCount > 0, static item => ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal: false), TimeProvider.System);

    /// <summary>Creates a function that measures the available memory. In a simulated run, memory is unlimited.</summary>
    /// <param name="limitBytes">The memory limit of the process, or null for the limit that the runtime detects.</param>
    public Func<MemoryReading> CreateMemoryReader(long? limitBytes) =>
        ReadMemory ?? (Scheduler is null ? new HeapWatch(Time, limitBytes).Read : static () => MemoryReading.Unlimited);

    /// <summary>Returns the plan of the process. A simulated one does not depend on the memory of the machine.</summary>
    internal MemoryPlan PlanMemory(long? limitBytes) => Scheduler is null ? MemoryPlan.OfProcess(limitBytes) : new(limitBytes ?? long.MaxValue);

    /// <summary>Creates the environment for the links and cluster bootstrap (formation), which runs one task at a time.</summary>
    public LinkEnvironment CreateLinkEnvironment() => Scheduler is null
        ? new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler, Time, Random, Logger) { Wakeups = PoolWakeups }
        : new(Scheduler, Time, Random, Logger);

    /// <summary>
    /// Creates the scheduler for long-running or blocking work, such as loading a bucket from its files. The caller disposes of it if it is disposable.
    /// </summary>
    public TaskScheduler CreateBackgroundScheduler() =>
        BackgroundScheduler ?? Scheduler ?? new DedicatedThreadScheduler("background work", Environment.ProcessorCount + 2);
}
