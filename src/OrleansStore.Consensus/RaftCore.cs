using OrleansStore.Consensus.Driving;
using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Reads;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.Roles;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus;

/// <summary>One replica of a Raft group, without IO: inputs go in, effects come out as a <see cref="Ready"/>.</summary>
/// <remarks>
/// <para>Every input carries <c>now</c>, a reading of the driver's monotonic clock that never decreases. Leases and vote promises compare these readings; ticks
/// only pace elections and heartbeats. The core never reads a clock, creates its own randomness, blocks, or allocates per heartbeat.</para>
/// <para>The class is not thread-safe, so the driver must serialize its calls. If any member throws <see cref="InvariantViolationException"/>, the replica must
/// stop permanently.</para>
/// <para>A replica installs a snapshot that does not list it, because the snapshot may be older than its membership. An invalid membership change is refused
/// when it is proposed, because once committed it would stop every replica.</para>
/// </remarks>
public sealed class RaftCore
{
    private readonly RaftParts _parts;

    /// <summary>Starts a replica as a follower.</summary>
    /// <param name="options">The options of the replica. They must not change afterwards.</param>
    /// <param name="state">The state recovered from storage.</param>
    /// <param name="snapshots">Provides the snapshots to send to followers.</param>
    /// <param name="random">Randomizes election timeouts.</param>
    /// <param name="now">The time of the start.</param>
    /// <exception cref="ArgumentException">The options are invalid. The message lists all errors.</exception>
    /// <exception cref="InvariantViolationException">The stored state is inconsistent.</exception>
    public RaftCore(RaftOptions options, RaftStartState state, ISnapshotSource snapshots, IRandomSource random, MonotonicTime now)
    {
        var errors = options.Validate();
        if (errors.Count > 0)
        {
            throw new ArgumentException(string.Join(' ', errors), nameof(options));
        }

        _parts = new RaftParts(options, state, snapshots, random, now);
    }

    /// <summary>The id of this replica.</summary>
    public ReplicaId Id => _parts.Self.Id;

    /// <summary>The current term.</summary>
    public Term Term => _parts.Self.Term;

    /// <summary>The candidate this replica voted for in the current term; <see cref="ReplicaId.None"/> if it has not voted.</summary>
    public ReplicaId Vote => _parts.Self.Vote;

    /// <summary>The role of this replica.</summary>
    public RaftRole Role => _parts.Self.Role;

    /// <summary>The leader of the current term; <see cref="ReplicaId.None"/> while it is not known.</summary>
    public ReplicaId Leader => _parts.Self.Leader;

    /// <summary>The role and the leader.</summary>
    public SoftState SoftState => _parts.Self.SoftState;

    /// <summary>The term, the vote and the commit index.</summary>
    public HardState HardState => _parts.Ready.HardState;

    /// <summary>The hibernation state of this replica. A new message or request wakes the replica; a tick does not.</summary>
    public HibernationPhase Hibernation => _parts.Self.Hibernation;

    /// <summary>
    /// The time until which this replica grants no vote. Pass it as <see cref="RaftStartState.PromisedUntil"/> when the same process restarts the replica.
    /// </summary>
    public MonotonicTime PromisedUntil => _parts.Promise.Until;

    /// <summary>The target of the current leadership transfer; <see cref="ReplicaId.None"/> if no transfer is in progress.</summary>
    public ReplicaId TransferTarget => _parts.Transfer.Target;

    /// <summary>The index of the first entry in the log; the last index plus one if the log is empty.</summary>
    public LogIndex FirstIndex => _parts.Log.FirstIndex;

    /// <summary>The last entry of the log.</summary>
    public EntryId LastEntry => _parts.Log.LastEntry;

    /// <summary>The last entry that is locally durable.</summary>
    public LogIndex DurableIndex => _parts.Log.Durable;

    /// <summary>The last entry known to be committed.</summary>
    public LogIndex CommitIndex => _parts.Log.Commit;

    /// <summary>The last entry the state machine is known to have applied.</summary>
    public LogIndex AppliedIndex => _parts.Log.Applied;

