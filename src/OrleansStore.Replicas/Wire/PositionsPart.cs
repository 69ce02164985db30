using System.Collections.Immutable;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Wire;

/// <summary>One part of a datacenter's response to a position query.</summary>
/// <param name="CorrelationId">The correlation id of the query.</param>
/// <param name="Parts">The number of parts in the response; 0 if the datacenter does not know its positions yet.</param>
/// <param name="Part">The zero-based index of this part.</param>
/// <param name="IsJoining">Whether the datacenter is joining the store.</param>
/// <param name="Positions">At most <see cref="PositionsCodec.MaxPositions"/> replicas, by ascending bucket.</param>
public sealed record PositionsPart(ulong CorrelationId, int Parts, int Part, bool IsJoining, ImmutableArray<ReplicaPosition> Positions)
{
    /// <summary>The topology epoch of the responding datacenter.</summary>
    public Epoch Epoch { get; init; }

    /// <summary>The response of a datacenter that does not know its positions yet.</summary>
    public static PositionsPart Unknown(ulong correlationId) => new(correlationId, 0, 0, false, []);
}
