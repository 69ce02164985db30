using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.State;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Replication;

/// <summary>Sends a leader's entries to the other members (Raft section 5.3), or a snapshot if the entries have been compacted (section 7).</summary>
internal sealed class AppendSender(
    RaftOptions options, InputClock clock, RaftLog log, ProgressTracker tracker, StoredAppendSender stored, ISnapshotSource snapshots, Outbox outbox)
{
    /// <summary>Sends one append to each other member that is not paused.</summary>
    /// <param name="evenIfEmpty">Whether to send an append without entries, which carries the commit index and probes the member's log.</param>
    public void Broadcast(bool evenIfEmpty = true)
    {
        foreach (var member in tracker.Members)
        {
            if (member.Id != options.Id)
            {
                TrySend(member, evenIfEmpty);
            }
        }
    }

    /// <summary>Sends one append, with or without entries, unless the member is paused.</summary>
    public void Send(Progress member) => TrySend(member, evenIfEmpty: true);

    /// <summary>Sends appends until the member has been sent the whole log, or its window is full.</summary>
    public void FillWindow(Progress member)
    {
        while (TrySend(member, evenIfEmpty: false))
        {
            // Each append advances the member's next index or pauses the member.
        }
    }

    private bool TrySend(Progress member, bool evenIfEmpty)
    {
        if (member.IsPaused)
        {
            return false;
        }

        var previous = member.Next.Previous;
        if (previous < log.Prev.Index && previous >= log.CatchUpIndex)
        {
            stored.Request(member, evenIfEmpty);
            return false;
        }

        if (log.TermAt(previous) is not { } previousTerm || member.Next < log.FirstIndex)
        {
            return TrySendSnapshot(member);
        }

        var entries = member.State != ProgressState.Replicate || !member.IsInflightFull
            ? log.EntriesFrom(member.Next, options.MaxAppendBytes)
            : default;
        if (entries.IsEmpty && !evenIfEmpty)
        {
            return false;
        }

        outbox.Send(new RaftMessage
        {
            Type = RaftMessageType.Append,
            To = member.Id,
            Index = previous,
            LogTerm = previousTerm,
            Commit = log.Commit,
            Entries = entries,
            SentAt = clock.Now,
        });
        member.SentAppend(entries.Length, EntryBytes.OfData(entries.Span), log.Commit);
        return true;
    }

    private bool TrySendSnapshot(Progress member)
    {
        // Snapshots sent to an unresponsive member would only fill the link. A snapshot that this replica is still installing is newer than the stored one.
        if (!member.RecentActive || (log.InstallingSnapshot ?? snapshots.Latest) is not { } snapshot)
        {
            return false;
        }

        Invariant.Check(
            snapshot.Metadata.Index >= log.CatchUpIndex,
            $"the log was compacted to {log.CatchUpIndex} but the newest snapshot is at {snapshot.Metadata.LastEntry} (invariant: snapshot before truncation)");
        member.BecomeSnapshot(snapshot.Metadata.Index);
        outbox.Send(new RaftMessage { Type = RaftMessageType.InstallSnapshot, To = member.Id, Snapshot = snapshot, SentAt = clock.Now });
        return true;
    }
}
