namespace OrleansStore.Storage;

/// <summary>The result of opening a replica's storage.</summary>
/// <param name="Log">The writer; it keeps nothing of <paramref name="State"/> in memory.</param>
/// <param name="State">The stored state, which the caller owns.</param>
/// <param name="Claim">
/// The ownership lease for the replica. An earlier activation in another process may still hold it until <see cref="IReplicaClaim.WaitAsync"/> completes.
/// </param>
public readonly record struct OpenedReplica(IReplicaLog Log, LogState State, IReplicaClaim Claim);
