using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Buckets.Replicas.Repair;

/// <summary>Asks for a snapshot while this replica is log-only because its tables are damaged.</summary>
/// <remarks>The requests go to all members. That wakes a sleeping group, and tells any future leader not to hand over to this replica.</remarks>
internal sealed class RepairRequester(
    RaftCore core, AppliedState applied, ReplicaClock clock, ReplicaConditions conditions, SnapshotKeeper snapshots, ReplicaEffects effects)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private MonotonicTime _nextRequestAt;

    /// <summary>The lowest index of a snapshot that repairs this replica; null if it needs none.</summary>
    public LogIndex? WantedIndex { get; private set; }

    /// <summary>Starts the requests. Storage replaces the damaged snapshot only with a later one.</summary>
    public void Begin() => WantedIndex = snapshots.Latest!.Metadata.Index.Next;

    /// <summary>Asks for a later snapshot than one that an earlier activation has just saved on top of the damaged tables.</summary>
    public void OnLateSave(LogIndex index) => WantedIndex = index >= WantedIndex ? index.Next : WantedIndex;

    public void OnSnapshotStored(LogIndex index) => WantedIndex = index >= WantedIndex ? null : WantedIndex;

    public void SendIfDue()
    {
        if (WantedIndex is not { } wanted)
        {
            return;
        }

        if (applied.IsWitness || applied.VacatedAt is not null)
        {
            // It needs no records now. If it needs them again, the log lists it as unfilled.
            WantedIndex = null;
        }
        else if (core.Config.IsMember(core.Id))
        {
            core.Wake(clock.Now);
            if (clock.Now >= _nextRequestAt && core.Term != Term.None)
            {
                _nextRequestAt = clock.Now + Interval;
                Send(wanted);
            }
        }
    }

    private void Send(LogIndex wanted)
    {
        foreach (var member in core.Config.Members.Where(member => member != core.Id && !conditions.Unreachable.Contains(member)))
        {
            effects.Messages.Add(new RaftMessage { Type = RaftMessageType.SnapshotRequest, From = core.Id, To = member, Term = core.Term, Index = wanted });
        }
    }
}
