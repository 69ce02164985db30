using System.Runtime.InteropServices;
using OrleansStore.Consensus.Leadership;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Driving;

/// <summary>Handles the driver's reports that the writes of a <see cref="Ready"/> are durable, and that its entries are applied.</summary>
internal sealed class AcknowledgementHandler(
    ReplicaState self, RaftLog log, OfferedCommit offered, Proposer proposer, MessageDispatcher messages, Outbox outbox)
{
    /// <summary>Delivers the replica's own vote and append acknowledgements, which count only now that they are durable.</summary>
    public void DeliverOwnMessages(Ready ready)
    {
        foreach (ref readonly var message in CollectionsMarshal.AsSpan(ready.MessageAfterAppendList))
        {
            if (message.To == self.Id)
            {
                messages.Step(message);
            }
        }
    }

    public void HandleDurable(AppendAcknowledgement acknowledgement)
    {
        Invariant.Check(acknowledgement.Term <= self.Term, $"a write of term {acknowledgement.Term} is acknowledged in term {self.Term}");
        outbox.MarkTermDurable(acknowledgement.Term);

        // Guard against an ABA race. Entries written in an earlier term may since have been overwritten and appended again with the same index and term, and
        // the write of the latest copy may still be in progress.
        if (acknowledgement.Term == self.Term && acknowledgement.LastEntry.Index != LogIndex.None)
        {
            log.MarkDurable(acknowledgement.LastEntry);
            offered.CommitDurable();
        }

        // A snapshot holds only committed state, so its acknowledgement is valid even if the term has changed.
        if (acknowledgement.SnapshotIndex != LogIndex.None && log.MarkSnapshotDurable(acknowledgement.SnapshotIndex))
        {
            MarkApplied(acknowledgement.SnapshotIndex, 0);
        }
    }

    public void HandleApplied(ReadOnlySpan<Entry> entries)
    {
        MarkApplied(entries[^1].Index, EntryBytes.WithOverhead(entries));
        proposer.ReleaseApplied(entries);
    }

    private void MarkApplied(LogIndex index, long bytes)
    {
        // A snapshot may have overtaken the entries that were being applied.
        log.MarkApplied(index > log.Applied ? index : log.Applied, bytes);
        proposer.LeaveJointIfDue();
    }
}
