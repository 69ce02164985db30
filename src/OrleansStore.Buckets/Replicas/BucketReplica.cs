using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.Replicas.Tables;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Driving;
using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.Replicas;

/// <summary>One replica of a bucket, without IO: a Raft core and the replicated state, and the requests that wait for them.</summary>
/// <remarks>
/// <para>
/// Each input carries the current time. The resulting work appears in <see cref="Effects"/> after <see cref="Flush"/>. A driver passes in all available inputs
/// and then flushes once, so all commands of a turn share one append and all reads share one round.
/// </para>
/// <para>Only one turn may run at a time. If any member throws, the replica must stop permanently, because its state can no longer be trusted.</para>
/// <para>The work is done by <see cref="ReplicaParts"/>. This class defines the order of their steps, in a tick and in a flush.</para>
/// </remarks>
public sealed class BucketReplica : ISnapshotSource
{
    private readonly RaftCore _core;
    private readonly ReplicaParts _parts;

    /// <summary>Starts a replica.</summary>
    /// <param name="options">Its options; they must not change afterwards.</param>
    /// <param name="start">
    /// The state recovered from storage and kept by the process. <see cref="RaftStartState.Applied"/> is the last index that <paramref name="state"/> includes.
    /// </param>
    /// <param name="state">The state of the newest snapshot, or a new one. The replica owns it.</param>
    /// <param name="snapshot">That snapshot, or null if there is none.</param>
    /// <param name="dueTime">The due time that storage holds.</param>
    /// <param name="random">Spreads election timeouts.</param>
    /// <param name="time">The time of the start.</param>
    /// <exception cref="ArgumentException">The options are invalid. The message lists all errors.</exception>
    public BucketReplica(
        BucketReplicaOptions options, RaftStartState start, BucketState state, RaftSnapshot? snapshot, WallTime? dueTime, IRandomSource random,
        ReplicaTime time)
    {
        var errors = options.Validate();
        if (errors.Count > 0)
        {
            throw new ArgumentException(string.Join(' ', errors), nameof(options));
        }

        _core = new RaftCore(options.Raft, start, this, random, time.Now);
        _parts = new ReplicaParts(_core, Effects, options, start, state, snapshot, dueTime, time);
        _parts.Replay.Begin(start);
        _parts.Members.OnMembersChanged();
    }

    /// <summary>The work for the driver. <see cref="Flush"/> fills it and the driver clears it.</summary>
    public ReplicaEffects Effects { get; } = new();

    /// <summary>The newest durable snapshot, or null if there is none.</summary>
    public RaftSnapshot? Latest => _parts.Snapshots.Latest;

    /// <summary>The replicated state. Only for reading, and only within the turn. That of a follower may lag behind what is committed.</summary>
    public BucketState State => _parts.Applied.State;

    /// <summary>The last log index that the state contains.</summary>
    public LogIndex Applied => _parts.Applied.Index;

    /// <summary>The membership as of the applied index.</summary>
    public GroupConfig Config => _core.Config;

    /// <summary>The current status of the replica.</summary>
    public ReplicaStatus Status => ReplicaStatus.Of(_core, _parts.Applied, _parts);

    /// <summary>Whether this replica leads and its group is awake.</summary>
    public bool IsAwakeLeader => _core is { Role: RaftRole.Leader, Hibernation: HibernationPhase.Awake };

    /// <summary>Whether the log names this replica as the witness.</summary>
    public bool IsWitness => _parts.Applied.IsWitness;

    /// <summary>Whether this replica leads, has the records, and has applied every change of the members that its log holds.</summary>
    public bool CanChangeMembers => _parts.Members.CanChangeMembers && !Split.IsPending;

    /// <summary>The time until which the replica grants no vote. The next activation in this process starts with this value.</summary>
    public MonotonicTime PromisedUntil => _core.PromisedUntil;

