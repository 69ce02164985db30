using OrleansStore.Verification;

namespace OrleansStore.TestKit.Invariants;

/// <summary>
/// Checks that epochs, terms, commit indexes, applied indexes and revisions never decrease, and that the applied index never exceeds the commit index. Not
/// thread-safe.
/// </summary>
/// <param name="report">Receives each violation.</param>
public sealed class ProgressChecker(Action<Violation> report)
{
    private readonly Dictionary<(BucketId, ReplicaId), ProgressSeen> _last = [];

    /// <summary>Compares a replica's progress with its previous observation.</summary>
    public void Observe(in ProgressSeen seen)
    {
        Require(seen.Applied <= seen.Commit, seen, $"applied index {seen.Applied} is beyond commit index {seen.Commit}");
        if (_last.TryGetValue((seen.Bucket, seen.Replica), out var last))
        {
            // The epoch is durable, so this also holds across restarts.
            Require(seen.Epoch >= last.Epoch, seen, $"epoch {last.Epoch} fell to {seen.Epoch}");
            if (seen.Activation == last.Activation)
            {
                // A crash may lose a term that was not yet durable, along with a vote that was never sent. RecoveryChecker covers durable terms.
                Require(seen.Term >= last.Term, seen, $"term {last.Term} fell to {seen.Term}");
                Require(seen.Commit >= last.Commit, seen, $"commit index {last.Commit} fell to {seen.Commit}");
                Require(seen.Applied >= last.Applied, seen, $"applied index {last.Applied} fell to {seen.Applied}");
                Require(seen.Revision >= last.Revision, seen, $"revision {last.Revision} fell to {seen.Revision}");
            }
        }

        _last[(seen.Bucket, seen.Replica)] = seen;
    }

    private void Require(bool condition, in ProgressSeen seen, string otherwise)
    {
        if (!condition)
        {
            report(new Violation(VerifiedProperty.Progress, $"bucket {seen.Bucket} of replica {seen.Replica}: {otherwise}"));
        }
    }
}