    /// <summary>The configuration in force: as of <see cref="AppliedIndex"/>, or of a snapshot that is being installed.</summary>
    public GroupConfig Config => _parts.Tracker.Config;

    /// <summary>
    /// Whether the log holds a configuration change, committed or not, that this replica has not applied. If so, the group may already be using a newer
    /// configuration than <see cref="Config"/>.
    /// </summary>
    public bool HasNewerConfig => _parts.Log.LastConfigChange > _parts.Log.Applied;

    /// <summary>
    /// The index up to which every reachable member has the log, or will have it once its in-flight snapshot arrives. This is the last index if no member lags
    /// or this replica is not the leader.
    /// </summary>
    public LogIndex ServedIndex => _parts.Status.ServedIndex();

    /// <summary>Whether this replica could become leader now: it votes, it may lead, and no snapshot is being installed.</summary>
    public bool IsPromotable => _parts.Candidate.IsPromotable;

    /// <summary>Whether this replica has low election priority (see <see cref="Spared"/>).</summary>
    public bool IsSpared => Spared.Contains(Id);

    /// <summary>
    /// The number of ticks that may pass, without other input, before a tick must be delivered; at least 1. A driver of many groups can skip groups that are
    /// not due and report the skipped ticks with <see cref="PassTicks"/>.
    /// </summary>
    public int TicksUntilDue => _parts.Ticks.TicksUntilDue;

    /// <summary>Whether <see cref="TakeReady"/> would return any work.</summary>
    public bool HasReady => _parts.Ready.HasReady;

    /// <summary>
    /// The remaining bytes of committed entries that may be handed out for applying, in whole entries. <see cref="long.MaxValue"/> means no limit and is never
    /// decremented. A driver sets this to let a follower's state machine lag, which is safe because votes and acknowledgements depend only on the log.
    /// </summary>
    public long ApplyAllowanceBytes
    {
        get => _parts.Log.ApplyAllowanceBytes;
        set => _parts.Log.ApplyAllowanceBytes = value;
    }

    /// <summary>The last entry that the state machine is ready for; null if it takes all committed entries.</summary>
    internal LogIndex? ApplyLimit { get => _parts.Log.ApplyLimit; set => _parts.Log.ApplyLimit = value; }

    /// <summary>Set by the driver when the group has had no requests for a while. The leader of an idle group sends fewer heartbeats.</summary>
    public bool IsIdle
    {
        get => _parts.Heartbeats.IsIdle;
        set => _parts.Heartbeats.IsIdle = value;
    }

    /// <summary>
    /// Whether a caller on this replica is waiting for commits. The leader then notifies this replica of each commit immediately (see
    /// <see cref="RaftOptions.DelayCommitNotices"/>).
    /// </summary>
    public bool AwaitsCommits
    {
        get => _parts.Follower.AwaitsCommits;
        set => _parts.Follower.AwaitsCommits = value;
    }

    /// <summary>Whether this replica may campaign. A datacenter whose clock is too far off, or that is being drained, does not lead; it still votes.</summary>
    public bool MayLead
    {
        get => _parts.Preferences.MayLead;
        set => _parts.Preferences.MayLead = value;
    }

    /// <summary>
    /// The replica that should lead whenever it can, which is the one in the primary datacenter; <see cref="ReplicaId.None"/> for no preference. A leader
    /// transfers leadership to it once it has caught up.
    /// </summary>
    public ReplicaId PreferredLeader
    {
        get => _parts.Preferences.Preferred;
        set => _parts.Preferences.Preferred = value;
    }

    /// <summary>
    /// Members with low election priority, for example because their disks are full; empty if all members are equal. Such a "spared" replica should lead only
    /// if no other can, so it waits longer before it campaigns. It still campaigns, because it may be the only replica with a complete log.
    /// </summary>
    public IReadOnlyCollection<ReplicaId> Spared
    {
        get => _parts.Preferences.LowPriority;
        set => _parts.Preferences.LowPriority = value;
    }

    /// <summary>
    /// Members that may be log-only replicas, which hold the log but not the state. A leader never chooses one as its successor. Such a replica campaigns last,
    /// and leads only to replicate entries that the others lack.
    /// </summary>
    public IReadOnlyCollection<ReplicaId> Stateless
    {
        get => _parts.Preferences.LogOnly;
        set => _parts.Preferences.LogOnly = value;
    }