    /// <summary>
    /// The time at which the bucket must be woken to process expiries, or null for never. It becomes durable with the writes of the last flush.
    /// </summary>
    /// <remarks>Always null for a replica that is not a voter. It could not do the due work, and would be woken again as soon as it slept.</remarks>
    public WallTime? WakeAt => _parts.DueTime.WakeAt;

    /// <summary>Whether the group is asleep and no work is pending, so that the driver may drop this replica from memory.</summary>
    public bool CanDeactivate =>
        _core.Hibernation == HibernationPhase.Asleep && _parts.Backlog.IsEmpty && _parts.Writes.IsEmpty && !_parts.Snapshots.IsTaking && Effects.IsEmpty
        && !_core.HasReady && Applied == _core.CommitIndex && Split.Stage == Splits.SplitStage.None;

    /// <summary>How many ticks may pass before one must be delivered, as of the last flush and if nothing else comes in; at least 1.</summary>
    public int TicksUntilDue =>
        !_parts.Backlog.IsEmpty || _parts.Replay.IsActive || Split.IsActive
        || (_core.Role == RaftRole.Leader && (WakeAt is not null || IsChangingMembers || State.IsHollow))
            ? 1
            : _core.TicksUntilDue;

    /// <summary>Whether <see cref="Flush"/> would have something to do.</summary>
    public bool HasWork => HasUnflushedInput || !Effects.IsEmpty || _parts.Duties.Settings.IsUpgradeDue || _parts.Snapshots.IsOrderDue
        || _parts.DueTime.HasLingered
        || _core.StoredAppends.HasRequests || Repair.WantedIndex is not null || _parts.PeerRepairs.IsActive || SplitGate.IsDraining || Split.IsActive
        || _parts.Snapshots.WantsTables || _parts.ApplyGate.WaitsForReplies;

    /// <summary>The replica that shall lead whenever it can; <see cref="ReplicaId.None"/> for no preference.</summary>
    public ReplicaId PreferredLeader { get => _core.PreferredLeader; set => _core.PreferredLeader = value; }

    /// <summary>
    /// Whether this replica may lead. A datacenter whose clock is too far off must not. A leader that may not lead transfers leadership to a replica whose
    /// durable log is as long as its own.
    /// </summary>
    public bool MayLead { get => _core.MayLead; set => _core.MayLead = value; }

    /// <summary>
    /// Members with low election priority, which lead only if no other member can. Their datacenters lack resources for writes that another reachable member
    /// has. Empty if all members are alike. A leader in this set transfers leadership to a member outside it as soon as that member has all committed entries.
    /// </summary>
    public IReadOnlyCollection<ReplicaId> Spared { get => _core.Spared; set => _core.Spared = value; }

    /// <inheritdoc cref="RaftCore.AdaptTimers"/>
    internal void AdaptTimers(TimeSpan roundTrip) => _core.AdaptTimers(roundTrip);

    /// <summary>
    /// Whether this is the first reachable replica in the campaign order. It campaigns immediately when a leader is needed and none is known.
    /// </summary>
    public bool CampaignsFirst { get => _parts.Conditions.CampaignsFirst; set => _parts.Conditions.CampaignsFirst = value; }

    /// <summary>
    /// Whether the group has not yet reached its intended membership. The leader stays awake until it has; a sleeping group would keep a removed member until
    /// its next request.
    /// </summary>
    public bool IsChangingMembers { get => _parts.Conditions.IsChangingMembers; set => _parts.Conditions.IsChangingMembers = value; }

    /// <summary>
    /// The index that all members knew to be committed while none of them listed this replica as a member. Null if the bucket has not moved away. Once it is
    /// set, the replica frees its records as soon as it can.
    /// </summary>
    public LogIndex? LeftUpTo { get => _parts.Conditions.LeftUpTo; set => _parts.Conditions.LeftUpTo = value; }

    /// <summary>Replicas that are known to be down: hibernation does not wait for them.</summary>
    public IReadOnlyCollection<ReplicaId> Unreachable
    {
        get => _parts.Conditions.Unreachable;
        set
        {
            if (!value.SequenceEqual(_parts.Conditions.Unreachable))
            {
                _parts.Sleep.OnReachabilityChanged();
            }

            _parts.Conditions.Unreachable = value;
        }
    }

