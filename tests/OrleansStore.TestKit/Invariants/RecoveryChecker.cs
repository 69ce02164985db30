using OrleansStore.Verification;

namespace OrleansStore.TestKit.Invariants;

/// <summary>
/// Checks that storage recovers the data that was written. After a sleep it must recover all appends. After a crash it must recover a prefix that includes
/// every acknowledged append. Not thread-safe.
/// </summary>
/// <param name="report">Receives each violation.</param>
public sealed class RecoveryChecker(Action<Violation> report)
{
    private readonly Dictionary<(BucketId, ReplicaId), Replica> _replicas = [];

    /// <summary>Records a write that a replica submitted to storage.</summary>
    public void Observe(AppendQueued append)
    {
        ArgumentNullException.ThrowIfNull(append);
        ReplicaOf(append.Bucket, append.Replica).Unacknowledged.Enqueue(append);
    }

    /// <summary>Records that storage acknowledged an append, and therefore all earlier appends.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="replica">The replica.</param>
    /// <param name="number">The append's number.</param>
    public void ObserveDurable(BucketId bucket, ReplicaId replica, long number)
    {
        var (log, unacknowledged) = ReplicaOf(bucket, replica);
        while (unacknowledged.TryPeek(out var append) && append.Number <= number)
        {
            log.Apply(unacknowledged.Dequeue());
        }
    }

    /// <summary>A replica was opened.</summary>
    public void Observe(ReplicaRecovered recovered)
    {
        ArgumentNullException.ThrowIfNull(recovered);
        var replica = ReplicaOf(recovered.Bucket, recovered.Replica);
        var acknowledged = replica.Log.ToString();
        if (!TryMatch(replica, recovered))
        {
            report(new Violation(
                VerifiedProperty.Recovery,
                $"bucket {recovered.Bucket} of replica {recovered.Replica}: storage acknowledged {acknowledged}, was last asked to store {replica.Log}, and " +
                $"recovered term {recovered.Vote.Term}, vote {recovered.Vote.Vote}, {recovered.Entries.Count} entries after {recovered.CompactedTo}"));
        }

        replica.Log.Reset(recovered);
        replica.Unacknowledged.Clear();
        replica.LackedSpace = false;
    }

    /// <summary>Records that storage refused a write for lack of space. The replica's later writes wait behind it, including those of a new term.</summary>
    internal void ObserveDiskFull(BucketId bucket, ReplicaId replica) => ReplicaOf(bucket, replica).LackedSpace = true;

    /// <summary>
    /// Returns whether the recovered log includes exactly some prefix of the unacknowledged appends, or all of them if the replica only slept.
    /// </summary>
    private static bool TryMatch(Replica replica, ReplicaRecovered recovered)
    {
        while (true)
        {
            var isComplete = replica.Unacknowledged.Count == 0;
            if ((recovered.IsAfterCrash || isComplete) && IsMatch(replica.Log, recovered, replica.LackedSpace))
            {
                return true;
            }

            if (isComplete)
            {
                return false;
            }

            replica.Log.Apply(replica.Unacknowledged.Dequeue());
        }
    }

    private static bool IsMatch(ReplicaLogState log, ReplicaRecovered recovered, bool lackedSpace)
    {
        if (log.Equals(recovered.Vote, recovered.CompactedTo, recovered.Entries))
        {
            return true;
        }

        // The crash came after a snapshot from the leader became durable but before the log recorded it. Storage then resets the log to the snapshot (Raft
        // section 7). The child of a split begins in the same way with an empty log, but may not have seen the term of its snapshot.
        var mayLackTerm = lackedSpace || log.Equals(log.Vote, compactedTo: default, entries: []);
        return recovered.Snapshot is { } snapshot && recovered.CompactedTo == snapshot && recovered.Entries.Count == 0 && !log.Holds(snapshot)
            && (recovered.Vote == log.Vote
                || (mayLackTerm && snapshot.Term > log.Vote.Term && recovered.Vote == new DurableVote(snapshot.Term, ReplicaId.None)));
    }

    private Replica ReplicaOf(BucketId bucket, ReplicaId replica)
    {
        if (!_replicas.TryGetValue((bucket, replica), out var found))
        {
            _replicas.Add((bucket, replica), found = new Replica(new ReplicaLogState(), new Queue<AppendQueued>()));
        }

        return found;
    }

    private sealed record Replica(ReplicaLogState Log, Queue<AppendQueued> Unacknowledged)
    {
        public bool LackedSpace { get; set; }
    }
}