    /// <summary>
    /// The member most recently found to have lost entries that it had acknowledged; <see cref="ReplicaId.None"/> if there is none. It is either a follower of
    /// this leader or this replica itself, which has then stopped. The driver resets this property and arranges for the member to rejoin under a new id.
    /// </summary>
    public ReplicaId ForgetfulMember
    {
        get => _parts.Outbox.ForgetfulMember;
        set => _parts.Outbox.ForgetfulMember = value;
    }

    /// <summary>The offers of a leader.</summary>
    internal Leadership.CommitOfferer Offers => _parts.Offers;

    /// <summary>The lease of a follower. A follower that wants one must not be parked.</summary>
    internal Leases.ReadLease ReadLease => _parts.ReadLease;

    /// <summary>The role changes, for tests of single transitions.</summary>
    internal RoleTransitions Transitions => _parts.Transitions;

    /// <summary>The reads of the stored log that the driver must perform. There are none unless it sets <see cref="StoredPrev"/>.</summary>
    internal StoredAppendSender StoredAppends => _parts.StoredAppends;

    /// <inheritdoc cref="Log.RaftLog.StoredPrev"/>
    internal EntryId? StoredPrev { get => _parts.Log.StoredPrev; set => _parts.Log.StoredPrev = value; }

    /// <inheritdoc cref="Log.RaftLog.CatchUpIndex"/>
    internal LogIndex CatchUpIndex => _parts.Log.CatchUpIndex;

    /// <summary>Processes a message.</summary>
    /// <param name="now">The current time; read after the message arrived.</param>
    /// <param name="message">A message that was checked for damage and comes from a replica of this group, or from this replica itself.</param>
    public StepStatus Step(MonotonicTime now, in RaftMessage message)
    {
        _parts.Clock.AdvanceTo(now);
        return message.IsResponse && _parts.Tracker.Find(message.From) is null ? StepStatus.UnknownPeer : _parts.Messages.Step(message);
    }

    /// <summary>Processes one tick. After a pause, the driver delivers a single tick and never replays the missed ones.</summary>
    public void Tick(MonotonicTime now)
    {
        _parts.Clock.AdvanceTo(now);
        _parts.Ticks.Tick();
    }

    /// <summary>
    /// Accounts for skipped ticks. Call it before any input that arrived after them. Work that became due is done on the next <see cref="Tick"/>.
    /// </summary>
    /// <param name="count">The number of skipped ticks; not negative.</param>
    public void PassTicks(int count) => _parts.Ticks.Skip(count);

    /// <summary>
    /// Lets a proxy handle the heartbeats, if this is an awake follower that knows its leader, or an awake leader that has nothing to replicate to a majority.
    /// Call it only if <see cref="HasReady"/> is false. If it succeeds, <see cref="Unpark"/> must precede the next input and any use of the promise.
    /// </summary>
    /// <param name="proxy">A proxy that is not active.</param>
    internal bool TryPark(HeartbeatProxy proxy) => _parts.Parking.TryPark(proxy);

    /// <summary>Takes over from a proxy. Afterwards, call <see cref="PassTicks"/> with the ticks since the proxy last sent or answered a heartbeat.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="proxy">The proxy that was passed to <see cref="TryPark"/>.</param>
    internal void Unpark(MonotonicTime now, HeartbeatProxy proxy) => _parts.Parking.Unpark(now, proxy);

    /// <summary>Counts the responses that a proxy has recorded toward <see cref="LeaseEndAt"/>, without unparking. Intended for external checkers.</summary>
    /// <param name="proxy">The proxy of this replica. The call has no effect if it is not active.</param>
    internal void CountResponses(HeartbeatProxy proxy) => proxy.ApplyResponses(_parts.Tracker);