    /// <summary>
    /// The status with which writes are rejected before they are proposed, such as <see cref="WriteStatus.DiskFull"/>, or null to accept them. Deletes are
    /// still accepted, because they free space. With <see cref="WriteStatus.MemoryFull"/>, so are writes that do not make a value longer. While another member
    /// can take over, writes get <see cref="WriteStatus.Throttled"/> instead, so that the retry reaches that member.
    /// </summary>
    public WriteStatus? RefusesWritesWith { get => _parts.Conditions.RefusesWritesWith; set => _parts.Conditions.RefusesWritesWith = value; }

    /// <summary>Whether there is no space even for deletes. They are then rejected like other writes instead of waiting in the log.</summary>
    public bool RefusesDeletes { get => _parts.Conditions.RefusesDeletes; set => _parts.Conditions.RefusesDeletes = value; }

    /// <summary>Whether disk space is short. If so, snapshots are taken sooner to free the log and the previous snapshot, and less log is retained.</summary>
    public bool IsSpaceShort { get => _parts.Conditions.IsSpaceShort; set => _parts.Conditions.IsSpaceShort = value; }

    /// <summary>Whether memory is short. If so, entries are not retained for unreachable members, which receive a snapshot when they return.</summary>
    public bool IsMemoryShort { get => _parts.Conditions.IsMemoryShort; set => _parts.Conditions.IsMemoryShort = value; }

    /// <summary>Whether the wall clock agrees with those of the peers. If not, local reads do not use it to hide expired records.</summary>
    internal bool TrustsClock { get => _parts.Conditions.TrustsClock; set => _parts.Conditions.TrustsClock = value; }

    /// <summary>The most history that the memory of the replicas allows now. A leader shortens a longer one.</summary>
    internal long AffordableHistoryBytes { get => _parts.Duties.History.AffordableBytes; set => _parts.Duties.History.AffordableBytes = value; }

    /// <summary>The feature level that every possible host of a member supports. It never decreases. An awake leader upgrades the bucket to it.</summary>
    /// <remarks>The upgrade precedes the leader's next command in the log. If a leader change discards the upgrade, it also discards the command.</remarks>
    public ushort FeatureFloor { get => _parts.Duties.Settings.FeatureFloor; set => _parts.Duties.Settings.FeatureFloor = value; }

    /// <summary>The policy in the current topology. A leader appends it to the log before its next command.</summary>
    public BucketPolicy Policy { get => _parts.Duties.Settings.Policy; set => _parts.Duties.Settings.Policy = value; }

    /// <summary>Whether the response to a write waits until the write is durable on every voter that is reachable and not lagging.</summary>
    public bool AwaitsAllVoters { get => _parts.Acknowledgements.AwaitsAllVoters; set => _parts.Acknowledgements.AwaitsAllVoters = value; }

    /// <summary>
    /// Whether a watch is waiting for this replica's changes. If so, the leader is asked to announce each commit immediately, and the next flush applies all
    /// committed entries.
    /// </summary>
    public bool IsFollowed
    {
        get => _core.AwaitsCommits;
        set
        {
            _core.AwaitsCommits = value;
            if (value && _parts.Replay.IsActive)
            {
                _parts.Replay.End();
            }
        }
    }

    /// <inheritdoc/>
    RaftSnapshot? ISnapshotSource.Latest => _parts.Members.FindSendableSnapshot();

    /// <summary>Whether a backup is looking for a cut. Ticks then propose nothing, so expiries wait until it has ended.</summary>
    internal bool IsHeld { get; set; }

    /// <summary>The index of a snapshot that storage cannot read. A member that needs a snapshot gets a new one.</summary>
    internal LogIndex DamagedSnapshot { get => _parts.Snapshots.Damaged; set => _parts.Snapshots.Damaged = value; }

