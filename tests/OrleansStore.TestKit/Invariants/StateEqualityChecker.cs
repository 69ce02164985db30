using OrleansStore.Verification;

namespace OrleansStore.TestKit.Invariants;

/// <summary>
/// Checks state machine safety (Raft figure 3): equal applied indexes imply equal states, across replicas, restarts and snapshots. Not thread-safe.
/// </summary>
/// <param name="report">Receives each violation.</param>
public sealed class StateEqualityChecker(Action<Violation> report)
{
    private readonly Dictionary<(BucketId, LogIndex), (ReplicaId Replica, ulong Hash)> _states = [];

    /// <summary>Compares a state with the first one observed at the same applied index.</summary>
    public void Observe(in StateSeen seen)
    {
        if (!_states.TryAdd((seen.Bucket, seen.Applied), (seen.Replica, seen.Hash)) && _states[(seen.Bucket, seen.Applied)] is var first
            && first.Hash != seen.Hash)
        {
            report(new Violation(
                VerifiedProperty.StateEquality,
                $"bucket {seen.Bucket} at applied index {seen.Applied}: replica {seen.Replica} has state {seen.Hash:x16}, replica {first.Replica} had " +
                $"{first.Hash:x16}"));
        }
    }
}
