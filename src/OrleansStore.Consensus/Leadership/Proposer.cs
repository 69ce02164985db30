using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Leadership;

/// <summary>Appends proposals to a leader's log, within a limit on unapplied bytes. A follower forwards them to its leader.</summary>
internal sealed class Proposer(
    RaftOptions options,
    ReplicaState self,
    RaftLog log,
    ProgressTracker tracker,
    PendingConfigChange pendingConfig,
    LeadershipTransfer transfer,
    ReadLeaseHolders holders,
    AppendSender appends,
    Outbox outbox)
{
    // The data bytes of this leader's entries that are not applied yet.
    private long _unappliedBytes;

    private bool CanForward => self.HasLeaderToFollow && options.ForwardProposals;

    /// <summary>Proposes entries that have no term and index yet.</summary>
    public ProposeResult Propose(ReadOnlyMemory<Entry> entries)
    {
        if (self.IsLeader)
        {
            return Append(entries.Span);
        }

        if (!CanForward)
        {
            return new ProposeResult(ProposeStatus.NotLeader);
        }

        outbox.Send(new RaftMessage { Type = RaftMessageType.Propose, To = self.Leader, Entries = entries });
        return new ProposeResult(ProposeStatus.Forwarded);
    }

    public StepStatus HandleForwarded(in RaftMessage message)
    {
        if (self.IsLeader)
        {
            return Append(message.Entries.Span).IsAppended ? StepStatus.Accepted : StepStatus.ProposalDropped;
        }

        if (!CanForward)
        {
            return StepStatus.ProposalDropped;
        }

        outbox.Send(message with { To = self.Leader });
        return StepStatus.Accepted;
    }

    /// <summary>Appends the empty entry that opens a leader's term.</summary>
    public void BeginTerm()
    {
        // There may be a configuration change among the entries that are not applied yet, so wait for all of them before proposing one.
        pendingConfig.Index = log.LastIndex;

        // Raft section 8: the leader must commit an entry of its own term to learn which entries are committed.
        var isAppended = TryAppendToLog([new Entry(self.Term, log.LastIndex.Next, EntryType.Normal, default)]);
        Invariant.Check(isAppended, "the empty entry that opens a term counts for no bytes");
    }

    /// <summary>Proposes to leave an auto-leave joint configuration once it is applied (Raft thesis, section 4.3).</summary>
    /// <remarks>
    /// Called after entries are applied, and also on every tick: the proposal is rejected during a leadership transfer, and in an idle group no later entry
    /// would trigger a retry.
    /// </remarks>
    public void LeaveJointIfDue()
    {
        if (self.IsLeader && tracker.Config.AutoLeave && !pendingConfig.IsUnapplied)
        {
            Append([new Entry(Term.None, LogIndex.None, EntryType.ConfigChange, ConfigChange.LeaveJoint.Encode())]);
        }
    }

    public void ReleaseApplied(ReadOnlySpan<Entry> entries) => _unappliedBytes = Math.Max(0, _unappliedBytes - EntryBytes.OfData(entries));

    public void Reset()
    {
        pendingConfig.Index = LogIndex.None;
        _unappliedBytes = 0;
    }

    private ProposeResult Append(ReadOnlySpan<Entry> proposals)
    {
        if (tracker.Find(self.Id) is null)
        {
            return new ProposeResult(ProposeStatus.NotMember);
        }

        if (transfer.IsInProgress)
        {
            return new ProposeResult(ProposeStatus.TransferInProgress);
        }

        var first = log.LastIndex.Next;
        var only = default(Entry);
        var entries = proposals.Length == 1 ? new Span<Entry>(ref only) : new Entry[proposals.Length];
        var isRefused = false;
        var lastConfigChange = pendingConfig.Index;
        for (var i = 0; i < proposals.Length; i++)
        {
            entries[i] = proposals[i] with { Term = self.Term, Index = first + (ulong)i };
            if (entries[i].Type != EntryType.ConfigChange)
            {
                continue;
            }

            if (options.ValidateConfigChanges && !pendingConfig.Allows(ConfigChange.Decode(entries[i].Data.Span), lastConfigChange))
            {
                // A refused change becomes an empty entry, so that the other proposals keep their indexes.
                entries[i] = entries[i] with { Type = EntryType.Normal, Data = default };
                isRefused = true;
            }
            else if (!holders.TryDrain())
            {
                // Read leases rest on a majority of the present voters.
                return new ProposeResult(ProposeStatus.Throttled);
            }
            else
            {
                lastConfigChange = entries[i].Index;
            }
        }

        if (!TryAppendToLog(entries))
        {
            return new ProposeResult(ProposeStatus.Throttled);
        }

        pendingConfig.Index = lastConfigChange;
        appends.Broadcast();
        return new ProposeResult(isRefused ? ProposeStatus.ConfigChangeRefused : ProposeStatus.Appended, entries[0].Id);
    }

    /// <returns>False, with nothing appended, if too many bytes are waiting to be applied. Empty entries are always accepted.</returns>
    private bool TryAppendToLog(ReadOnlySpan<Entry> entries)
    {
        var bytes = EntryBytes.OfData(entries);
        if (_unappliedBytes > 0 && bytes > 0 && (_unappliedBytes + bytes - 1) / tracker.WindowFactor >= options.MaxUncommittedBytes)
        {
            return false;
        }

        _unappliedBytes += bytes;
        log.Append(entries);

        // Like a follower, the leader counts toward the majority only once its log is durable (Raft section 5.3; invariant "durable before acknowledged").
        outbox.Send(new RaftMessage { Type = RaftMessageType.AppendResponse, To = self.Id, Index = log.LastIndex });
        return true;
    }
}
