using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Reads;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Leases;

/// <summary>A follower's read lease. While it runs, every committed entry is in this replica's log or covered by the leader's grant.</summary>
/// <remarks>
/// The leader commits nothing that a holder lacks. No other leader is elected, because the granters do not vote, and they are a majority together with the
/// holder, whose own vote would end the term and the lease.
/// </remarks>
internal sealed class ReadLease(
    RaftOptions options, InputClock clock, InstanceNonce nonce, ReplicaState self, RaftLog log, ProgressTracker tracker, Outbox outbox)
{
    // The end of each voter's grant in this term, on the local clock.
    private Dictionary<ReplicaId, MonotonicTime>? _grants;
    private LogIndex _required;
    private MonotonicTime? _renewAt;

    /// <summary>Whether the replica asks for a lease while it is an awake follower.</summary>
    public bool IsWanted { get; set; }

    /// <summary>The ticks until the next request.</summary>
    public int TicksUntilRenewal => !IsWanted ? int.MaxValue : (int)Math.Ceiling((_renewAt - clock.Now ?? TimeSpan.Zero) / options.TickInterval);

    /// <summary>Returns the bounds of a read that has arrived by the given time; null if no lease runs then.</summary>
    public ReadBounds? BoundsAt(MonotonicTime now)
    {
        // The leader grants only to members that have its last change of the members. Once that is applied, both count the same voters.
        if (!self.HasLeaderToFollow || !HasGrant(self.Leader, now) || log.LastConfigChange > log.Applied || log.InstallingSnapshot is not null)
        {
            return null;
        }

        var count = 0;
        foreach (var voter in tracker.Config.Voters)
        {
            count += voter == self.Id || HasGrant(voter, now) ? 1 : 0;
        }

        return count > tracker.Config.Voters.Length / 2 ? new ReadBounds(_required, log.LastIndex) : null;
    }

    /// <summary>Asks for grants once in each heartbeat interval.</summary>
    public void RenewIfDue()
    {
        if (!IsWanted || !self.HasLeaderToFollow || clock.Now < _renewAt)
        {
            return;
        }

        _renewAt = clock.Now + (options.TickInterval * (options.HeartbeatTicks - 0.5));
        var needsOthers = !tracker.AreMajority(self.Id, self.Leader);
        foreach (var voter in tracker.Config.Voters)
        {
            if (voter == self.Leader || (needsOthers && voter != self.Id))
            {
                outbox.Send(new RaftMessage { Type = RaftMessageType.ReadLeaseRequest, To = voter, Context = nonce.Value, SentAt = clock.Now });
            }
        }
    }

    public void HandleGrant(in RaftMessage grant)
    {
        // The lease counts from the request, because the granter's promise began at an unknown time after it.
        var end = grant.SentAt + options.TrustedLeaseDuration;
        if (grant.Context == nonce.Value && !HasGrant(grant.From, end))
        {
            (_grants ??= [])[grant.From] = end;
            _required = grant.Index > _required ? grant.Index : _required;
        }
    }

    public void Reset() => (_grants, _required, _renewAt) = (null, LogIndex.None, null);

    private bool HasGrant(ReplicaId voter, MonotonicTime at) => _grants is not null && _grants.TryGetValue(voter, out var end) && at < end;
}
