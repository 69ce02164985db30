using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Leases;

/// <summary>Applies the <see cref="LeasePolicy"/>: decides whether a leader holds a lease, and whether a voter must protect the lease of its leader.</summary>
internal sealed class LeaseRules(
    RaftOptions options, InputClock clock, ReplicaState self, ProgressTracker tracker, ElectionTimer electionTimer, LeaderLease lease, VoterPromise promise)
{
    /// <summary>Whether this replica leads and holds a lease.</summary>
    public bool HoldsLease => options.Lease switch
    {
        LeasePolicy.Promise => LeaseEndAt(clock.Now) is not null,
        LeasePolicy.QuorumCheck => self.IsLeader,
        _ => false,
    };

    /// <summary>Whether a promise keeps this replica from voting, even for itself.</summary>
    public bool IsBoundByPromise => options.Lease == LeasePolicy.Promise && promise.IsActiveAt(clock.Now);

    /// <summary>Whether a leader is, or may still be, active. This replica must then ignore vote requests (Raft thesis, sections 4.2.3 and 6.4.1).</summary>
    public bool MayHaveActiveLeader => options.Lease == LeasePolicy.Promise
        ? IsBoundByPromise || HoldsLease
        : options.CheckQuorum && self.Leader != ReplicaId.None && !electionTimer.HasBaseTimeoutElapsed;

    /// <inheritdoc cref="RaftCore.LeaseEndAt"/>
    public MonotonicTime? LeaseEndAt(MonotonicTime now) =>
        options.Lease == LeasePolicy.Promise && self.IsLeader && self.IsAwake && lease.EndAt(now, tracker, self.Id) is { } end && now < end ? end : null;
}
