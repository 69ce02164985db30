using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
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
/// </remarks>
public sealed partial class BucketReplica : ISnapshotSource
{
    // The number of entries that a learner may lag when it is promoted to voter. This is less than a busy group has in flight.
    private const ulong MaxCaughtUpLag = 64;

    private readonly BucketReplicaOptions _options;
    private readonly RaftCore _core;
    private BucketState _state;
    private ReplicaTime _time;

    // Invariant "state from the log alone": applying the log up to here gives _state.
    private LogIndex _applied;
    private Term _appliedTerm;
    private LogIndex _configIndex;
    private MonotonicTime _lastUsed;

    // Set if the reachable members changed while this replica slept. The group may have accepted writes and gone back to sleep without it.
    private bool _mayHaveMissedWrites;

    // The states that running backups need. Each observes every applied entry until it has taken its copy.
    private RetainedState[] _retained = [];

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

        _options = options;
        _state = state;
        _time = time;
        _applied = start.Applied;
        _appliedTerm = snapshot?.Metadata.Term ?? Term.None;
        _storedDueTime = dueTime;
        _storedCommit = start.HardState.Commit;
        _storedFrom = start.Compacted.Index;
        _lastUsed = time.Now;
        Latest = snapshot;
        _snapshotRecordBytes = snapshot is null ? 0 : state.RecordBytes;
        _core = new RaftCore(options.Raft, start, this, random, time.Now);
        BeginCatchUp(start);
        ObserveStateless();
    }

    /// <summary>The work for the driver. <see cref="Flush"/> fills it and the driver clears it.</summary>
    public ReplicaEffects Effects { get; } = new();

    /// <summary>The newest durable snapshot, or null if there is none.</summary>
    public RaftSnapshot? Latest { get; private set; }

    /// <summary>The replicated state. Only for reading, and only within the turn. That of a follower may lag behind what is committed.</summary>
    public BucketState State => _state;

    /// <summary>The membership as of the applied index.</summary>
    public GroupConfig Config => _core.Config;

    /// <summary>Whether this replica leads and its group is awake.</summary>
    public bool IsAwakeLeader => _core is { Role: RaftRole.Leader, Hibernation: HibernationPhase.Awake };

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

    /// <summary>The current status of the replica.</summary>
    public ReplicaStatus Status => new(
        _core.Role, _core.Term, _core.Leader, _core.CommitIndex, _applied, _core.LastEntry.Index, _core.Hibernation, _core.Config)
    {
        ConfigIndex = _configIndex,
        HasNewerConfig = _core.HasNewerConfig,
        Stateless = _state.Stateless,
        IsHollow = _state.IsHollow,
        NeedsKeeper = _state.NeedsKeeper,
    };

    /// <summary>The last log index that the state contains.</summary>
    public LogIndex Applied => _applied;

    /// <summary>The time until which the replica grants no vote. The next activation in this process starts with this value.</summary>
    public MonotonicTime PromisedUntil => _core.PromisedUntil;

    /// <inheritdoc cref="RaftCore.LeaseEndAt"/>
    public MonotonicTime? LeaseEndAt(MonotonicTime now) => _core.LeaseEndAt(now);

    /// <summary>Whether the group is asleep and no work is pending, so that the driver may drop this replica from memory.</summary>
    public bool CanDeactivate =>
        _core.Hibernation == HibernationPhase.Asleep && PendingRequests == 0 && _writesInFlight.Count == 0 && !_isTakingSnapshot && Effects.IsEmpty
        && !_core.HasReady && _applied == _core.CommitIndex;

    /// <summary>The replica that shall lead whenever it can; <see cref="ReplicaId.None"/> for no preference.</summary>
    public ReplicaId PreferredLeader
    {
        get => _core.PreferredLeader;
        set => _core.PreferredLeader = value;
    }

    /// <summary>
    /// Whether this replica may lead. A datacenter whose clock is too far off must not. A leader that may not lead transfers leadership to a replica whose
    /// durable log is as long as its own.
    /// </summary>
    public bool MayLead
    {
        get => _core.MayLead;
        set => _core.MayLead = value;
    }

    /// <summary>
    /// Members with low election priority, which lead only if no other member can. Their datacenters lack resources for writes that another reachable member
    /// has. Empty if all members are alike. A leader in this set transfers leadership to a member outside it as soon as that member has all committed entries.
    /// </summary>
    public IReadOnlyCollection<ReplicaId> Spared
    {
        get => _core.Spared;
        set => _core.Spared = value;
    }

    /// <summary>
    /// Whether this is the first reachable replica in the campaign order. It campaigns immediately when a leader is needed and none is known.
    /// </summary>
    public bool CampaignsFirst { get; set; }

    /// <summary>
    /// Whether the group has not yet reached its intended membership. The leader stays awake until it has; a sleeping group would keep a removed member until
    /// its next request.
    /// </summary>
    public bool IsChangingMembers { get; set; }

    /// <summary>Replicas that are known to be down: hibernation does not wait for them.</summary>
    public IReadOnlyCollection<ReplicaId> Unreachable
    {
        get;
        set
        {
            _mayHaveMissedWrites |= _core.Hibernation == HibernationPhase.Asleep && !value.SequenceEqual(field);
            field = value;
        }
    } = [];

    /// <summary>
    /// The status with which writes are rejected before they are proposed, such as <see cref="WriteStatus.DiskFull"/>, or null to accept them. Deletes are
    /// still accepted, because they free space. With <see cref="WriteStatus.MemoryFull"/>, so are writes that do not make a value longer. While another member
    /// can take over, writes get <see cref="WriteStatus.Throttled"/> instead, so that the retry reaches that member.
    /// </summary>
    public WriteStatus? RefusesWritesWith { get; set; }

    /// <summary>Whether there is no space even for deletes. They are then rejected like other writes instead of waiting in the log.</summary>
    public bool RefusesDeletes { get; set; }

    /// <summary>Whether disk space is short. If so, snapshots are taken sooner to free the log and the previous snapshot, and less log is retained.</summary>
    public bool IsSpaceShort { get; set; }

    /// <summary>Whether a backup is looking for a cut. Ticks then propose nothing, so expiries wait until it has ended.</summary>
    internal bool IsHeld { get; set; }

    /// <summary>How many ticks may pass before one must be delivered, as of the last flush and if nothing else comes in; at least 1.</summary>
    public int TicksUntilDue =>
        PendingRequests > 0 || IsCatchingUp || (_core.Role == RaftRole.Leader && (WakeAt is not null || IsChangingMembers || _state.IsHollow))
            ? 1
            : _core.TicksUntilDue;

    /// <summary>Whether <see cref="Flush"/> would have something to do.</summary>
    public bool HasWork =>
        _core.HasReady || !Effects.IsEmpty || _unproposed.Count > 0 || _unasked.Count > 0 || IsUpgradeDue || IsBlockedRetryDue
            || (_isSnapshotWanted && !_isTakingSnapshot);

    /// <summary>Accounts for ticks that were skipped. Call this before passing in any later input.</summary>
    public void PassTicks(int count) => _core.PassTicks(count);

    /// <summary>Advances the replica by one tick. After a pause, deliver a single tick and not the missed ones.</summary>
    public void Tick(ReplicaTime time)
    {
        Observe(time);

        // Do this before the group may sleep, or the witness would retain entries that are no longer needed.
        ServeLogOnlyReplicas();

        // Do this before ticking the core. A heartbeat from the same tick that followed the hibernation handshake would wake the members again.
        HibernateIfIdle();
        _core.IsIdle = PendingRequests == 0 && !IsChangingMembers && time.Now - _lastUsed >= _options.Raft.TickInterval * _options.Raft.HeartbeatTicks;
        _core.Tick(time.Now);
        ContinueCatchUp();
        HandOverIfUnfit();
        ExpireRequests();
        if (!IsHeld)
        {
            AdvanceTimeIfDue();
        }

        SendOutboxMessages();
        SettleParts();
        AnswerConfirmedWrites();
    }

    /// <summary>Processes a message from another replica.</summary>
    /// <param name="time">The time.</param>
    /// <param name="message">
    /// A message of this group, checked for damage. One of type <see cref="RaftMessageType.InstallSnapshot"/> goes to <see cref="ReceiveSnapshot"/>.
    /// </param>
    public void Receive(ReplicaTime time, in RaftMessage message)
    {
        Invariant.Check(message.Type != RaftMessageType.InstallSnapshot, "a snapshot needs its state");
        Observe(time);
        var slept = _core.Hibernation == HibernationPhase.Asleep;
        _core.Step(time.Now, message);
        if (slept && _core.Hibernation == HibernationPhase.Awake)
        {
            // Another replica needs the group, so do not go back to sleep at the next tick.
            _lastUsed = time.Now;
        }
    }

    /// <summary>Tells the leader that messages to a replica may have been lost.</summary>
    public void ReportUnreachable(ReplicaTime time, ReplicaId peer)
    {
        Observe(time);
        _core.ReportUnreachable(time.Now, peer);
    }

    /// <summary>
    /// Reports that the link to a replica broke. If that replica is the leader, the first reachable replica in the campaign order takes over as soon as the
    /// voters' lease promises expire. The others wait for their turn.
    /// </summary>
    public void ReportLost(ReplicaTime time, ReplicaId peer)
    {
        ReportUnreachable(time, peer);
        if (_core.Leader != peer || _core.Role != RaftRole.Follower || _core.Hibernation != HibernationPhase.Awake)
        {
            return;
        }

        if (CampaignsFirst)
        {
            _core.Campaign(time.Now);
        }
        else
        {
            _core.SuspectLeader(time.Now);
        }
    }

    /// <summary>Requests a transfer of leadership to another replica.</summary>
    public void TransferLeadership(ReplicaTime time, ReplicaId target)
    {
        Observe(time);
        _core.TransferLeadership(time.Now, target);
    }

    /// <summary>
    /// Whether a member can become a voter without stalling the bucket: it has the records, nearly all committed entries, and every entry that a witness may
    /// have dropped. False if this replica is not the leader.
    /// </summary>
    public bool IsCaughtUp(ReplicaId member) =>
        _core.MatchIndexOf(member) is { } match && match != LogIndex.None && match.Value + MaxCaughtUpLag >= _core.CommitIndex.Value
        && match >= _state.Stateless.Held && !_state.Stateless.Unfilled.Contains(member);

    /// <summary>Proposes a membership change. If it commits, the new configuration appears in <see cref="Status"/>. A lost proposal is not reported.</summary>
    public ProposeResult ProposeConfigChange(ReplicaTime time, ConfigChange change)
    {
        Observe(time);
        return _core.ProposeConfigChange(time.Now, change);
    }

    /// <summary>Sets the states that the replica fills when it has applied their entries.</summary>
    internal void Retain(RetainedState[] states)
    {
        _retained = states;
        FillRetained();
    }

    private void FillRetained()
    {
        foreach (var retained in _retained)
        {
            retained.Observe(_applied, _state);
        }
    }

    private void Observe(ReplicaTime time) => _time = time;
}
