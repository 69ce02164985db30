using System.Collections.Immutable;

namespace OrleansStore.Datacenters.Identity;

/// <summary>The current and previous incarnations of one datacenter's folder.</summary>
/// <param name="Datacenter">The datacenter.</param>
/// <param name="Current">The most recently seen incarnation.</param>
/// <param name="IsJoining">
/// Whether that folder last reported that it is joining, which means that it must be added to the Raft groups before it votes. For a peer, it is false until
/// the peer has connected to this process.
/// </param>
/// <param name="Previous">The earlier incarnations, oldest first and at most <see cref="MaxPrevious"/>. A peer that still uses one of them is refused.</param>
public sealed record MemberIncarnation(DatacenterId Datacenter, ulong Current, bool IsJoining, ImmutableArray<ulong> Previous)
{
    /// <summary>How many previous incarnations of a datacenter are remembered.</summary>
    public const int MaxPrevious = 32;

    /// <summary>The id of the replicas in the present folder.</summary>
    public ReplicaId Replica => ReplicaId.Create(Datacenter.Value, Current);
}
