using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.Replicas;

/// <content>Takes and installs snapshots, and truncates the log that they cover (Raft section 7; invariant "snapshot before truncation").</content>
public sealed partial class BucketReplica
{
    // A sleeping replica keeps a log of at most its state size divided by this number. The request that wakes it waits for that log to be applied, and a
    // snapshot loads faster.
    private const int SleepingLogDivisor = 4;

    // The log retained for members that are catching up, as a multiple of the minimum snapshot interval and of the state size. For a larger lag, a snapshot is
    // cheaper.
    private const int LaggingLogIntervals = 4;
    private const int LaggingLogStates = 2;

    // When disk space is short, the minimum snapshot interval is divided by this number.
    private const int ShortIntervalDivisor = 16;

    // The estimated size of a snapshot without its records and history.
    private const long SnapshotOverheadBytes = 64 * 1024;

    // The delay before retrying a snapshot that failed, for example for lack of space.
    private static readonly TimeSpan SnapshotRetryDelay = TimeSpan.FromSeconds(5);

    // States of snapshots that the core was given and has not installed, by handle.
    private readonly Dictionary<ulong, BucketState> _received = [];
    private long _logBytesSinceSnapshot;
    private bool _isTakingSnapshot;

    // The records in the newest snapshot, and in the one that is being taken.
    private long _snapshotRecordBytes;
    private (long RecordBytes, long LogBytes) _ordered;
    private MonotonicTime _nextSnapshotAt;

    /// <summary>Notes that an ordered snapshot is durable, file and name.</summary>
    /// <param name="time">The time.</param>
    /// <param name="snapshot">The completed snapshot, with the driver's handle.</param>
    public void CompleteSnapshot(ReplicaTime time, RaftSnapshot snapshot)
    {
        Observe(time);
        _isTakingSnapshot = _isSnapshotWanted = false;
        Invariant.Check(snapshot.Metadata.Index <= _applied, $"a snapshot at {snapshot.Metadata.Index} was not taken here: applied {_applied}");
        if (snapshot.Metadata.Index <= (Latest?.Metadata.Index ?? LogIndex.None))
        {
            // A snapshot of the leader has overtaken it.
            return;
        }

        Latest = snapshot;
        _snapshotRecordBytes = _ordered.RecordBytes;
        CompactUnder(snapshot);
    }

    /// <summary>Notes that an ordered snapshot could not be taken. Another one is ordered later.</summary>
    /// <param name="time">The time.</param>
    public void AbandonSnapshot(ReplicaTime time)
    {
        Observe(time);
        _isTakingSnapshot = _isSnapshotWanted = false;
        _logBytesSinceSnapshot += _ordered.LogBytes;
        _nextSnapshotAt = time.Now + SnapshotRetryDelay;
    }

    /// <summary>Passes in a snapshot from the leader. Its bytes must already be durable on this replica.</summary>
    /// <param name="time">The time.</param>
    /// <param name="message">The leader's message, with a handle of this replica's driver.</param>
    /// <param name="state">The decoded state; the replica owns it.</param>
    public void ReceiveSnapshot(ReplicaTime time, in RaftMessage message, BucketState state)
    {
        Invariant.Check(message is { Type: RaftMessageType.InstallSnapshot, Snapshot: not null }, "a snapshot message has a snapshot");
        Observe(time);
        var snapshot = message.Snapshot;
        _received[snapshot.Handle] = state;
        _core.Step(time.Now, message);
        Flush();

        // The core may have no use for it: it may be older than what is committed here.
        if (!_writesInFlight.Any(write => write.Ready?.Snapshot == snapshot))
        {
            _received.Remove(snapshot.Handle);
        }
    }

    /// <summary>
    /// Declines a snapshot that is not newer than the local commit index, and reports that index to the leader. Does nothing if the snapshot is newer.
    /// </summary>
    /// <param name="time">The time.</param>
    /// <param name="message">The leader's message.</param>
    public void DeclineSnapshot(ReplicaTime time, in RaftMessage message)
    {
        Invariant.Check(message is { Type: RaftMessageType.InstallSnapshot, Snapshot: not null }, "a snapshot message has a snapshot");
        Observe(time);
        if (message.Snapshot.Metadata.Index <= _core.CommitIndex)
        {
            _core.Step(time.Now, message);
        }
    }

    /// <summary>Tells the leader how sending a snapshot ended.</summary>
    public void ReportSnapshot(ReplicaTime time, ReplicaId peer, bool isDelivered)
    {
        Observe(time);
        _core.ReportSnapshot(time.Now, peer, isDelivered);
        ObserveTransferEnd(peer);
    }

    /// <summary>Orders a snapshot at the next flush, however short the log is, unless the newest one covers an applied index.</summary>
    internal void RequestSnapshot(LogIndex index) =>
        _isSnapshotWanted |= MayTakeSnapshot && index <= _applied && index > (Latest?.Metadata.Index ?? LogIndex.None);