    internal Repair.RepairRequester Repair => _parts.OwnRepair;

    internal Log.RetainedLog RetainedLog => _parts.RetainedLog;

    /// <summary>The time from which <see cref="BucketReplicaOptions.HibernateAfter"/> counts.</summary>
    internal MonotonicTime LastUsed => _parts.Sleep.LastUsed;

    /// <summary>The time of the latest input.</summary>
    internal MonotonicTime LastInputAt => _parts.Clock.Now;

    internal LogIndex LastIndex => _core.LastEntry.Index;

    internal ReplicaConditions Conditions => _parts.Conditions;

    internal RaftCore Core => _core;

    internal ReplicaTables Tables => _parts.Tables;

    internal Splits.ReplicaSplit Split => _parts.Split;

    internal Splits.SplitGate SplitGate => _parts.SplitGate;

    private bool HasUnflushedInput =>
        SplitGate.IsRetryDue || _parts.Proposals.IsAppendDue || _parts.ReadQueue.HasNewReads || _core.HasReady || _parts.Blocked.IsRetryDue
        || _parts.Replay.HasNewAllowance;

    /// <summary>Submits a request. Exactly one <see cref="BucketReply"/> with its token follows, unless the replica is dropped first.</summary>
    /// <param name="time">The time; read after the request arrived.</param>
    /// <param name="token">A token chosen by the caller, unique among its pending requests.</param>
    /// <param name="request">The request.</param>
    public void Submit(ReplicaTime time, ulong token, BucketRequest request)
    {
        _parts.Clock.Set(time);
        _parts.Sleep.MarkUsed();
        _core.IsIdle = false;
        if (!_core.Config.IsMember(_core.Id) || State.IsHollow)
        {
            // The bucket is still moving here, has moved away, or has only a witness here. Another replica must serve the request.
            _parts.Responder.Refuse(token, request, Refusal.NotLeader);
        }
        else if (request.IsLocalRead)
        {
            FinishReplay();
            _parts.Requests.SubmitLocal(token, request);
            _parts.Sleep.WakeIfBehind();
        }
        else
        {
            _parts.Requests.Submit(token, request);
        }
    }

    /// <summary>Processes a message from another replica.</summary>
    /// <param name="time">The time.</param>
    /// <param name="message">
    /// A message of this group, checked for damage. One of type <see cref="RaftMessageType.InstallSnapshot"/> goes to <see cref="ReceiveSnapshot"/>.
    /// </param>
    public void Receive(ReplicaTime time, in RaftMessage message)
    {
        Invariant.Check(message.Type != RaftMessageType.InstallSnapshot, "a snapshot needs its state");
        _parts.Clock.Set(time);
        if (message.Type == RaftMessageType.SnapshotRequest)
        {
            _parts.PeerRepairs.OnRequest(message);
            return;
        }

        var slept = _core.Hibernation == HibernationPhase.Asleep;
        _core.Step(time.Now, message);
        if ((slept && _core.Hibernation == HibernationPhase.Awake) || message is { Type: RaftMessageType.ReadIndex, LogTerm.Value: > 0 })
        {
            // Another replica needs the group, so do not go back to sleep at the next tick.
            _parts.Sleep.MarkUsed();
        }
    }

    /// <summary>Notes that a write, and all before it, is durable.</summary>
    /// <param name="time">The time.</param>
    /// <param name="token">The write's token.</param>
    public void CompleteWrite(ReplicaTime time, ulong token)
    {
        _parts.Clock.Set(time);
        _parts.Readys.OnDurable(token);
    }

