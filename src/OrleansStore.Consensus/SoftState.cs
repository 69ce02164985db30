namespace OrleansStore.Consensus;

/// <summary>The volatile state of a replica, which is not persisted.</summary>
/// <param name="Role">The replica's role in the current term.</param>
/// <param name="Leader">The leader of the current term; <see cref="ReplicaId.None"/> while it is not known.</param>
public readonly record struct SoftState(RaftRole Role, ReplicaId Leader);
