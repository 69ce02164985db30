using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.State;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Replication;

/// <summary>Sends entries that only storage still holds. The driver reads them, one append at a time for each member.</summary>
/// <remarks>Only committed entries are read. They never change, so a result is valid however late it arrives, and in any term.</remarks>
internal sealed class StoredAppendSender(InputClock clock, ReplicaState self, RaftLog log, ProgressTracker tracker, Outbox outbox)
{
    // A database examines the whole range before it applies the limit in bytes.
    private const ulong MaxReadEntries = 2048;

    private readonly Queue<StoredRead> _requested = new();

    // Invariant: a member is listed from the request of a read until its completion, also across terms.
    private readonly List<ReplicaId> _reading = [];

    /// <summary>The bytes in flight to a member at which no further entries are read for it.</summary>
    public long WindowBytes { get; set; } = long.MaxValue;

    public bool HasRequests => _requested.Count > 0;

    /// <summary>Takes a read, which the driver must complete with <see cref="RaftCore.CompleteStoredRead"/>.</summary>
    public bool TryTake(out StoredRead read) => _requested.TryDequeue(out read);

    public void Request(Progress member, bool evenIfEmpty)
    {
        var isFull = IsWindowFull(member);
        if (_reading.Contains(member.Id) || (isFull && !evenIfEmpty) || member is { State: ProgressState.Probe, RecentActive: false })
        {
            return;
        }

        // With a full window, an empty append finds out whether the others were lost.
        var previous = member.Next.Previous;
        var last = isFull ? previous : new LogIndex(Math.Min(previous.Value + MaxReadEntries, Math.Min(log.Commit.Value, log.Durable.Value)));
        _reading.Add(member.Id);
        _requested.Enqueue(new StoredRead(member.Id, previous, log.StoredPrev is { } start && start.Index == previous ? start.Term : null, last));
    }

    /// <summary>Sends the result of a read, if its member still waits for it.</summary>
    /// <returns>The member, which may need more; null if this replica no longer replicates to it.</returns>
    public Progress? Complete(in StoredRead read, Term? previousTerm, ReadOnlyMemory<Entry> entries)
    {
        _reading.Remove(read.Member);
        var wasCompactedMeanwhile = (read.PreviousTerm is null ? read.Previous : read.Previous.Next) <= log.StoredPrev?.Index;
        if (previousTerm is null && !wasCompactedMeanwhile)
        {
            log.MarkStoredUnreadable();
        }

        var member = self.IsLeader ? tracker.Find(read.Member) : null;
        if (previousTerm is { } term && member is { IsPaused: false } && member.Next.Previous == read.Previous)
        {
            Send(member, new EntryId(term, read.Previous), member.IsInflightFull ? default : entries);
        }

        return member;
    }

    private bool IsWindowFull(Progress member) => member.IsInflightFull || member.InflightBytes >= WindowBytes;

    private void Send(Progress member, EntryId previous, ReadOnlyMemory<Entry> entries)
    {
        Invariant.Check(entries.IsEmpty || entries.Span[0].Index == member.Next, $"the entries that were read do not follow {previous}");
        outbox.Send(new RaftMessage
        {
            Type = RaftMessageType.Append,
            To = member.Id,
            Index = previous.Index,
            LogTerm = previous.Term,
            Commit = log.Commit,
            Entries = entries,
            SentAt = clock.Now,
        });
        member.SentAppend(entries.Length, EntryBytes.OfData(entries.Span), log.Commit);
        member.FlowPaused |= IsWindowFull(member);
    }
}
