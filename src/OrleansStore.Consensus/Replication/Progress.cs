using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Replication;

/// <summary>The leader's view of one member's log, and the flow control state for replicating to it.</summary>
internal sealed class Progress(ReplicaId id, int maxInflightMessages, long maxInflightBytes)
{
    private readonly InflightWindow _inflight = new(maxInflightMessages, maxInflightBytes);

    // The commit index last sent; a follower that already has it need not be sent it again.
    private LogIndex _sentCommit;

    public ReplicaId Id { get; } = id;

    public ProgressState State { get; private set; } = ProgressState.Probe;

    /// <summary>The last entry known to be durable on the member and to match the leader's log.</summary>
    // Invariant: Match < Next.
    public LogIndex Match { get; private set; }

    /// <summary>When <see cref="Match"/> was learned, by this leader's clock.</summary>
    public MonotonicTime MatchedAt { get; set; }

    /// <summary>
    /// Whether the member has lost entries that it had acknowledged, because its data was restored to an earlier state. It no longer counts toward any quorum.
    /// </summary>
    public bool HasForgotten { get; set; }

    /// <summary>The next entry to send.</summary>
    public LogIndex Next { get; private set; }

    /// <summary>While <see cref="State"/> is <see cref="ProgressState.Snapshot"/>: the index of the snapshot that was sent.</summary>
    public LogIndex PendingSnapshot { get; private set; }

    /// <summary>Whether the member answered since the last quorum check.</summary>
    public bool RecentActive { get; set; }

    /// <summary>Whether the member is a learner, which receives entries but does not count toward any quorum.</summary>
    public bool IsLearner { get; set; }

    /// <summary>Whether the member wants immediate notice of each commit.</summary>
    public bool AwaitsCommits { get; set; }

    /// <summary>Whether the member granted or rejected the current vote request; null if it has not responded.</summary>
    public bool? Vote { get; set; }

    /// <summary>
    /// The send time of the latest message that the member has confirmed in this term; null if there is none. The member's vote promise started after this
    /// time.
    /// </summary>
    public MonotonicTime? ConfirmedSend { get; set; }

    /// <summary>The latest read round that the member has confirmed in this term.</summary>
    public ulong ConfirmedReadRound { get; set; }

    /// <summary>Whether the member has agreed to the current hibernation handshake.</summary>
    public bool HibernationConfirmed { get; set; }

    /// <summary>The last entry that the member wants to commit by itself; <see cref="LogIndex.None"/> once that has been offered.</summary>
    public LogIndex WantedOffer { get; set; }

    /// <summary>Whether appends are paused until the member responds.</summary>
    public bool FlowPaused { get; set; }

    /// <inheritdoc cref="InflightWindow.Factor"/>
    public int WindowFactor { get => _inflight.Factor; set => _inflight.Factor = value; }

    public int InflightCount => _inflight.Count;

    public long InflightBytes => _inflight.Bytes;

    public bool IsInflightFull => _inflight.IsFull;

    public bool IsPaused => State == ProgressState.Snapshot || FlowPaused;

    /// <summary>Resets the progress for a new term.</summary>
    public void Reset(LogIndex match, LogIndex next)
    {
        EnterState(ProgressState.Probe);
        Match = match;
        Next = next;
        RecentActive = false;
        ConfirmedSend = null;
        ConfirmedReadRound = 0;
        HibernationConfirmed = false;
        HasForgotten = false;
        WantedOffer = LogIndex.None;
        _sentCommit = LogIndex.None;
    }

    public void BecomeProbe()
    {
        // After a snapshot, probe from the snapshot's index. The follower may have installed it even if its response was lost.
        var installed = State == ProgressState.Snapshot ? PendingSnapshot : LogIndex.None;
        EnterState(ProgressState.Probe);
        Next = Max(Match, installed).Next;
        LowerSentCommit();
    }

    public void BecomeReplicate()
    {
        EnterState(ProgressState.Replicate);
        Next = Match.Next;
    }

    public void BecomeSnapshot(LogIndex index)
    {
        EnterState(ProgressState.Snapshot);
        PendingSnapshot = index;
        Next = index.Next;
        _sentCommit = index;
    }

    /// <summary>Records that the snapshot in flight was not delivered.</summary>
    public void AbortSnapshot() => PendingSnapshot = LogIndex.None;

    /// <summary>Records an append of <paramref name="count"/> entries that carried the commit index <paramref name="commit"/>.</summary>
    public void SentAppend(int count, long bytes, LogIndex commit)
    {
        Invariant.Check(State != ProgressState.Snapshot, $"append to {Id} while a snapshot is under way");
        if (State == ProgressState.Replicate)
        {
            if (count > 0)
            {
                Next += (ulong)count;
                _inflight.Add(Next.Previous, bytes);
            }

            FlowPaused = _inflight.IsFull;
        }
        else if (count > 0)
        {
            // While probing, send only one message per response or heartbeat.
            FlowPaused = true;
        }

        _sentCommit = commit;
    }

    /// <summary>Records that <paramref name="commit"/> was sent with a heartbeat.</summary>
    public void SentCommit(LogIndex commit) => _sentCommit = commit;

    /// <summary>Whether sending the commit index could advance the follower's commit index.</summary>
    public bool CanAdvanceCommitTo(LogIndex commit) => commit > _sentCommit && _sentCommit < Next.Previous;

    /// <summary>Records that the follower holds all entries up to <paramref name="index"/>.</summary>
    /// <returns>Whether the match index advanced.</returns>
    public bool TryAdvanceMatch(LogIndex index)
    {
        if (index <= Match)
        {
            return false;
        }

        Match = index;
        Next = Max(Next, index.Next);
        FlowPaused = false;
        return true;
    }

    /// <summary>Frees the window up to an acknowledged entry.</summary>
    public void FreeInflightTo(LogIndex index) => _inflight.FreeTo(index);

    /// <summary>Records that the follower rejected an append after <paramref name="rejected"/>.</summary>
    /// <param name="rejected">The index of the entry that it did not have.</param>
    /// <param name="hint">The largest index at which the logs may agree.</param>
    /// <returns>False if the rejection is stale.</returns>
    public bool TryBackUp(LogIndex rejected, LogIndex hint)
    {
        if (State == ProgressState.Replicate)
        {
            if (rejected <= Match)
            {
                return false;
            }

            Next = Match.Next;
            LowerSentCommit();
            return true;
        }

        // A probe checks one index at a time, so a rejection of any other index is stale.
        if (Next.Value != rejected.Value + 1)
        {
            return false;
        }

        Next = Max(Min(rejected, hint.Next), Match.Next);
        LowerSentCommit();
        FlowPaused = false;
        return true;
    }

    /// <summary>Puts the progress into any state, for tests of single transitions.</summary>
    internal void ForceState(ProgressState state, LogIndex pendingSnapshot, bool flowPaused)
    {
        EnterState(state);
        PendingSnapshot = pendingSnapshot;
        FlowPaused = flowPaused;
    }

    private static LogIndex Max(LogIndex a, LogIndex b) => a > b ? a : b;

    private static LogIndex Min(LogIndex a, LogIndex b) => a < b ? a : b;

    private void LowerSentCommit() => _sentCommit = Min(_sentCommit, Next.Previous);

    private void EnterState(ProgressState state)
    {
        State = state;
        FlowPaused = false;
        PendingSnapshot = LogIndex.None;
        _inflight.Clear();
    }
}
