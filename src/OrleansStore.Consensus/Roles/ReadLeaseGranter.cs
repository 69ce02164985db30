using OrleansStore.Consensus.Leadership;
using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Roles;

/// <summary>Answers the requests for a <see cref="ReadLease"/>, as the leader or as a follower. A request that is not granted gets no response.</summary>
/// <remarks>
/// A grant is a promise not to vote, which survives sleep and restarts, because another leader would not know the holders. The leader grants only after a
/// commit in its term, and names an index to apply first, because earlier entries were committed without the holder. A lagging holder gets no grant, and a
/// follower grants only while it hears its leader, or writes and elections would wait for ever. After a failed transfer, the leader grants nothing for the rest
/// of its term, because its request to campaign may still arrive.
/// </remarks>
internal sealed class ReadLeaseGranter(
    InputClock clock,
    ReplicaState self,
    RaftLog log,
    ProgressTracker tracker,
    LeaseRules leases,
    VoterPromise promise,
    ReadLeaseHolders holders,
    PendingConfigChange pendingConfig,
    LeadershipTransfer transfer,
    CommitOfferer offers,
    LinearizableReads reads,
    Outbox outbox)
{
    // A leader's own lease shows that it has a majority, is awake, and has sent no TimeoutNow in this term, which would override the promises.
    private bool MayGrantAsLeader => leases.HoldsLease && reads.HasCommittedInTerm && !transfer.IsInProgress && !pendingConfig.IsChangingMembers;

    public void HandleRequest(in RaftMessage request)
    {
        // A follower grants only while it hears its leader. Otherwise the holders could keep it from voting for ever.
        if (self.IsLeader ? TryAddHolder(request.From) : self.HasLeaderToFollow && promise.IsRenewedByLeaderAt(clock.Now))
        {
            promise.ExtendForReader(clock.Now);
            outbox.Send(new RaftMessage
            {
                Type = RaftMessageType.ReadLeaseGrant,
                To = request.From,
                Index = self.IsLeader ? offers.PossibleCommit : LogIndex.None,
                Context = request.Context,
                SentAt = request.SentAt,
            });
        }
    }

    private bool TryAddHolder(ReplicaId id) => MayGrantAsLeader
        && tracker.Find(id) is { State: ProgressState.Replicate, HasForgotten: false } member && member.Match >= pendingConfig.Index
        && holders.TryGrant(member, log.LastIndex);
}