    /// <summary>Turns everything that came in since the last flush into <see cref="Effects"/>.</summary>
    public void Flush()
    {
        do
        {
            _parts.Requests.ResumeWaiting();
            _parts.Duties.ProposeAll();
            SplitGate.ProposeIfAtRest();
            _parts.ReadQueue.StartRound();
            _parts.ApplyGate.Advance();
            _parts.Readys.ProcessAll();
            _parts.ApplyGate.Advance();
            _parts.Reads.AnswerConfirmed();
            _parts.Acknowledgements.SendDue();
            _parts.Reads.AnswerLockPolls();
            _parts.Duties.Outbox.SendDue();
            _parts.Blocked.ReleaseAnswered(Effects.Replies);
            _parts.Replay.EndIfDue();
            _parts.Throttle.EndReplayIfBehind();
        }
        while (HasUnflushedInput);

        if (_parts.Backlog.IsEmpty)
        {
            _parts.Dropper.DropIfDue();
        }

        _parts.Sleep.UpdateReadLease();
        _parts.OwnRepair.SendIfDue();
        _parts.PeerRepairs.ForgetSilent();
        _parts.Snapshots.AfterFlush();
        _parts.RetainedLog.AfterFlush();
        _parts.Throttle.AfterFlush();
        _parts.DueTime.StoreIfChanged();
        _parts.Readys.StoreCommitIfNeeded();
    }

    /// <summary>Accounts for ticks that were skipped. Call this before passing in any later input.</summary>
    public void PassTicks(int count) => _core.PassTicks(count);

    /// <summary>Advances the replica by one tick. After a pause, deliver a single tick and not the missed ones.</summary>
    public void Tick(ReplicaTime time)
    {
        _parts.Clock.Set(time);

        // Do this before the group may sleep, or the witness would retain entries that are no longer needed.
        _parts.Members.Tick();

        // Do this before ticking the core. A heartbeat from the same tick that followed the hibernation handshake would wake the members again.
        _parts.Sleep.Tick();
        _core.Tick(time.Now);
        _parts.Replay.Tick();
        _parts.Leadership.CheckLinks();
        _parts.Leadership.HandOverIfUnfit();

        _parts.ExpireRequests();
        if (!IsHeld)
        {
            _parts.Proposals.ReleaseDeferred();
        }

        if (!IsHeld && !_parts.Flushes.IsFull && _parts.Duties.ProposeExpiries(acceptsWrites: RefusesWritesWith is null))
        {
            // Locks have expired. Delay hibernation until no replica has a due time for them any more.
            _parts.Sleep.MarkUsed();
        }

        _parts.Duties.Outbox.SendDue();
        _parts.Duties.Transactions.Tick();
        _parts.Acknowledgements.SendDue();
    }

    /// <summary>Wakes a replica because something is due: it campaigns if no leader is known.</summary>
    /// <param name="time">The time.</param>
    public void Wake(ReplicaTime time)
    {
        _parts.Clock.Set(time);
        _parts.Sleep.Wake();
    }

    /// <summary>Tells the leader that messages to a replica may have been lost.</summary>
    public void ReportUnreachable(ReplicaTime time, ReplicaId peer)
    {
        _parts.Clock.Set(time);
        _core.ReportUnreachable(time.Now, peer);
    }

    /// <summary>
    /// Reports that the link to a replica broke. If that replica is the leader, the first reachable replica in the campaign order takes over as soon as the
    /// voters' lease promises expire. The others wait for their turn.
    /// </summary>
    public void ReportLost(ReplicaTime time, ReplicaId peer)
    {
        ReportUnreachable(time, peer);
        _parts.Leadership.OnLinkLost(peer);
    }

    /// <summary>Requests a transfer of leadership to another replica.</summary>
    public void TransferLeadership(ReplicaTime time, ReplicaId target)
    {
        _parts.Clock.Set(time);
        _core.TransferLeadership(time.Now, target);
    }

    /// <summary>Proposes a membership change. If it commits, the new configuration appears in <see cref="Status"/>. A lost proposal is not reported.</summary>
    public ProposeResult ProposeConfigChange(ReplicaTime time, ConfigChange change)
    {
        _parts.Clock.Set(time);
        return _core.ProposeConfigChange(time.Now, change);
    }

    /// <summary>
    /// Whether a member can become a voter without stalling the bucket: it has the records, nearly all committed entries, and every entry that a witness may
    /// have dropped. It needs no snapshot, and has stored the last change of the members. False if this replica is not the leader.
    /// </summary>
    public bool IsCaughtUp(ReplicaId member) => _parts.Members.IsCaughtUp(member);

