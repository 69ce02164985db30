using System.Collections.Immutable;

namespace OrleansStore.Service.Availability;

/// <summary>All that the readiness of a datacenter is decided by. A new reason needs a fact here and a line in <see cref="ReadinessDecider"/>.</summary>
public sealed record ReadinessFacts
{
    /// <summary>Whether the process is being stopped.</summary>
    public bool IsStopping { get; init; }

    /// <summary>What the formation of the store waits for; null once there is a store.</summary>
    public string? WaitsFor { get; init; }

    /// <summary>Whether the storage is open.</summary>
    public bool IsStorageOpen { get; init; }

    /// <summary>Why the storage accepts nothing any more; null while it works.</summary>
    public string? StorageFailure { get; init; }

    /// <summary>What keeps the storage from making anything durable at present; null while nothing does.</summary>
    public string? StorageImpediment { get; init; }

    /// <summary>How far the datacenter is that joins; null for one that does not.</summary>
    public JoinProgress? Joining { get; init; }

    /// <summary>Which buckets can work; null before anybody has looked.</summary>
    public BucketReach? Buckets { get; init; }

    /// <summary>What transactions keep locked for long; null where they keep nothing so.</summary>
    public LockedKeys? LockedKeys { get; init; }

    /// <summary>Whether the datacenter has what was written while it was away.</summary>
    public CatchUpState CatchUp { get; init; } = new(IsDone: true, 0);

    /// <summary>The names of datacenters whose release does not tell what their replicas hold.</summary>
    public ImmutableArray<string> OlderReleases { get; init; } = [];

    /// <summary>How many replicas here have stopped for good.</summary>
    public int FailedReplicas { get; init; }

    /// <summary>The datacenters that cannot be reached.</summary>
    public ImmutableArray<UnreachableDatacenter> Unreachable { get; init; } = [];

    /// <summary>Whether writes are refused here because the disk reserve is used up.</summary>
    public bool IsDiskFull { get; init; }

    /// <summary>Whether the memory of this machine is short.</summary>
    public bool IsMemoryShort { get; init; }

    /// <summary>Why the clock of this machine is taken to be wrong; null where it is not.</summary>
    public string? ClockComplaint { get; init; }
}
