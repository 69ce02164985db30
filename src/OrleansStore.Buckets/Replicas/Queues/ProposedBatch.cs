using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Queues;

/// <summary>The result of proposing the commands of a turn.</summary>
/// <param name="Result">The result of the Raft core, which appends all commands or none.</param>
/// <param name="DroppedOwnCommand">Whether a command of the replica itself was refused.</param>
internal readonly record struct ProposedBatch(ProposeResult Result, bool DroppedOwnCommand);
