using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Members;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Requests;

/// <summary>Passes the requests that need a leader to their handlers. Other replicas redirect them, or keep them until a leader is known.</summary>
internal sealed class RequestDispatcher(
    RaftCore core, ReplicaClock clock, ReplicaConditions conditions, Backlog backlog, ElectionWaiters election, ReadQueue readQueue, BlockedRequests blocked,
    WriteHandler writes, VoteHandler votes, ReadHandler reads, NearbyHandler nearby, Leadership leadership, SplitGate splits, ReplyMemory memory,
    OverdueRecords overdue, Responder responder)
{
    public void Submit(ulong token, BucketRequest request)
    {
        if (clock.Now >= request.Deadline)
        {
            responder.Refuse(token, request, Refusal.Unavailable);
        }
        else if (backlog.IsFull)
        {
            responder.Refuse(token, request, Refusal.Throttled);
        }
        else if (nearby.Handles(request))
        {
            nearby.Accept(token, request);
        }
        else if (core.Role == RaftRole.Leader)
        {
            Accept(token, request);
        }
        else if (core.Config.IsLearner(core.Id)
            || (core.Leader != ReplicaId.None && core.Role == RaftRole.Follower && core.Hibernation == HibernationPhase.Awake))
        {
            // A learner starts no election, so it has none to wait for.
            responder.Refuse(token, request, Refusal.NotLeader);
        }
        else
        {
            // A request wakes the replica. If no leader appears within an election timeout, it campaigns.
            election.Add(token, request);
            core.Wake(clock.Now);
            leadership.CampaignIfFirst();
        }
    }

    /// <summary>Passes on a read that any replica may serve.</summary>
    public void SubmitLocal(ulong token, BucketRequest request)
    {
        if (splits.Fits(request))
        {
            reads.AcceptLocal(token, request);
        }
        else
        {
            responder.Refuse(token, request, Refusal.NotLeader);
        }
    }

    /// <summary>Continues a request whose command is the last one applied.</summary>
    public void OnApplied(ulong token, BucketRequest request, in ApplyResult result)
    {
        if (request is ReadRequest)
        {
            // This is a keep-alive that had to cancel an expiry in the log first.
            reads.AcceptLinearizable(token, request);
        }
        else if (result.IsBlocked)
        {
            // A prepared transaction earlier in the log has locked a key that the command needs. The command had no effect and was not remembered.
            blocked.Add(token, request);
        }
        else if (result.Vote is { } vote)
        {
            votes.Reply(token, request, vote);
        }
        else
        {
            writes.OnApplied(token, request, result);
        }
    }

    /// <summary>Continues the requests whose leader has become known, and those whose locked keys may have been released.</summary>
    public void ResumeWaiting()
    {
        // The core reports no leader change when this replica wakes and hears from the same leader again, so check here.
        if (election.Count > 0 && core.Leader != ReplicaId.None && core.Hibernation == HibernationPhase.Awake && !conditions.Unreachable.Contains(core.Leader))
        {
            OnLeaderChanged();
        }

        foreach (var (token, request) in splits.IsRetryDue ? splits.Held.TakeAll() : [])
        {
            Submit(token, request);
        }

        if (blocked.IsRetryDue)
        {
            foreach (var (token, request) in blocked.TakeForRetry())
            {
                Accept(token, request);
            }
        }
    }

    /// <summary>Redirects the waiting requests to the leader, or accepts them if this replica leads.</summary>
    public void OnLeaderChanged()
    {
        if (core.Role != RaftRole.Leader)
        {
            readQueue.RefuseUnconfirmed();
            blocked.RefuseAll();
        }

        if (election.Count == 0 || core.Leader == ReplicaId.None)
        {
            return;
        }

        foreach (var (token, request) in election.TakeAll())
        {
            if (core.Role == RaftRole.Leader)
            {
                Accept(token, request);
            }
            else
            {
                responder.Refuse(token, request, Refusal.NotLeader);
            }
        }
    }

    private void Accept(ulong token, BucketRequest request)
    {
        if (memory.Refuses(request))
        {
            responder.Refuse(token, request, Refusal.Throttled);
            return;
        }

        if (!splits.TryAdmit(token, request))
        {
            return;
        }

        switch (request)
        {
            case WriteRequest early when overdue.TryDelayWrite(token, request, early.Transaction):
            case PartRequest { Command: PrepareCommand prepare } when overdue.TryDelayWrite(token, request, prepare.Part.Transaction):
                break;
            case WriteRequest write:
                writes.Accept(token, write);
                break;
            case OutcomeRequest outcome:
                writes.Accept(token, outcome);
                break;
            case PartRequest part:
                votes.Accept(token, part);
                break;
            default:
                reads.AcceptLinearizable(token, request);
                break;
        }
    }
}
