using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Members;

/// <summary>Decides when this replica campaigns without waiting for an election timeout, and when it gives up its leadership.</summary>
/// <remarks>
/// A leader without links to a majority steps down unless its followers answer within a heartbeat interval, because its own heartbeats may still prevent an
/// election.
/// </remarks>
internal sealed class Leadership(
    RaftCore core, AppliedState applied, ReplicaClock clock, ReplicaConditions conditions, WriteQueue writes, TimeSpan stallTimeout)
{
    private MonotonicTime _lastHandOverAt;
    private bool _wasCutOff;

    // Since when this leader has had neither records nor a successor.
    private (Term Term, MonotonicTime Since) _stuck;

    /// <summary>
    /// Campaigns if this replica is first in the campaign order, unless a campaign is running. A new campaign would discard the votes in flight, so requests
    /// that arrive faster than votes would keep the group without a leader.
    /// </summary>
    public void CampaignIfFirst()
    {
        if (conditions.CampaignsFirst && core.Role == RaftRole.Follower)
        {
            core.Campaign(clock.Now);
        }
    }

    /// <summary>Starts to replace the leader if the link to it broke.</summary>
    public void OnLinkLost(ReplicaId peer)
    {
        if (core.Leader != peer || core.Role != RaftRole.Follower || core.Hibernation != HibernationPhase.Awake)
        {
            return;
        }

        if (conditions.CampaignsFirst)
        {
            core.Campaign(clock.Now);
        }
        else
        {
            core.SuspectLeader(clock.Now);
        }
    }

    /// <summary>Acts on links that have failed in one direction, over which the heartbeats of the leader still arrive.</summary>
    public void CheckLinks()
    {
        var isCutOff = conditions.Unreachable.Count > 1 && core is { Role: RaftRole.Leader, Hibernation: HibernationPhase.Awake }
            && conditions.Unreachable.Count(core.Config.IsVoter) > core.Config.Voters.Length / 2;
        if (isCutOff && !_wasCutOff)
        {
            core.SuspectFollowers();
        }
        else if (conditions.Unreachable.Count > 0 && conditions.CampaignsFirst && conditions.Unreachable.Contains(core.Leader))
        {
            OnLinkLost(core.Leader);
        }

        _wasCutOff = isCutOff;
    }

    /// <summary>Whether no entry can commit without a voter that is short of disk space or memory.</summary>
    public bool NeedsSparedVoter => 2 * core.Spared.Except(conditions.SparedWithRoom).Count(core.Config.IsVoter) >= core.Config.Voters.Length;

    /// <summary>Returns whether a replica that accepts writes is about to take over from this leader, which lacks the capacity for them.</summary>
    public bool ExpectsSuccessor()
    {
        if (!core.IsSpared)
        {
            return false;
        }

        // A sleeping leader does not transfer leadership.
        core.Wake(clock.Now);
        return core.TransferTarget != ReplicaId.None || core.FindRelief() != ReplicaId.None;
    }

    /// <summary>
    /// Transfers leadership if this replica must not lead, has low election priority, or its storage has stalled. A leader applies and answers only entries
    /// that are durable locally, whatever the followers hold. Its heartbeats would otherwise block all clients for as long as the disk stalls.
    /// </summary>
    public void HandOverIfUnfit()
    {
        // A sleeping leader serves no requests, and the driver deactivates it before a transfer could finish.
        if (core.Role != RaftRole.Leader || core.Hibernation == HibernationPhase.Asleep || core.TransferTarget != ReplicaId.None
            || (!applied.State.IsHollow && clock.Now - _lastHandOverAt < stallTimeout))
        {
            return;
        }

        var successor = core.IsSpared ? core.FindRelief() : ReplicaId.None;
        if (successor == ReplicaId.None && (writes.IsStalledFor(stallTimeout) || !core.MayLead || core.Stateless.Contains(core.Id)))
        {
            successor = core.FindSuccessor();
        }

        if (successor == ReplicaId.None && applied.State.IsHollow)
        {
            successor = FindLongerLog();
        }

        if (successor != ReplicaId.None)
        {
            _lastHandOverAt = clock.Now;
            core.TransferLeadership(clock.Now, successor);
        }
    }

    /// <summary>Returns a voter that is up to date, if one with records needs entries from before this leader's log. A witness keeps them.</summary>
    private ReplicaId FindLongerLog()
    {
        // A new leader does not know the positions of the others yet.
        _stuck = _stuck.Term == core.Term ? _stuck : (core.Term, clock.Now);
        var others = core.Config.Voters.Where(voter => voter != core.Id && !conditions.Unreachable.Contains(voter));
        return clock.Now - _stuck.Since >= stallTimeout && others.Except(core.Stateless).Any(voter => core.MatchIndexOf(voter) < core.CatchUpIndex)
            ? others.FirstOrDefault(voter => core.MatchIndexOf(voter) == core.LastEntry.Index)
            : ReplicaId.None;
    }
}
