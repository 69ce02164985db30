namespace OrleansStore.Consensus.Membership;

/// <summary>One step of a <see cref="ConfigChange"/>.</summary>
/// <param name="Type">The kind of change.</param>
/// <param name="Id">The affected replica. <see cref="ReplicaId.None"/> makes the step a no-op.</param>
public readonly record struct MemberChange(ConfigChangeType Type, ReplicaId Id);