    /// <summary>Proposes one command.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="data">The command; not empty. The caller must not modify the bytes afterwards.</param>
    /// <exception cref="ArgumentException"><paramref name="data"/> is empty. Empty entries are reserved for the core.</exception>
    public ProposeResult Propose(MonotonicTime now, ReadOnlyMemory<byte> data)
    {
        if (data.IsEmpty)
        {
            throw new ArgumentException("A command must have at least one byte.", nameof(data));
        }

        return ProposeEntries(now, new[] { new Entry(Term.None, LogIndex.None, EntryType.Normal, data) });
    }

    /// <summary>Proposes a batch of commands. They get consecutive log indexes and are replicated to each follower together.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="commands">One or more non-empty commands. The caller must not modify the bytes afterwards.</param>
    /// <returns>One result for all of them.</returns>
    /// <exception cref="ArgumentException">There is no command, or an empty one.</exception>
    public ProposeResult Propose(MonotonicTime now, ReadOnlySpan<ReadOnlyMemory<byte>> commands)
    {
        if (commands.IsEmpty)
        {
            throw new ArgumentException("At least one command is required.", nameof(commands));
        }

        var entries = new Entry[commands.Length];
        for (var i = 0; i < commands.Length; i++)
        {
            if (commands[i].IsEmpty)
            {
                throw new ArgumentException("A command must have at least one byte.", nameof(commands));
            }

            entries[i] = new Entry(Term.None, LogIndex.None, EntryType.Normal, commands[i]);
        }

        return ProposeEntries(now, entries);
    }

    /// <summary>Proposes a membership change. Only one change may be in progress at a time.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="change">The change.</param>
    public ProposeResult ProposeConfigChange(MonotonicTime now, ConfigChange change) =>
        ProposeEntries(now, new[] { new Entry(Term.None, LogIndex.None, EntryType.ConfigChange, change.Encode()) });

    /// <summary>
    /// Requests the index that the state machine must have applied to serve a linearizable read. The result arrives as a <see cref="ReadState"/>. If leadership
    /// changes or a message is lost, no result arrives and the caller must retry.
    /// </summary>
    /// <param name="now">The current time; read after the request arrived.</param>
    /// <param name="requestId">Identifies the result. Must be unique among the pending requests of this replica.</param>
    /// <returns>False if no leader is known; no result will arrive.</returns>
    public bool ReadIndex(MonotonicTime now, ulong requestId)
    {
        _parts.Clock.AdvanceTo(now);
        _parts.Hibernator.Wake();
        return _parts.Reads.TryRequest(requestId);
    }

    /// <summary>Whether this replica may answer a read from its state machine at once: it leads, its lease is valid at <paramref name="now"/>, and
    /// its state machine has applied an entry of its own term and everything committed (invariant "lease safety").</summary>
    /// <param name="now">The current time; read after the request arrived, so that a lease that was valid then covers the read.</param>
    public bool HasLeaseForReads(MonotonicTime now)
    {
        _parts.Clock.AdvanceTo(now);
        return _parts.Reads.CanReadLocally;
    }

    /// <summary>
    /// Returns the time at which this replica's lease expires unless it is renewed or released first. Has no side effects; intended for external checkers.
    /// </summary>
    /// <param name="now">The current time; not earlier than the time of the last input.</param>
    /// <returns>Null if no lease is held at <paramref name="now"/>, or if leases are not based on promises.</returns>
    public MonotonicTime? LeaseEndAt(MonotonicTime now) => _parts.Leases.LeaseEndAt(now);

    /// <summary>Takes the pending effects. Each effect is returned only once.</summary>
    /// <param name="ready">Receives the effects. The driver must have finished processing its previous contents.</param>
    /// <exception cref="InvalidOperationException">Storage is synchronous and the Ready taken before was not advanced.</exception>
    public void TakeReady(Ready ready) => _parts.Ready.Take(ready);

    /// <summary>With synchronous storage, reports that the driver has performed all effects of a Ready.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="ready">The Ready that was taken last.</param>
    /// <exception cref="InvalidOperationException">The Ready is not the one that was taken last, or storage is asynchronous.</exception>
    public void Advance(MonotonicTime now, Ready ready)
    {
        _parts.Ready.Finish(ready);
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
        _parts.Clock.AdvanceTo(now);
        _parts.Acknowledgements.DeliverOwnMessages(ready);
        _parts.Acknowledgements.HandleDurable(ready.Acknowledgement);
    }

