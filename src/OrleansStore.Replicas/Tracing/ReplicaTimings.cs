using System.Collections.Immutable;

namespace OrleansStore.Service.Tracing;

/// <summary>The time that a request spent in a replica.</summary>
/// <param name="Total">From its arrival until the reply.</param>
/// <param name="Steps">In order. The parts of the commit directly follow it.</param>
internal sealed record ReplicaTimings(TimeSpan Total, ImmutableArray<ReplicaStep> Steps)
{
    public const int MaxSteps = 16;
}
