using OrleansStore.Verification;

namespace OrleansStore.TestKit.Invariants;

/// <summary>Checks that a log prefix is dropped only when a durable snapshot covers it (invariant "snapshot before truncation"). Stateless.</summary>
/// <param name="report">Receives each violation.</param>
public sealed class TruncationChecker(Action<Violation> report)
{
    /// <summary>Checks a write that a replica submitted to storage.</summary>
    /// <param name="append">The write.</param>
    /// <param name="snapshot">The newest snapshot that was durable at that time, or null if there was none.</param>
    public void Observe(AppendQueued append, LogPosition? snapshot)
    {
        ArgumentNullException.ThrowIfNull(append);
        if ((append.CompactedTo ?? append.Installed) is { } dropped)
        {
            Require(append.Bucket, append.Replica, dropped, snapshot);
        }
    }

    /// <summary>A replica was opened.</summary>
    public void Observe(ReplicaRecovered recovered)
    {
        ArgumentNullException.ThrowIfNull(recovered);
        Require(recovered.Bucket, recovered.Replica, recovered.CompactedTo, recovered.Snapshot);
    }

    private void Require(BucketId bucket, ReplicaId replica, LogPosition dropped, LogPosition? snapshot)
    {
        if (dropped.Index > (snapshot?.Index ?? LogIndex.None))
        {
            report(new Violation(
                VerifiedProperty.Truncation,
                $"bucket {bucket} of replica {replica}: the log up to {dropped} is dropped, and the newest durable snapshot " +
                $"{(snapshot is { } newest ? $"is at {newest}" : "does not exist")}"));
        }
    }
}