    /// <summary>Reports that the state machine has applied entries.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="entries">The <see cref="Ready.CommittedEntries"/> of a Ready, after those of all earlier ones.</param>
    public void AcknowledgeApply(MonotonicTime now, ReadOnlyMemory<Entry> entries)
    {
        _parts.Clock.AdvanceTo(now);
        _parts.Acknowledgements.HandleApplied(entries.Span);
    }

    /// <summary>
    /// Applies a committed configuration change. The driver calls this method for each entry of type <see cref="EntryType.ConfigChange"/> in
    /// <see cref="Ready.CommittedEntries"/>, in order, before it acknowledges them.
    /// </summary>
    /// <param name="now">The current time.</param>
    /// <param name="change">The decoded entry.</param>
    /// <returns>The new configuration.</returns>
    /// <exception cref="InvariantViolationException">The change is invalid. Leaders reject invalid changes, so a committed one indicates a bug.</exception>
    public GroupConfig ApplyConfigChange(MonotonicTime now, ConfigChange change)
    {
        _parts.Clock.AdvanceTo(now);
        var error = ConfigChanger.TryApply(_parts.Tracker.Config, change, out var next);
        Invariant.Check(error == ConfigChangeError.None, $"a committed configuration change does not fit {_parts.Tracker.Config}: {error}");
        _parts.Tracker.SwitchTo(next, _parts.Log.LastIndex);
        _parts.Leader.HandleNewConfig();
        return next;
    }

    /// <summary>
    /// Starts a campaign, unless this replica is already the leader or is not promotable. If a vote promise is active, the campaign starts when the promise
    /// expires, unless a message from a leader arrives first. With promise-based leases, the request is repeated every heartbeat interval for one election
    /// timeout, because voters do not respond until their own promises expire.
    /// </summary>
    /// <param name="now">The current time.</param>
    public void Campaign(MonotonicTime now)
    {
        _parts.Clock.AdvanceTo(now);
        _parts.Hibernator.Wake();
        _parts.ElectionTimer.RequestCampaign();
        _parts.Candidate.Campaign(isTransfer: false);
    }

    /// <summary>
    /// Reports to a follower that its link to the leader is broken, so that it need not wait for a full election timeout. The follower still waits for its vote
    /// promise to expire and for its turn in the campaign order.
    /// </summary>
    /// <param name="now">The current time.</param>
    public void SuspectLeader(MonotonicTime now)
    {
        _parts.Clock.AdvanceTo(now);
        _parts.Follower.SuspectLeader();
    }

    /// <summary>
    /// Requests a leadership transfer to <paramref name="target"/>. A follower forwards the request to its leader. The call has no effect if no leader is known
    /// or the target is not a voter. Proposals are rejected during a transfer, and the transfer is aborted after an election timeout.
    /// </summary>
    /// <param name="now">The current time.</param>
    /// <param name="target">The replica that should become leader.</param>
    public void TransferLeadership(MonotonicTime now, ReplicaId target)
    {
        _parts.Clock.AdvanceTo(now);
        _parts.Hibernator.Wake();
        _parts.Transfer.Request(target);
    }

    /// <summary>
    /// Finds a voter that could lead immediately: it has responded recently, and its durable log is as long as the leader's. The preferred leader ranks first,
    /// and members with low election priority rank last. Returns <see cref="ReplicaId.None"/> if there is no such voter or this replica is not the leader.
    /// </summary>
    public ReplicaId FindSuccessor() => _parts.Successors.FindImmediateSuccessor();

    /// <summary>
    /// Finds a voter that can take over from a leader with low election priority once its in-flight entries arrive. The voter must have normal priority, have
    /// responded recently, and hold all committed entries. The preferred leader ranks first. Returns <see cref="ReplicaId.None"/> if there is no such voter or
    /// this replica is not the leader.
    /// </summary>
    public ReplicaId FindRelief() => _parts.Successors.FindNormalPrioritySuccessor();

