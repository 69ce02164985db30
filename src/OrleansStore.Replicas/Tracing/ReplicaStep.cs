namespace OrleansStore.Service.Tracing;

/// <summary>A measured step of a request in a replica.</summary>
/// <param name="Kind">The step.</param>
/// <param name="Start">The time since the request reached the replica's process.</param>
/// <param name="Duration">Not negative.</param>
/// <param name="Datacenter">The datacenter that made the entry durable; <see cref="DatacenterId.None"/> unless the step is part of the commit.</param>
internal readonly record struct ReplicaStep(ReplicaStepKind Kind, TimeSpan Start, TimeSpan Duration, DatacenterId Datacenter = default)
{
    public bool IsPartOfCommit => Kind is ReplicaStepKind.Sync or ReplicaStepKind.Replicate;

    public string Name => Kind.ToString().ToLowerInvariant();
}
