using System.Collections.Immutable;

namespace OrleansStore.Service.Availability;

/// <summary>The inputs of the readiness decision. A new reason needs a property here and a line in <see cref="ReadinessDecider"/>.</summary>
public sealed record ReadinessFacts
{
    /// <summary>Whether the process is being stopped.</summary>
    public bool IsStopping { get; init; }

    /// <summary>The condition that cluster bootstrap is waiting for; null once the store exists.</summary>
    public string? WaitsFor { get; init; }

    /// <summary>Whether the storage is open.</summary>
    public bool IsStorageOpen { get; init; }

    /// <summary>Why the storage accepts nothing any more; null while it works.</summary>
    public string? StorageFailure { get; init; }

    /// <summary>The reason why the storage temporarily cannot make writes durable; null if it can.</summary>
    public string? StorageImpediment { get; init; }

    /// <summary>The join progress; null if the datacenter is not joining.</summary>
    public JoinProgress? Joining { get; init; }

    /// <summary>The availability of the buckets; null before the first check.</summary>
    public BucketReach? Buckets { get; init; }

    /// <summary>The keys that transactions have kept locked for a long time; null if there are none.</summary>
    public LockedKeys? LockedKeys { get; init; }

    /// <summary>Whether the datacenter has caught up with the writes that it missed.</summary>
    public CatchUpState CatchUp { get; init; } = new(IsDone: true, 0);

    /// <summary>The number of local replicas that have failed permanently.</summary>
    public int FailedReplicas { get; init; }

    /// <summary>Describes the local buckets whose tables are damaged; null if there are none.</summary>
    internal string? TableDamage { get; init; }

    /// <summary>The faults that the silo has found in its disks and links.</summary>
    internal ImmutableArray<ReadinessReason> Health { get; init; } = [];

    /// <summary>The peers that are on probation.</summary>
    internal ImmutableArray<string> Unstable { get; init; } = [];

    /// <summary>The datacenters that cannot be reached.</summary>
    public ImmutableArray<UnreachableDatacenter> Unreachable { get; init; } = [];

    /// <summary>Whether writes are refused here because the disk reserve is used up.</summary>
    public bool IsDiskFull { get; init; }

    /// <summary>Whether the memory of this machine is short.</summary>
    public bool IsMemoryShort { get; init; }

    /// <summary>The reason why the local clock is presumed wrong; null if it is not.</summary>
    public string? ClockComplaint { get; init; }

    /// <summary>The noun for this process in the reasons: "silo" once its datacenter has had several, and otherwise "datacenter".</summary>
    internal string Subject { get; init; } = "datacenter";
}
