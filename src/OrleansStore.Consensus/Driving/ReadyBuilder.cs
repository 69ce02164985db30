using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Driving;

/// <summary>Fills a <see cref="Ready"/> with everything that has changed since the previous one.</summary>
internal sealed class ReadyBuilder(RaftOptions options, ReplicaState self, RaftLog log, Outbox outbox)
{
    private SoftState _lastSoftState = self.SoftState;
    private HardState _lastHardState = new(self.Term, self.Vote, log.Commit);

    // With synchronous storage, the Ready that was taken and not yet advanced; null if there is none.
    private Ready? _taken;

    public HardState HardState => new(self.Term, self.Vote, log.Commit);

    public bool HasReady =>
        !outbox.IsEmpty || log.HasEntriesToPersist || log.SnapshotToPersist is not null || log.HasEntriesToApply(IsSynchronous)
        || self.SoftState != _lastSoftState || HardState != _lastHardState;

    // A synchronous driver writes a Ready before it sends or applies any of it. Entries can then be handed out for applying before they are durable.
    private bool IsSynchronous => !options.AsyncStorageWrites;

    /// <inheritdoc cref="RaftCore.TakeReady"/>
    public void Take(Ready ready)
    {
        if (_taken is not null)
        {
            throw new InvalidOperationException("The last Ready must be advanced before the next one is taken.");
        }

        var (softState, hardState) = (self.SoftState, HardState);
        ready.SoftState = softState != _lastSoftState ? softState : null;
        ready.HardState = hardState != _lastHardState ? hardState : null;
        ready.Entries = log.EntriesToPersist;
        ready.Snapshot = log.SnapshotToPersist;
        ready.MustSync = !ready.Entries.IsEmpty || self.Term != _lastHardState.Term || self.Vote != _lastHardState.Vote;
        ready.Acknowledgement = new AppendAcknowledgement(
            self.Term,
            log.HasUndurable ? log.LastEntry : default,
            ready.Snapshot?.Metadata.Index ?? LogIndex.None);
        ready.CommittedEntries = log.EntriesToApply(IsSynchronous);
        outbox.MoveTo(ready);
        if (IsSynchronous)
        {
            MergeMessagesToPeers(ready);
            _taken = ready;
        }

        (_lastSoftState, _lastHardState) = (softState, hardState);
        log.MarkHandedOut();
        if (!ready.CommittedEntries.IsEmpty)
        {
            var committed = ready.CommittedEntries.Span;
            log.MarkApplying(committed[^1].Index, EntryBytes.WithOverhead(committed), IsSynchronous);
        }
    }

    /// <summary>Records that a synchronous driver has finished a Ready, so that it may take the next one.</summary>
    public void Finish(Ready ready)
    {
        if (!IsSynchronous || !ReferenceEquals(_taken, ready))
        {
            throw new InvalidOperationException("Only the most recently taken Ready can be advanced, and only if storage writes are synchronous.");
        }

        _taken = null;
    }

    /// <summary>Moves all messages for other replicas to <see cref="Ready.Messages"/>, which a synchronous driver sends after the write.</summary>
    private void MergeMessagesToPeers(Ready ready)
    {
        var afterAppend = ready.MessageAfterAppendList;
        var kept = 0;
        for (var i = 0; i < afterAppend.Count; i++)
        {
            if (afterAppend[i].To == self.Id)
            {
                afterAppend[kept++] = afterAppend[i];
            }
            else
            {
                ready.MessageList.Add(afterAppend[i]);
            }
        }

        afterAppend.RemoveRange(kept, afterAppend.Count - kept);
    }
}
