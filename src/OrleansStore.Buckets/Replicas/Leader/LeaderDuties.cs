using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Leader;

/// <summary>Connects the work that a leader starts on its own to the replica's proposals, applied changes and ticks.</summary>
internal sealed class LeaderDuties
{
    // The records that the commands of one round of replication let expire. Requests for the others wait, but applying more would delay all requests.
    private const int MaxExpirationsPerRound = 8192;
    private const int MaxSessionEndsPerRound = 1024;

    private readonly RaftCore _core;
    private readonly AppliedState _applied;
    private readonly ReplicaClock _clock;
    private readonly ProposalQueue _proposals;
    private readonly ReplicaEffects _effects;

    public LeaderDuties(
        RaftCore core, AppliedState applied, ReplicaClock clock, ProposalQueue proposals, BlockedRequests blocked, Responder responder, ReplicaEffects effects,
        PendingSplit split, ReplicaConditions conditions, BucketReplicaOptions options)
    {
        (_core, _applied, _clock, _proposals, _effects) = (core, applied, clock, proposals, effects);
        Tenure = new LeaderTenure(core, applied, clock, split);
        Settings = new SettingsProposer(core, applied, clock, proposals);
        Locks = new LockKeeper(Tenure, applied, clock, proposals, responder, options.Raft.TickInterval);
        Leases = new LeaseKeeper(Tenure, applied, clock, proposals, responder, options.MaxClockDifference);
        Outbox = new OutboxSender(Tenure, applied, clock, proposals, effects);
        Transactions = new TransactionResolver(Tenure, applied, clock, blocked, conditions, effects);
        History = new HistoryTrimmer(core, applied, clock, conditions, proposals);
        Tenure.Began += OnTenureBegan;
        Tenure.Ended += OnTenureEnded;
    }

    public LeaderTenure Tenure { get; }

    public SettingsProposer Settings { get; }

    public HistoryTrimmer History { get; }

    public LockKeeper Locks { get; }

    public LeaseKeeper Leases { get; }

    public OutboxSender Outbox { get; }

    public TransactionResolver Transactions { get; }

    /// <summary>Proposes the commands of this turn in one append, after the settings that they need.</summary>
    public void ProposeAll()
    {
        History.FollowWrites();
        var queued = _proposals.UnproposedCount;
        Settings.InsertMissing();
        var inserted = _proposals.UnproposedCount - queued;
        if (!_proposals.IsAppendDue)
        {
            return;
        }

        var batch = _proposals.ProposeAll();
        if (batch.DroppedOwnCommand)
        {
            Settings.OnRefused();
        }

        Leases.OnProposed(batch.Result, inserted);
        Locks.OnProposed(_core.LastEntry.Index);
    }

    /// <summary>Updates the deadlines and deliveries from the changes of one command, before the applied index advances to its entry.</summary>
    public void Observe(ReadOnlySpan<ChangeEvent> changes)
    {
        foreach (ref readonly var change in changes)
        {
            Locks.ObserveCheckpoint(change);
            if (change.Record.Namespace == NamespaceId.Contents && _core.Role == RaftRole.Leader)
            {
                _effects.ContentChanges.Add(change);
            }
        }

        if (!Tenure.WasActive)
        {
            return;
        }

        foreach (ref readonly var change in changes)
        {
            if (change.Record.IsLockEntry)
            {
                Locks.ObserveEntry(change);
            }
            else
            {
                Leases.Observe(change);
                Outbox.Observe(change);
            }
        }
    }

    /// <summary>Proposes a shorter history, the deadlines of leases and locks, and one round of commands at a time that end what has expired.</summary>
    /// <param name="acceptsWrites">Whether there is capacity for the checkpoints of locks.</param>
    /// <returns>Whether the deletion of expired locks was proposed.</returns>
    public bool ProposeExpiries(bool acceptsWrites)
    {
        if (_core.Role == RaftRole.Leader)
        {
            Leases.ProposeExpiries(isBeforeSleep: false);
        }

        History.Tick();
        if (acceptsWrites)
        {
            Locks.ProposeCheckpoints();
        }

        if (_core.Role != RaftRole.Leader)
        {
            _proposals.IsExpiryPending = false;
        }
        else if (!_proposals.IsExpiryPending && Locks.FindExpired() is { } deletion)
        {
            _proposals.IsExpiryPending = true;
            _proposals.AddOwn(deletion);
            return true;
        }
        else if (!_proposals.IsExpiryPending && _applied.State.NextDueTime is { } due && due <= _clock.ReadBucketTime())
        {
            _proposals.IsExpiryPending = true;
            var (now, state) = (_clock.ReadBucketTime(), _applied.State);
            for (long left = state.ListDue(now).Take(MaxExpirationsPerRound).Count(); left > 0; left -= state.ExpirationsPerCommand)
            {
                _proposals.AddOwn(new AdvanceTimeCommand(now));
            }
        }
        else if (!_proposals.IsExpiryPending && _applied.State.SessionSweepTime <= _clock.ReadBucketTime())
        {
            ProposeSessionSweep();
        }

        return false;
    }

    // Even if no session is idle, one command is needed to find the next time.
    private void ProposeSessionSweep()
    {
        _proposals.IsExpiryPending = true;
        var (now, state) = (_clock.ReadBucketTime(), _applied.State);
        for (var left = state.CountIdleSessions(now, MaxSessionEndsPerRound); left >= 0; left -= state.Limits.MaxSessionEndsPerCommand)
        {
            _proposals.AddOwn(new AdvanceTimeCommand(now));
        }
    }

    private void OnTenureBegan()
    {
        Locks.OnTenureBegan();
        Leases.OnTenureBegan();
    }

    private void OnTenureEnded()
    {
        Locks.OnTenureEnded();
        Leases.OnTenureEnded();
    }
}