    /// <summary>Reports that messages to a member may have been lost. The leader probes the member before it sends more entries.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="peer">The member.</param>
    public void ReportUnreachable(MonotonicTime now, ReplicaId peer)
    {
        _parts.Clock.AdvanceTo(now);
        _parts.Leader.HandleUnreachable(peer);
    }

    /// <summary>Reports the result of a snapshot transfer to the leader.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="peer">The member it was sent to.</param>
    /// <param name="isDelivered">Whether the member received the whole snapshot.</param>
    public void ReportSnapshot(MonotonicTime now, ReplicaId peer, bool isDelivered)
    {
        _parts.Clock.AdvanceTo(now);
        _parts.Leader.HandleSnapshotResult(peer, isDelivered);
    }

    /// <summary>
    /// Starts the hibernation handshake of an idle group. It ends in <see cref="HibernationPhase.Asleep"/>, or is abandoned if a request arrives, a member
    /// rejects it, or an election timeout passes.
    /// </summary>
    /// <param name="now">The current time.</param>
    /// <param name="unreachable">Members that are known to be down. The leader does not wait for them.</param>
    /// <returns>False, with no effect, if this replica is not the leader, is not idle, or a reachable member does not hold the whole log.</returns>
    public bool TryHibernate(MonotonicTime now, IReadOnlyCollection<ReplicaId> unreachable)
    {
        _parts.Clock.AdvanceTo(now);
        return _parts.Hibernator.TryBeginHandshake(unreachable);
    }

    /// <summary>
    /// Puts a non-voting replica to sleep if it has not heard from a leader for an election timeout. No other replica depends on it, and it has no leader to
    /// perform the handshake with. Its vote promise remains in effect.
    /// </summary>
    /// <param name="now">The current time.</param>
    /// <returns>False, with no effect, if this replica is a voter, has recently heard from a leader, or has unfinished work.</returns>
    public bool TryDoze(MonotonicTime now)
    {
        _parts.Clock.AdvanceTo(now);
        return _parts.Hibernator.TrySleepWithoutLeader();
    }

    /// <summary>Wakes a sleeping replica. A leader resumes sending heartbeats, and a follower expects one within an election timeout.</summary>
    /// <param name="now">The current time.</param>
    public void Wake(MonotonicTime now)
    {
        _parts.Clock.AdvanceTo(now);
        _parts.Hibernator.Wake();
    }

    /// <summary>Returns the term of an entry, including the entry before <see cref="FirstIndex"/>; null if the log does not hold the entry.</summary>
    public Term? TermAt(LogIndex index) => _parts.Log.TermAt(index);

    /// <summary>Returns entries of the log.</summary>
    /// <param name="first">At or after <see cref="FirstIndex"/>.</param>
    /// <param name="last">At or before the last entry; below <paramref name="first"/> for none.</param>
    public ReadOnlyMemory<Entry> Entries(LogIndex first, LogIndex last) => _parts.Log.Slice(first, last);

    /// <summary>
    /// Drops a prefix of the log from memory. Storage drops it only once a durable snapshot covers it (invariant "snapshot before truncation"). A member that
    /// later needs these entries is sent a snapshot, which the caller's <see cref="ISnapshotSource"/> must be able to provide.
    /// </summary>
    /// <param name="last">The last entry to drop. It must have been applied.</param>
    /// <exception cref="ArgumentOutOfRangeException">The entry was dropped already, or is not applied.</exception>
    public void Compact(LogIndex last) => _parts.Log.Compact(last);

    /// <summary>Returns the last entry that a member is known to hold durably; null if this replica is not the leader or the id is not a member.</summary>
    public LogIndex? MatchIndexOf(ReplicaId member) => _parts.Status.MatchIndexOf(member);

    /// <summary>
    /// Returns the number of members, including learners, that the leader knows to hold an entry durably; 0 if this replica is not the leader.
    /// </summary>
    public int CountDurableCopies(LogIndex index) => _parts.Status.CountDurableCopies(index);

    /// <summary>
    /// Returns the index up to which every member is known to hold the log durably; <see cref="LogIndex.None"/> if this replica is not the leader.
    /// </summary>
    /// <param name="countSilent">Whether to include members that have not responded recently. They may need the missing entries when they return.</param>
    public LogIndex HeldByAll(bool countSilent) => _parts.Status.HeldByAll(countSilent);

