namespace OrleansStore.Consensus.Reads;

/// <summary>The result of a read request. The read is linearizable once the state machine has applied <paramref name="Index"/>.</summary>
/// <param name="RequestId">The id that the caller passed to <see cref="RaftCore.ReadIndex"/>.</param>
/// <param name="Index">The read index.</param>
public readonly record struct ReadState(ulong RequestId, LogIndex Index);