    private void Install(RaftSnapshot snapshot)
    {
        var isHere = _received.Remove(snapshot.Handle, out var state);
        Invariant.Check(isHere && state is not null, $"snapshot {snapshot.Metadata.LastEntry} has no state");
        Invariant.Check(!state.IsHollow, $"snapshot {snapshot.Metadata.LastEntry} of a leader has no records");
        (_state, _wholeLog) = (state, null);
        _applied = snapshot.Metadata.Index;
        _appliedTerm = snapshot.Metadata.Term;
        FillRetained();
        _configIndex = LogIndex.None;
        _logBytesSinceSnapshot = 0;
        _snapshotRecordBytes = state.RecordBytes;
        _isSnapshotWanted = false;
        _ordered = default;
        Latest = snapshot;
        _areLocksGone = true;
        _lockCheckpoints.ObserveSnapshot();
        _refills.Clear();
        ObserveStateless();
        SettleOvertakenProposals();
    }

    /// <summary>Answers the proposals whose indexes the snapshot covers. Only their request ids can show whether they were applied.</summary>
    private void SettleOvertakenProposals()
    {
        foreach (var (index, proposal) in _proposed)
        {
            if (index > _applied)
            {
                continue;
            }

            _proposed.Remove(index);
            if (proposal.Request is WriteRequest { Identity.Id.Form: not RequestIdForm.None } write
                && _state.FindAnswer(
                    new Commands.TransactionCommand(_time.Wall, write.Identity, write.Transaction)) is { Status: not WriteStatus.RequestExpired } known)
            {
                Effects.Replies.Add(new BucketReply(proposal.Token, Write: known));
            }
            else
            {
                Forget(proposal);
            }
        }
    }

    private void TakeSnapshotIfDue()
    {
        if (_isTakingSnapshot || !MayTakeSnapshot || _applied <= (Latest?.Metadata.Index ?? LogIndex.None) || _applied != _core.AppliedIndex)
        {
            return;
        }

        // A snapshot frees the log since the last snapshot, and the records deleted since. Without counting the latter, an emptied bucket would keep its old
        // snapshot.
        var gain = _logBytesSinceSnapshot + Math.Max(0, _snapshotRecordBytes - _state.RecordBytes);
        var least = IsSpaceShort ? _options.MinSnapshotLogBytes / ShortIntervalDivisor : _options.MinSnapshotLogBytes;

        // Snapshot early if memory is short, because the log uses memory. Also do so if a member is short of resources: it accepts no entries, so the leader
        // retains them until the next snapshot.
        var isSnapshotDueEarly = IsSpaceShort || IsMemoryShort || Spared.Count > 0 || _core.Hibernation == HibernationPhase.Asleep;
        var allowed = isSnapshotDueEarly ? _state.RecordBytes / SleepingLogDivisor : _state.RecordBytes;
        if ((!_isSnapshotWanted && gain < Math.Max(least, allowed)) || _time.Now < _nextSnapshotAt)
        {
            return;
        }

        _isTakingSnapshot = true;
        _ordered = (_state.RecordBytes, _logBytesSinceSnapshot);
        _logBytesSinceSnapshot = 0;
        Effects.Snapshot = new SnapshotOrder(_state.TakeView(), new SnapshotMetadata(_applied, _appliedTerm, _core.Config))
        {
            ExpectedBytes = _state.RecordBytes + _state.HistoryBytes + SnapshotOverheadBytes,
        };
    }

    private LogIndex FindCompactionPoint(LogIndex covered)
    {
        // Keep the entries after the snapshot that a member is receiving. Otherwise it would need another one, and would never catch up if snapshots are taken
        // faster than they are sent.
        var served = _core.ServedIndex;
        var laggingLogBytes = IsSpaceShort ? 0 : Math.Max(LaggingLogIntervals * _options.MinSnapshotLogBytes, LaggingLogStates * _state.RecordBytes);

        // A member without free space accepts no entries, and their data may have been deleted since. A snapshot frees its space.
        var trailingLogBytes = IsSpaceShort || Spared.Count > 0 ? 0 : _options.TrailingLogBytes;
        var bytes = 0L;
        var entries = _core.Entries(_core.FirstIndex, covered).Span;
        var dropped = entries.Length;
        while (dropped > 0 && bytes + entries[dropped - 1].SizeBytes <= (entries[dropped - 1].Index > served ? laggingLogBytes : trailingLogBytes))
        {
            bytes += entries[--dropped].SizeBytes;
        }

        return new LogIndex(_core.FirstIndex.Value + (ulong)dropped - 1);
    }

    /// <summary>Drops the log, here and in storage, as far as a durable snapshot allows.</summary>
    private void CompactUnder(RaftSnapshot snapshot)
    {
        var covered = snapshot.Metadata.LastEntry;
        var last = _leftAt >= covered.Index ? covered.Index
            : IsWitness || _state.IsHollow ? FindWitnessCompactionPoint(covered.Index)
            : FindCompactionPoint(covered.Index);
        if (last >= _core.FirstIndex)
        {
            _core.Compact(last);
        }

        // The in-memory log may already start after the snapshot. The stored log must not.
        var id = last < covered.Index ? new EntryId(_core.TermAt(last) ?? Term.None, last) : covered;
        if (id.Index > _storedFrom)
        {
            _storedFrom = id.Index;
            Emit(null, new ReplicaWrite(0, null, null, default, id, null));
        }
    }
}
