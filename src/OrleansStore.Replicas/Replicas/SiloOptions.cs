using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Service.Replicas.Tables;

namespace OrleansStore.Service.Replicas;

/// <summary>The options for the buckets of one process.</summary>
public sealed class SiloOptions
{
    internal const long MinMemoryLimitBytes = 64L << 20;
    private const long MinCopyBytesPerSecond = 1L << 20;

    /// <summary>Times and bounds of consensus; <see cref="RaftOptions.Id"/> and <see cref="RaftOptions.Priority"/> are set per bucket.</summary>
    public RaftOptions Raft { get; init; } = new() { Id = new ReplicaId(1) };

    /// <summary>Bounds of the replicated state of buckets created here. Equal in all datacenters.</summary>
    public BucketLimits Limits { get; init; } = BucketLimits.Default;

    /// <summary>How long a bucket without requests stays awake. 10 s by default.</summary>
    public TimeSpan HibernateAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How many of the most recently used buckets stay awake without requests, if another datacenter is distant.</summary>
    internal int MaxAwakeBuckets { get; init; } = 1024;

    /// <summary>The longest time for which a silo must stay healthy after repeated failures, before leadership returns to it.</summary>
    internal TimeSpan MaxProbation { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// How long a hibernating bucket stays in memory, so that the next request need not reload it. It is unloaded immediately if memory is short, and after at
    /// most a minute in a datacenter of several silos. 1 hour by default.
    /// </summary>
    public TimeSpan UnloadAfter { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Log bytes after which a bucket is snapshotted, if its state is not larger. 1 MiB by default.</summary>
    public long MinSnapshotLogBytes { get; init; } = 1024 * 1024;

    /// <summary>Log bytes kept behind a snapshot. 256 KiB by default.</summary>
    public long TrailingLogBytes { get; init; } = 256 * 1024;

    /// <summary>Requests that may wait in one bucket; past it they are throttled. 8,192 by default.</summary>
    public int MaxPendingRequests { get; init; } = 8192;

    /// <summary>Buckets that are brought into memory at a time; others wait in line. 64 by default.</summary>
    public int MaxConcurrentActivations { get; init; } = 64;

    /// <summary>Snapshots that are written at a time. 2 by default.</summary>
    public int MaxConcurrentSnapshots { get; init; } = 2;

    /// <summary>
    /// The maximum number of buckets led by this process that are copied to new datacenters concurrently after a topology change. 4 by default.
    /// </summary>
    public int MaxMovingBuckets { get; init; } = 4;

    /// <summary>
    /// Bytes of snapshots that this process sends in a second, to all datacenters together; at least 1 MiB. Null, the default, leaves only the bound of each
    /// link.
    /// </summary>
    public long? CopyBytesPerSecond { get; init; }

    /// <summary>The size by which this silo gets its share of its datacenter's data, at least 1 MiB. Null uses the size of its volume.</summary>
    public long? CapacityBytes { get; init; }

    /// <summary>How long a silo may be unreachable before its siblings rebuild its data, from 1 second to 30 days. 10 minutes by default.</summary>
    public TimeSpan SiloAbsence { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The pause between two scrubs of the log and the snapshots, from 1 second to 30 days. 1 day by default.</summary>
    public TimeSpan ScrubInterval { get; init; } = TimeSpan.FromDays(1);

    /// <summary>Watches at a time; past it they are throttled. 20,000 by default.</summary>
    public int MaxWatches { get; init; } = 20_000;

    /// <summary>
    /// The heap limit of this process in bytes, at least 64 MiB, shared by all datacenters in the process. From 70% of it, writes that grow the store are
    /// refused. Null uses the runtime's limit (heap limit, container limit or physical memory), which is never exceeded in any case.
    /// </summary>
    public long? MemoryLimitBytes { get; init; }

    internal BudgetOptions Tables { get; set; } = new();

    /// <summary>Returns all errors, each with the offending values. The list is empty if the options are valid.</summary>
    public IReadOnlyList<string> Validate()
    {
        var errors = new List<string>(ForReplica(Raft.Id, priority: 0).Validate());
        errors.AddRange(Limits.FindErrors());
        Require(UnloadAfter >= TimeSpan.Zero, $"UnloadAfter = {UnloadAfter} must not be below 0.");
        Require(MaxConcurrentActivations > 0, $"MaxConcurrentActivations = {MaxConcurrentActivations} must be above 0.");
        Require(MaxConcurrentSnapshots > 0, $"MaxConcurrentSnapshots = {MaxConcurrentSnapshots} must be above 0.");
        Require(MaxMovingBuckets > 0, $"MaxMovingBuckets = {MaxMovingBuckets} must be above 0.");
        Require(CopyBytesPerSecond is null or >= MinCopyBytesPerSecond, $"CopyBytesPerSecond = {CopyBytesPerSecond} must be at least {MinCopyBytesPerSecond}.");
        Require(ScrubInterval is { TotalSeconds: >= 1, TotalDays: <= 30 }, $"ScrubInterval = {ScrubInterval} must be from 1 second to 30 days.");
        Require(CapacityBytes is null or >= 1 << 20, $"CapacityBytes = {CapacityBytes} must be at least 1 MiB.");
        Require(SiloAbsence is { TotalSeconds: >= 1, TotalDays: <= 30 }, $"SiloAbsence = {SiloAbsence} must be from 1 second to 30 days.");
        Require(MaxWatches > 0, $"MaxWatches = {MaxWatches} must be above 0.");
        Require(MemoryLimitBytes is null or >= MinMemoryLimitBytes, $"MemoryLimitBytes = {MemoryLimitBytes} must be at least {MinMemoryLimitBytes}.");
        return errors;

        void Require(bool condition, string mistake)
        {
            if (!condition)
            {
                errors.Add(mistake);
            }
        }
    }

    internal BucketReplicaOptions ForReplica(ReplicaId id, int priority) => new()
    {
        Raft = Raft.ForReplica(id, priority),
        MaxPendingRequests = MaxPendingRequests,
        HibernateAfter = HibernateAfter,
        MinSnapshotLogBytes = MinSnapshotLogBytes,
        TrailingLogBytes = TrailingLogBytes,
    };
}