    /// <summary>Takes one step towards the witness that the group should have.</summary>
    /// <param name="time">The time.</param>
    /// <param name="wanted">The intended witness, or <see cref="ReplicaId.None"/> for none.</param>
    /// <param name="hasItsMembers">Whether the group has its intended members. No witness is appointed before that.</param>
    public void FollowWitness(ReplicaTime time, ReplicaId wanted, bool hasItsMembers)
    {
        _parts.Clock.Set(time);
        _parts.Members.FollowWitness(wanted, hasItsMembers);
    }

    /// <summary>Prepares the group for a new member. The replica may have been a member before and dropped its records when it left.</summary>
    /// <returns>Whether it can be added now.</returns>
    public bool TryExpect(ReplicaTime time, ReplicaId newcomer)
    {
        _parts.Clock.Set(time);
        return _parts.Members.TryExpect(newcomer);
    }

    /// <summary>Tells the leader that a member has a snapshot with all records on its disk.</summary>
    /// <param name="member">The member.</param>
    /// <param name="index">The last entry that the snapshot covers.</param>
    public void ReportFilled(ReplicaId member, LogIndex index) => _parts.Members.OnFilled(member, index);

    /// <summary>
    /// Returns a member that has lost entries it had acknowledged, or <see cref="ReplicaId.None"/>. Each is returned once. It can be this replica, after it has
    /// thrown.
    /// </summary>
    public ReplicaId TakeForgetfulMember()
    {
        var member = _core.ForgetfulMember;
        _core.ForgetfulMember = ReplicaId.None;
        return member;
    }

    /// <summary>Notes that an ordered snapshot is durable, file and name.</summary>
    /// <param name="time">The time.</param>
    /// <param name="snapshot">The completed snapshot, with the driver's handle.</param>
    public void CompleteSnapshot(ReplicaTime time, RaftSnapshot snapshot)
    {
        _parts.Clock.Set(time);
        _parts.Snapshots.OnSaved(snapshot);
    }

    /// <summary>Notes that an ordered snapshot could not be taken. Another one is ordered later.</summary>
    /// <param name="time">The time.</param>
    public void AbandonSnapshot(ReplicaTime time)
    {
        _parts.Clock.Set(time);
        _parts.Snapshots.OnSaveFailed();
    }

