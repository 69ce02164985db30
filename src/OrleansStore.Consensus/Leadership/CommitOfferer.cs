using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Leadership;

/// <summary>Lets a follower that is a majority together with the leader commit entries without waiting for the leader's notice.</summary>
internal sealed class CommitOfferer(
    ReplicaState self, RaftLog log, ProgressTracker tracker, PendingConfigChange pendingConfig, ReadLeaseHolders holders, Outbox outbox)
{
    private LogIndex _offered;

    /// <summary>The last entry that any replica may have committed. A read index must not be lower.</summary>
    public LogIndex PossibleCommit => _offered > log.Commit ? _offered : log.Commit;

    /// <summary>Has an entry that was just proposed offered to the member in a silo, as soon as it is durable here.</summary>
    public void OfferWhenDurable(DatacenterId silo, LogIndex index)
    {
        foreach (var member in tracker.Members)
        {
            if (member.Id.Datacenter == silo.Value && member.Id != self.Id)
            {
                member.WantedOffer = index;
            }
        }
    }

    /// <summary>Offers the whole log to all other members, each entry as soon as it is durable here. Only a leader may call it.</summary>
    public void OfferAll(LogIndex last)
    {
        if (tracker.Find(self.Id) is not { Match.Value: > 0 } own)
        {
            return;
        }

        foreach (var member in tracker.Members)
        {
            member.WantedOffer = member.Id == self.Id ? LogIndex.None : last;
        }

        OnDurable(own.Match);
    }

    /// <summary>Sends the wanted offers, as far as the leader's own log has become durable.</summary>
    public void OnDurable(LogIndex durable)
    {
        foreach (var member in tracker.Members)
        {
            if (member.WantedOffer is { Value: > 0 } wanted)
            {
                member.WantedOffer = wanted > durable ? wanted : LogIndex.None;
                Offer(member, wanted < durable ? wanted : durable);
            }
        }
    }

    /// <summary>Offers an entry that is durable here, unless the member's copy would not commit it. A committed entry can be offered to any member.</summary>
    public void Offer(Progress member, LogIndex index)
    {
        if (index <= log.Commit || (IsMajorityWith(member) && !holders.Any))
        {
            _offered = index > _offered ? index : _offered;
            outbox.Send(new RaftMessage { Type = RaftMessageType.CommitOffer, To = member.Id, Index = index });
        }
    }

    /// <summary>Whether the leader and a member are a majority of a configuration that is not changing.</summary>
    public bool IsMajorityWith(Progress member) => !pendingConfig.IsChangingMembers && tracker.AreMajority(self.Id, member.Id);

    public void Reset() => _offered = LogIndex.None;
}
