using System.Runtime.InteropServices;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Reads;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus;

/// <summary>Hands effects to the driver and receives its acknowledgements.</summary>
public sealed partial class RaftCore
{
    private List<RaftMessage> _messages = [];
    private List<RaftMessage> _messagesAfterAppend = [];
    private List<ReadState> _readStates = [];
    private SoftState _lastSoftState;
    private HardState _lastHardState;

    // The latest term that is known to be locally durable.
    private Term _durableTerm;

    // With synchronous storage, the Ready that was taken and not yet advanced; null if there is none.
    private Ready? _taken;

    /// <summary>Whether <see cref="TakeReady"/> would return any work.</summary>
    public bool HasReady =>
        _messages.Count > 0 || _messagesAfterAppend.Count > 0 || _readStates.Count > 0
        || _log.HasEntriesToPersist || _log.SnapshotToPersist is not null
        || _log.HasEntriesToApply(!_options.AsyncStorageWrites)
        || SoftState != _lastSoftState || HardState != _lastHardState;

    /// <summary>Takes the pending effects. Each effect is returned only once.</summary>
    /// <param name="ready">Receives the effects. The driver must have finished processing its previous contents.</param>
    /// <exception cref="InvalidOperationException">Storage is synchronous and the Ready taken before was not advanced.</exception>
    public void TakeReady(Ready ready)
    {
        if (_taken is not null)
        {
            throw new InvalidOperationException("The last Ready must be advanced before the next one is taken.");
        }

        ready.SoftState = SoftState != _lastSoftState ? SoftState : null;
        ready.HardState = HardState != _lastHardState ? HardState : null;
        ready.Entries = _log.EntriesToPersist;
        ready.Snapshot = _log.SnapshotToPersist;
        ready.MustSync = !ready.Entries.IsEmpty || _term != _lastHardState.Term || _vote != _lastHardState.Vote;
        ready.Acknowledgement = new AppendAcknowledgement(
            _term,
            _log.HasUndurable ? _log.LastEntry : default,
            ready.Snapshot?.Metadata.Index ?? LogIndex.None);
        ready.CommittedEntries = _log.EntriesToApply(!_options.AsyncStorageWrites);
        ready.TakeMessages(ref _messages, ref _messagesAfterAppend, ref _readStates);
        if (!_options.AsyncStorageWrites)
        {
            MergeMessages(ready);
            _taken = ready;
        }

        _lastSoftState = SoftState;
        _lastHardState = HardState;
        _log.MarkHandedOut();
        if (!ready.CommittedEntries.IsEmpty)
        {
            var committed = ready.CommittedEntries.Span;
            _log.MarkApplying(committed[^1].Index, SizeBytes(committed), !_options.AsyncStorageWrites);
        }
    }

    /// <summary>With synchronous storage, reports that the driver has performed all effects of a Ready.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="ready">The Ready that was taken last.</param>
    /// <exception cref="InvalidOperationException">The Ready is not the one that was taken last, or storage is asynchronous.</exception>
    public void Advance(MonotonicTime now, Ready ready)
    {
        if (_options.AsyncStorageWrites || !ReferenceEquals(_taken, ready))
        {
            throw new InvalidOperationException("Only the most recently taken Ready can be advanced, and only if storage writes are synchronous.");
        }

        _taken = null;
        AcknowledgeAppend(now, ready);
        if (!ready.CommittedEntries.IsEmpty)
        {
            AcknowledgeApply(now, ready.CommittedEntries);
        }
    }

    /// <summary>Reports that the writes of a Ready and of all earlier ones are durable. Delivers the messages that the replica addressed to itself.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="ready">The Ready. Its <see cref="Ready.MessagesAfterAppend"/> to other replicas may now be sent.</param>
    public void AcknowledgeAppend(MonotonicTime now, Ready ready)
    {
        Observe(now);
        foreach (ref readonly var message in CollectionsMarshal.AsSpan(ready.MessageAfterAppendList))
        {
            if (message.To == Id)
            {
                StepChecked(message);
            }
        }

        AcknowledgeAppend(now, ready.Acknowledgement);
    }

    /// <summary>Reports that writes are durable, without delivering any messages.</summary>
    internal void AcknowledgeAppend(MonotonicTime now, AppendAcknowledgement acknowledgement)
    {
        Observe(now);
        Invariant.Check(acknowledgement.Term <= _term, $"a write of term {acknowledgement.Term} is acknowledged in term {_term}");
        _durableTerm = acknowledgement.Term > _durableTerm ? acknowledgement.Term : _durableTerm;

        // Guard against an ABA race. Entries written in an earlier term may since have been overwritten and appended again with the same index and term, and
        // the write of the latest copy may still be in progress.
        if (acknowledgement.Term == _term && acknowledgement.LastEntry.Index != LogIndex.None)
        {
            _log.MarkDurable(acknowledgement.LastEntry);
        }

        // A snapshot holds only committed state, so its acknowledgement is valid even if the term has changed.
        if (acknowledgement.SnapshotIndex != LogIndex.None && _log.MarkSnapshotDurable(acknowledgement.SnapshotIndex))
        {
            MarkApplied(acknowledgement.SnapshotIndex, 0);
        }
    }

    /// <summary>Reports that the state machine has applied entries.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="entries">The <see cref="Ready.CommittedEntries"/> of a Ready, after those of all earlier ones.</param>
    public void AcknowledgeApply(MonotonicTime now, ReadOnlyMemory<Entry> entries)
    {
        Observe(now);
        var span = entries.Span;
        MarkApplied(span[^1].Index, SizeBytes(span));
        _uncommittedBytes = Math.Max(0, _uncommittedBytes - DataBytes(span));
    }

    private void MarkApplied(LogIndex index, long bytes)
    {
        // A snapshot may have overtaken the entries that were being applied.
        _log.MarkApplied(index > _log.Applied ? index : _log.Applied, bytes);
        LeaveJointIfDue();
    }

    private void MergeMessages(Ready ready)
    {
        var afterAppend = ready.MessageAfterAppendList;
        var kept = 0;
        for (var i = 0; i < afterAppend.Count; i++)
        {
            if (afterAppend[i].To == Id)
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

    private static long SizeBytes(ReadOnlySpan<Entry> entries)
    {
        var bytes = 0L;
        foreach (ref readonly var entry in entries)
        {
            bytes += entry.SizeBytes;
        }

        return bytes;
    }
}