    /// <summary>Whether <see cref="AwaitsCommits"/> is set on this replica or, as far as a leader knows, on a follower.</summary>
    internal bool DoesAnyMemberAwaitCommits() => AwaitsCommits || _parts.Status.DoesFollowerAwaitCommits();

    /// <summary>Returns the bounds of a read that has arrived by <paramref name="now"/>; null if this replica has no lease of either kind.</summary>
    internal ReadBounds? FindReadBounds(MonotonicTime now)
    {
        _parts.Clock.AdvanceTo(now);
        return _parts.Reads.Bounds;
    }

    /// <summary>As <see cref="ReadIndex"/>, for a follower that serves the read itself. Its term can save the leader a round.</summary>
    /// <returns>The id of the result, which no earlier instance of this replica has used; null if no leader is known.</returns>
    internal ulong? ReadIndexAsFollower(MonotonicTime now, ulong sequence)
    {
        Wake(now);
        var id = _parts.Nonce.Value + sequence;
        return _parts.Reads.TryRequest(id, confirmsTerm: true) ? id : null;
    }

    /// <summary>Passes in the result of a read of the stored log. The term is that of the previous entry, or null if the read has failed.</summary>
    internal void CompleteStoredRead(MonotonicTime now, in StoredRead read, Term? previousTerm, ReadOnlyMemory<Entry> entries)
    {
        _parts.Clock.AdvanceTo(now);
        if (_parts.StoredAppends.Complete(read, previousTerm, entries) is { } member)
        {
            _parts.Appends.FillWindow(member);
        }
    }

    /// <summary>Whether the entries after an index that could be applied, but are not, exceed a size.</summary>
    internal bool HasApplyBacklog(LogIndex after, long bytes) => _parts.Log.HasApplyBacklog(after, bytes);

    /// <summary>Proposes entries that have no term and index yet. Empty entries are allowed.</summary>
    internal ProposeResult ProposeEntries(MonotonicTime now, ReadOnlyMemory<Entry> entries)
    {
        _parts.Clock.AdvanceTo(now);
        _parts.Hibernator.Wake();
        return _parts.Proposer.Propose(entries);
    }

    /// <summary>Reports that writes are durable, without delivering any messages.</summary>
    internal void AcknowledgeAppend(MonotonicTime now, AppendAcknowledgement acknowledgement)
    {
        _parts.Clock.AdvanceTo(now);
        _parts.Acknowledgements.HandleDurable(acknowledgement);
    }

    /// <summary>
    /// Forgets the current leader, so that this follower may vote for another candidate before its election timeout. Vote promises still apply.
    /// </summary>
    internal void ForgetLeader(MonotonicTime now)
    {
        _parts.Clock.AdvanceTo(now);
        _parts.Follower.ForgetLeader();
    }

    /// <summary>Returns the leader's replication progress for a member; null if the replica is not a member.</summary>
    internal Progress? FindProgress(ReplicaId id) => _parts.Tracker.Find(id);

    /// <summary>Overrides the current election timeout.</summary>
    internal void SetElectionTimeout(int ticks) => _parts.ElectionTimer.TimeoutTicks = ticks;

    /// <summary>Adapts the election timeout and the idle heartbeats to the round trip between the members. Leases and promises keep their length.</summary>
    internal void AdaptTimers(TimeSpan roundTrip)
    {
        _parts.ElectionTimer.AdaptTo(roundTrip);
        _parts.Heartbeats.AdaptTo(roundTrip);
    }

    /// <summary>Sets the factor of the limits on the appends in flight and on uncommitted bytes.</summary>
    internal void ScaleWindows(int factor) => _parts.Tracker.WindowFactor = factor;

    /// <inheritdoc cref="Roles.Leader.SuspectFollowers"/>
    internal void SuspectFollowers() => _parts.Leader.SuspectFollowers();

    /// <summary>Sets the role and nothing else, for tests of single transitions.</summary>
    internal void SetRole(RaftRole role) => _parts.Self.Role = role;
}
