using OrleansStore.Verification;

namespace OrleansStore.TestKit.Invariants;

/// <summary>Election safety (Raft figure 3). Not thread-safe.</summary>
/// <param name="report">Receives each violation.</param>
public sealed class LeaderPerTermChecker(Action<Violation> report)
{
    private readonly Dictionary<(BucketId, Term), LeaderSeen> _leaders = [];

    /// <summary>Records that a replica is the leader in a term.</summary>
    public void Observe(in LeaderSeen seen)
    {
        if (!_leaders.TryAdd((seen.Bucket, seen.Term), seen) && _leaders[(seen.Bucket, seen.Term)] is var other && other != seen)
        {
            report(new Violation(
                VerifiedProperty.LeaderPerTerm,
                $"bucket {seen.Bucket} has two leaders in term {seen.Term}: replica {other.Leader} in its activation {other.Activation}, and replica " +
                $"{seen.Leader} in its activation {seen.Activation}"));
        }
    }
}
