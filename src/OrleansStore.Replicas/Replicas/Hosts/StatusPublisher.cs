using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>Publishes the status of one replica at the end of its turns, for other threads and for the metrics.</summary>
internal sealed class StatusPublisher(SiloMetrics metrics, SiloClock clock)
{
    // A struct of several words cannot be read atomically while it is replaced. Turns read it without the lock, because only they replace it.
    private readonly Lock _gate = new();
    private ReplicaStatus? _last;
    private volatile OldestPrepared? _oldestPrepared;

    // An entry that was appended here as a leader and is not committed yet. Only one entry is timed at a time, as a sample for its neighbours.
    private (Term Term, LogIndex Index, MonotonicTime Since)? _timedEntry;

    /// <summary>The last status; null before the first activation.</summary>
    public ReplicaStatus? Last
    {
        get
        {
            lock (_gate)
            {
                return _last;
            }
        }
    }

    public OldestPrepared? OldestPrepared => _oldestPrepared;

    /// <summary>The published value. A tick changes it without any other work, and a split waits for it. Read it only in turns.</summary>
    public bool IsChangingMembers { get; private set; }

    public void Publish(BucketReplica replica)
    {
        var oldest = replica.FindOldestPart();
        if (oldest != _oldestPrepared?.Part)
        {
            _oldestPrepared = oldest is null ? null : new OldestPrepared(oldest, clock.Now);
        }

        var status = replica.Status;
        IsChangingMembers = replica.IsChangingMembers;
        Count(_last, status);
        lock (_gate)
        {
            _last = status;
        }
    }

    private void Count(in ReplicaStatus? before, in ReplicaStatus now)
    {
        var wasLeader = before is { Role: RaftRole.Leader } last && last.Term == now.Term;
        if (now.Role == RaftRole.Leader && !wasLeader)
        {
            metrics.CountElection();
        }
        else if (wasLeader && now.LastIndex > before!.Value.LastIndex)
        {
            metrics.CountProposed(now.LastIndex.Value - before.Value.LastIndex.Value);
            _timedEntry ??= (now.Term, now.LastIndex, clock.Now);
        }

        if (_timedEntry is var (term, index, since) && (now.Commit >= index || now.Term != term))
        {
            _timedEntry = null;
            if (now.Term == term)
            {
                metrics.RecordCommit(clock.Now - since);
            }
        }

        if (before is { } known && now.Commit > known.Commit)
        {
            metrics.CountCommitted(now.Commit.Value - known.Commit.Value);
        }
    }
}
