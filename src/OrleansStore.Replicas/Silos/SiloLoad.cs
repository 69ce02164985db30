using System.Collections.Immutable;

namespace OrleansStore.Service.Silos;

/// <summary>What a silo reports to the balancer.</summary>
/// <param name="Epoch">The topology that it follows.</param>
/// <param name="CapacityBytes">The size by which it gets its share.</param>
/// <param name="FreeBytes">The free space of its volume above the reserve.</param>
/// <param name="FilledShare">The used part of its volume, from 0 to 1.</param>
/// <param name="Replicas">The replicas that it has or should have.</param>
internal sealed record SiloLoad(Epoch Epoch, long CapacityBytes, long FreeBytes, double FilledShare, ImmutableArray<ReplicaLoad> Replicas)
{
    /// <summary>The free space of its volume, including the reserve.</summary>
    public long AvailableBytes { get; init; }

    /// <summary>The free space below which it refuses writes.</summary>
    public long ReserveBytes { get; init; }

    /// <summary>The part of that reserve that is kept for rewriting its largest bucket.</summary>
    public long RewriteBytes { get; init; }

    /// <summary>The space that it needs but lacks to catch up on a bucket that has no majority without it; otherwise 0.</summary>
    public long CatchUpBytes { get; init; }

    /// <summary>Whether its storage cannot measure free space, as is the case with a database.</summary>
    public bool IsSpaceUnknown { get; init; }

    /// <summary>Whether it has run for less than five minutes.</summary>
    public bool HasJustStarted { get; init; }

    /// <summary>Whether some rates cover less than five minutes, because it has just started or received a replica.</summary>
    public bool HasShortMeans { get; init; }

    public bool IsJoining { get; init; }

    /// <summary>Whether it has been joining for longer than a silo without replicas usually does.</summary>
    public bool IsJoinOverdue { get; init; }

    /// <summary>The silos to which it has no link.</summary>
    public ImmutableArray<SiloId> Unreachable { get; init; } = [];

    /// <inheritdoc cref="SiloStatus.ReceivedBytes"/>
    public long ReceivedBytes { get; init; }
}
