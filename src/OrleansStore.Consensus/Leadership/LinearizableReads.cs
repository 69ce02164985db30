using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Reads;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Leadership;

/// <summary>Linearizable reads without a log entry: ReadIndex (Raft thesis, section 6.4) and leases (6.4.1).</summary>
internal sealed class LinearizableReads(
    RaftOptions options,
    InputClock clock,
    ReplicaState self,
    RaftLog log,
    ProgressTracker tracker,
    ReadIndexQueue unconfirmed,
    LeaseRules leases,
    ReadLease readLease,
    CommitOfferer offers,
    HeartbeatSender heartbeats,
    Outbox outbox)
{
    // Requests that arrived before this leader committed an entry of its own term.
    private readonly List<RaftMessage> _postponed = [];

    // Raft thesis, section 6.4, step 1: a leader does not know the latest commit index until it has committed an entry of its own term.
    public bool HasCommittedInTerm => log.TermAt(log.Commit) == self.Term;

    /// <summary>Whether the state machine may answer a read at once (invariant "lease safety").</summary>
    public bool CanReadLocally => leases.HoldsLease && HasCommittedInTerm && log.Applied == offers.PossibleCommit;

    /// <summary>The bounds of a read under the lease of a leader or of a follower; null if this replica has no lease.</summary>
    public ReadBounds? Bounds => leases.HoldsLease && HasCommittedInTerm ? new ReadBounds(log.Commit, offers.PossibleCommit) : readLease.BoundsAt(clock.Now);

    public bool HasPendingRequests => unconfirmed.Count > 0 || _postponed.Count > 0;

    /// <summary>Requests a read index for a caller on this replica.</summary>
    /// <returns>False if no leader is known.</returns>
    public bool TryRequest(ulong requestId, bool confirmsTerm = false)
    {
        if (!self.IsLeader && !self.HasLeaderToFollow)
        {
            return false;
        }

        HandleRequest(new RaftMessage { Type = RaftMessageType.ReadIndex, Context = requestId, LogTerm = confirmsTerm ? self.Term : Term.None });
        return true;
    }

    public void HandleRequest(in RaftMessage request)
    {
        if (self.HasLeaderToFollow)
        {
            outbox.Send(request with { To = self.Leader });
        }
        else if (self.IsLeader && HasCommittedInTerm)
        {
            Serve(request);
        }
        else if (self.IsLeader)
        {
            _postponed.Add(request);
        }
    }

    public void HandleResponse(in RaftMessage response)
    {
        if (self.IsFollower)
        {
            outbox.CompleteRead(response.Context, response.Index);
        }
    }

    /// <summary>Serves the requests that waited for the first commit of this term. Called when the commit index advances.</summary>
    public void ServePostponed()
    {
        if (_postponed.Count == 0 || !HasCommittedInTerm)
        {
            return;
        }

        foreach (var request in _postponed)
        {
            Serve(request);
        }

        _postponed.Clear();
    }

    /// <summary>Records that a member has confirmed this leader's term for a read round, and answers the requests that a majority has now confirmed.</summary>
    public void Confirm(Progress member, ulong round)
    {
        if (round <= member.ConfirmedReadRound)
        {
            return;
        }

        member.ConfirmedReadRound = round;
        AnswerConfirmed();
    }

    /// <summary>Answers the requests that a majority of the current configuration has confirmed.</summary>
    public void AnswerConfirmed()
    {
        var confirmed = tracker.ConfirmedReadRound();
        while (unconfirmed.TryTake(confirmed, out var request, out var index))
        {
            Answer(request, index);
        }
    }

    /// <summary>Discards all requests. Their callers must retry.</summary>
    public void Reset()
    {
        unconfirmed.Clear();
        _postponed.Clear();
    }

    private void Serve(in RaftMessage request)
    {
        if (leases.HoldsLease || IsConfirmedByAsker(request))
        {
            Answer(request, offers.PossibleCommit);
            return;
        }

        unconfirmed.Add(request, offers.PossibleCommit);
        if (tracker.Find(self.Id) is { } own)
        {
            // In a group with a single voter, this confirmation completes the request.
            Confirm(own, unconfirmed.CurrentRound);
        }

        if (unconfirmed.Count > 0)
        {
            heartbeats.Broadcast();
        }
    }

    // Both replicas were still in this term after the read began. If they are a majority, no later leader had been elected by then.
    private bool IsConfirmedByAsker(in RaftMessage request) =>
        request.LogTerm == self.Term && tracker.Find(request.From) is { } asker && offers.IsMajorityWith(asker);

    private void Answer(in RaftMessage request, LogIndex index)
    {
        if (request.From == ReplicaId.None || request.From == self.Id)
        {
            outbox.CompleteRead(request.Context, index);
            return;
        }

        outbox.Send(new RaftMessage { Type = RaftMessageType.ReadIndexResponse, To = request.From, Index = index, Context = request.Context });
        if (options.DelayCommitNotices && tracker.Find(request.From) is { } member && member.CanAdvanceCommitTo(index))
        {
            // The follower cannot serve the read until it has applied this index, so send it the commit index now.
            heartbeats.Send(member);
        }

        // A heartbeat covers only committed entries that the follower has acknowledged. Only a release that confirms its term knows offers.
        if (request.LogTerm != Term.None && tracker.Find(request.From) is { } asker && (index > asker.Match || index > log.Commit))
        {
            offers.Offer(asker, index);
        }
    }
}