    /// <summary>Passes in a snapshot from the leader. Its bytes must already be durable on this replica.</summary>
    /// <param name="time">The time.</param>
    /// <param name="message">The leader's message, with a handle of this replica's driver.</param>
    /// <param name="state">The decoded state; the replica owns it.</param>
    public void ReceiveSnapshot(ReplicaTime time, in RaftMessage message, BucketState state)
    {
        Invariant.Check(message is { Type: RaftMessageType.InstallSnapshot, Snapshot: not null }, "a snapshot message has a snapshot");
        _parts.Clock.Set(time);
        var snapshot = message.Snapshot;
        _parts.Snapshots.AddReceived(snapshot, state);
        _core.Step(time.Now, message);
        Flush();

        // The core ignores a snapshot that is older than what is committed here.
        if (!_parts.Writes.IsInstalling(snapshot))
        {
            _parts.Snapshots.DiscardReceived(snapshot);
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
        _parts.Clock.Set(time);
        if (message.Snapshot.Metadata.Index <= _core.CommitIndex)
        {
            _core.Step(time.Now, message);
        }
    }

    /// <summary>Tells the leader how sending a snapshot ended.</summary>
    public void ReportSnapshot(ReplicaTime time, ReplicaId peer, bool isDelivered)
    {
        _parts.Clock.Set(time);
        _core.ReportSnapshot(time.Now, peer, isDelivered);
        _parts.Members.OnTransferEnded(peer);
        _parts.PeerRepairs.OnTransferEnded(peer);
    }

    /// <summary>Records the result of a delivery.</summary>
    /// <param name="time">The time.</param>
    /// <param name="target">The target bucket.</param>
    /// <param name="performed">The result of <see cref="ErrandDelivery.ReadAnswer"/>, or null if the target was unreachable or gave no definite answer.</param>
    public void CompleteErrands(ReplicaTime time, BucketId target, ErrandMark? performed)
    {
        _parts.Clock.Set(time);
        _parts.Duties.Outbox.OnDelivered(target, performed);
    }

    /// <summary>Reads the history of what is applied here. Reading it does not keep the group awake.</summary>
    public HistoryAnswer ReadHistory(HistoryRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        FinishReplay();
        return HistoryReader.Read(State, Applied, request);
    }

    /// <summary>
    /// Returns the part that has held its locks longest. Returns null if there is none, or if this replica knows no leader or has not applied its log.
    /// </summary>
    public TransactionPart? FindOldestPart() => _parts.Replay.IsActive || _core.Leader == ReplicaId.None ? null : State.OldestPrepared?.Part;

    /// <summary>Whether a message has entries that would make the state larger.</summary>
    /// <param name="message">A message of this group.</param>
    public bool BringsMore(in RaftMessage message) => StateGrowth.Grows(State, message.Entries.Span);

    /// <inheritdoc cref="RaftCore.LeaseEndAt"/>
    public MonotonicTime? LeaseEndAt(MonotonicTime now) => _core.LeaseEndAt(now);

    /// <summary>Hands the heartbeats to a proxy, if the last flush has left nothing else to do. <see cref="Unpark"/> must precede the next input.</summary>
    /// <param name="proxy">A proxy that is not active.</param>
    /// <param name="duration">The time after <see cref="LastInputAt"/> from which the proxy must no longer act.</param>
    internal bool TryPark(HeartbeatProxy proxy, out TimeSpan duration)
    {
        duration = _parts.Parking.FindDuration();
        return duration > TimeSpan.Zero && !HasWork && _core.TryPark(proxy);
    }

    /// <inheritdoc cref="RaftCore.Unpark"/>
    internal void Unpark(MonotonicTime now, HeartbeatProxy proxy) => _parts.Parking.Unpark(now, proxy);

    /// <inheritdoc cref="RaftCore.CountResponses"/>
    internal void CountResponses(HeartbeatProxy proxy) => _core.CountResponses(proxy);

    /// <summary>Applies all entries that are known to be committed, including the deferred ones, unless they must wait for a flush.</summary>
    internal void ApplyCommitted()
    {
        _parts.Replay.End();
        _parts.Prefetcher.Hurry();
        Flush();
    }

    /// <summary>Answers the request of a rescue. It needs no leader, and changes nothing.</summary>
    internal CutAnswer AnswerFromWholeLog(CutRequest request) => _parts.Uncommitted.AnswerRescue(request);

    /// <summary>Sets the states that the replica fills when it has applied their entries.</summary>
    internal void Retain(RetainedState[] states) => _parts.Applied.Retain(states);

    /// <summary>Orders a snapshot at the next flush, however short the log is, unless the newest one covers an applied index.</summary>
    internal void RequestSnapshot(LogIndex index) => _parts.Snapshots.RequestCovering(index);

    /// <summary>Starts or continues keeping <see cref="EvictedChanges"/>, and drops those that have expired.</summary>
    internal void KeepEvictedChanges(WallTime now) => State.KeepEvicted(now, Tables.MaxEvictedBytes);

    /// <summary>Stops keeping <see cref="EvictedChanges"/>.</summary>
    internal void DiscardEvictedChanges() => State.Evicted = null;

    /// <summary>Lists the requests that are in the log and not answered yet, by their tokens.</summary>
    internal IEnumerable<(LogIndex Index, ulong Token)> ListProposals() => _parts.Proposals.ListProposed();

    private void FinishReplay()
    {
        if (_parts.Replay.IsActive)
        {
            ApplyCommitted();
        }
    }
}
