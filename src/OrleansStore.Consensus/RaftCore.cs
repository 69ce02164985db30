using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Reads;
using OrleansStore.Consensus.Replication;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus;

/// <summary>One replica of a Raft group, without IO: inputs go in, effects come out as a <see cref="Ready"/>.</summary>
/// <remarks>
/// <para>Every input carries <c>now</c>, a reading of the driver's monotonic clock that never decreases. Leases and vote promises compare these readings; ticks
/// only pace elections and heartbeats. The core never reads a clock, creates its own randomness, blocks, or allocates per heartbeat.</para>
/// <para>The class is not thread-safe, so the driver must serialize its calls. If any member throws <see cref="InvariantViolationException"/>, the replica must
/// stop permanently.</para>
/// </remarks>
public sealed partial class RaftCore
{
    private readonly RaftOptions _options;
    private readonly IRandomSource _random;
    private readonly ISnapshotSource _snapshots;
    private readonly RaftLog _log;
    private readonly ProgressTracker _tracker;
    private readonly LeaderLease _lease;
    private readonly ReadIndexQueue _reads = new();

    // Invariant: these never decrease.
    private MonotonicTime _now;
    private Term _term;

    // Invariant: set once per term (Raft figure 2, votedFor).
    private ReplicaId _vote;
    private RaftRole _role;
    private ReplicaId _leader;
    private VoterPromise _promise;

    private int _electionElapsedTicks;
    private int _heartbeatElapsedTicks;

    // Whether a follower may be unaware of the latest commit index, with no message in flight that carries it.
    private bool _owesCommitNotice;
    private int _electionTimeoutTicks;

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

        _options = options;
        _snapshots = snapshots;
        _random = random;
        _now = now;
        _log = new RaftLog(state.Compacted, state.Entries.Span, options.MaxApplyingBytes);
        _tracker = new ProgressTracker(options.MaxInflightMessages, options.MaxInflightBytes);
        _lease = new LeaderLease(options.TrustedLeaseDuration);

        // Raft thesis, section 6.4.1: a restarted voter has forgotten its promise, so it acts as if it had just given one.
        _promise = new VoterPromise(options.LeaseDuration, state.PromisedUntil ?? now + options.LeaseDuration);
        _tracker.SwitchTo(state.Config, _log.LastIndex);
        LoadHardState(state.HardState);
        if (state.Applied > LogIndex.None)
        {
            _log.MarkApplied(state.Applied, 0);
        }

        BecomeFollower(_term, ReplicaId.None);
        _lastSoftState = SoftState;
        _lastHardState = HardState;
    }

    /// <summary>The id of this replica.</summary>
    public ReplicaId Id => _options.Id;

    /// <summary>The current term.</summary>
    public Term Term => _term;

    /// <summary>The candidate this replica voted for in the current term; <see cref="ReplicaId.None"/> if it has not voted.</summary>
    public ReplicaId Vote => _vote;

    /// <summary>The role of this replica.</summary>
    public RaftRole Role => _role;

    /// <summary>The leader of the current term; <see cref="ReplicaId.None"/> while it is not known.</summary>
    public ReplicaId Leader => _leader;

    /// <summary>The last entry known to be committed.</summary>
    public LogIndex CommitIndex => _log.Commit;

    /// <summary>The last entry the state machine is known to have applied.</summary>
    public LogIndex AppliedIndex => _log.Applied;

    /// <summary>
    /// The remaining bytes of committed entries that may be handed out for applying, in whole entries. <see cref="long.MaxValue"/> means no limit and is never
    /// decremented. A driver sets this to let a follower's state machine lag, which is safe because votes and acknowledgements depend only on the log.
    /// </summary>
    public long ApplyAllowanceBytes
    {
        get => _log.ApplyAllowanceBytes;
        set => _log.ApplyAllowanceBytes = value;
    }

    /// <summary>Set by the driver when the group has had no requests for a while. The leader of an idle group sends fewer heartbeats.</summary>
    public bool IsIdle { get; set; }

    /// <summary>
    /// Whether a caller on this replica is waiting for commits. The leader then notifies this replica of each commit immediately (see
    /// <see cref="RaftOptions.DelayCommitNotices"/>).
    /// </summary>
    public bool AwaitsCommits { get; set; }

    /// <summary>The index of the first entry in the log; the last index plus one if the log is empty.</summary>
    public LogIndex FirstIndex => _log.FirstIndex;

    /// <summary>The last entry of the log.</summary>
    public EntryId LastEntry => _log.LastEntry;

    /// <summary>The last entry that is locally durable.</summary>
    public LogIndex DurableIndex => _log.Durable;

    /// <summary>The configuration in force: as of <see cref="AppliedIndex"/>, or of a snapshot that is being installed.</summary>
    public GroupConfig Config => _tracker.Config;

    /// <summary>
    /// Whether the log holds a configuration change, committed or not, that this replica has not applied. If so, the group may already be using a newer
    /// configuration than <see cref="Config"/>.
    /// </summary>
    public bool HasNewerConfig => _log.LastConfigChange > _log.Applied;

    /// <summary>Role and leader.</summary>
    public SoftState SoftState => new(_role, _leader);

    /// <summary>Term, vote and commit index.</summary>
    public HardState HardState => new(_term, _vote, _log.Commit);

    /// <summary>
    /// The time until which this replica grants no vote. Pass it as <see cref="RaftStartState.PromisedUntil"/> when the same process restarts the replica.
    /// </summary>
    public MonotonicTime PromisedUntil => _promise.Until;

    private int HeartbeatTicks => IsIdle ? _options.IdleHeartbeatTicks : _options.HeartbeatTicks;

    /// <summary>Returns the leader's replication progress for a member; null if the replica is not a member.</summary>
    internal Progress? FindProgress(ReplicaId id) => _tracker.Find(id);

    /// <summary>Processes one tick. After a pause, the driver delivers a single tick and never replays the missed ones.</summary>
    public void Tick(MonotonicTime now)
    {
        Observe(now);
        if (_hibernation == HibernationPhase.Asleep)
        {
            return;
        }

        if (_role == RaftRole.Leader)
        {
            TickLeader();
        }
        else
        {
            TickElection();
        }
    }

    /// <summary>
    /// The number of ticks that may pass, without other input, before a tick must be delivered; at least 1. A driver of many groups can skip groups that are
    /// not due and report the skipped ticks with <see cref="PassTicks"/>.
    /// </summary>
    public int TicksUntilDue => (_hibernation, _role) switch
    {
        (HibernationPhase.Asleep, _) => int.MaxValue,
        (HibernationPhase.Awake, RaftRole.Leader) when !_owesCommitNotice =>
            Math.Max(1, Math.Min(HeartbeatTicks - _heartbeatElapsedTicks, _options.ElectionTimeoutTicks - _electionElapsedTicks)),
        (HibernationPhase.Awake, RaftRole.Follower) when _insistsForTicks == 0 =>
            Math.Max(1, Math.Min(_electionTimeoutTicks, _options.ElectionTimeoutTicks) - _electionElapsedTicks),
        _ => 1,
    };

    /// <summary>
    /// Accounts for skipped ticks. Call it before any input that arrived after them. Work that became due is done on the next <see cref="Tick"/>.
    /// </summary>
    /// <param name="count">The number of skipped ticks; not negative.</param>
    public void PassTicks(int count)
    {
        Invariant.Check(count >= 0, $"{count} ticks cannot have passed");
        if (_hibernation != HibernationPhase.Asleep)
        {
            _electionElapsedTicks += count;
            _heartbeatElapsedTicks += count;
        }
    }

    /// <summary>Returns the term of an entry, including the entry before <see cref="FirstIndex"/>; null if the log does not hold the entry.</summary>
    public Term? TermAt(LogIndex index) => _log.TermAt(index);

    /// <summary>Returns entries of the log.</summary>
    /// <param name="first">At or after <see cref="FirstIndex"/>.</param>
    /// <param name="last">At or before the last entry; below <paramref name="first"/> for none.</param>
    public ReadOnlyMemory<Entry> Entries(LogIndex first, LogIndex last) => _log.Slice(first, last);

    /// <summary>
    /// Returns the number of members, including learners, that the leader knows to hold an entry durably; 0 if this replica is not the leader.
    /// </summary>
    public int CountDurableCopies(LogIndex index)
    {
        var copies = 0;
        if (_role == RaftRole.Leader)
        {
            foreach (var member in _tracker.Members)
            {
                copies += !member.HasForgotten && member.Match >= index ? 1 : 0;
            }
        }

        return copies;
    }

    /// <summary>
    /// The index up to which every reachable member has the log, or will have it once its in-flight snapshot arrives. This is the last index if no member lags
    /// or this replica is not the leader.
    /// </summary>
    public LogIndex ServedIndex
    {
        get
        {
            var served = _log.LastEntry.Index;
            foreach (var member in _role == RaftRole.Leader ? _tracker.Members : [])
            {
                if (Spared.Contains(member.Id))
                {
                    // A member with low election priority may be unable to accept entries for a long time.
                    continue;
                }

                // Ignore members that are probed and do not respond. Also ignore members behind the start of the log, which need another snapshot anyway.
                var has = member.State switch
                {
                    ProgressState.Replicate => member.Match,
                    ProgressState.Snapshot when member.PendingSnapshot != LogIndex.None => member.PendingSnapshot,
                    ProgressState.Probe when member.RecentActive => member.Next.Previous,
                    _ => served,
                };
                served = has < served && has >= _log.Prev.Index ? has : served;
            }

            return served;
        }
    }

    /// <summary>
    /// The member most recently found to have lost entries that it had acknowledged; <see cref="ReplicaId.None"/> if there is none. It is either a follower of
    /// this leader or this replica itself, which has then stopped. The driver resets this property and arranges for the member to rejoin under a new id.
    /// </summary>
    public ReplicaId ForgetfulMember { get; set; }

    /// <summary>
    /// Returns the index up to which every member is known to hold the log durably; <see cref="LogIndex.None"/> if this replica is not the leader.
    /// </summary>
    /// <param name="countSilent">Whether to include members that have not responded recently. They may need the missing entries when they return.</param>
    public LogIndex HeldByAll(bool countSilent)
    {
        if (_role != RaftRole.Leader)
        {
            return LogIndex.None;
        }

        var held = _log.Durable;
        foreach (var member in _tracker.Members)
        {
            var counts = countSilent || member.RecentActive || member.State == ProgressState.Snapshot;
            held = counts && member.Match < held ? member.Match : held;
        }

        return held;
    }

    /// <summary>Returns the last entry that a member is known to hold durably; null if this replica is not the leader or the id is not a member.</summary>
    public LogIndex? MatchIndexOf(ReplicaId member) => _role == RaftRole.Leader ? _tracker.Find(member)?.Match : null;

    /// <summary>
    /// Drops a prefix of the log from memory. Storage drops it only once a durable snapshot covers it (invariant "snapshot before truncation"). A member that
    /// later needs these entries is sent a snapshot, which the caller's <see cref="ISnapshotSource"/> must be able to provide.
    /// </summary>
    /// <param name="last">The last entry to drop. It must have been applied.</param>
    /// <exception cref="ArgumentOutOfRangeException">The entry was dropped already, or is not applied.</exception>
    public void Compact(LogIndex last) => _log.Compact(last);

    private void Observe(MonotonicTime now)
    {
        Invariant.Check(now >= _now, $"the clock went back from {_now} to {now}");
        _now = now;
    }

    private void LoadHardState(HardState state)
    {
        if (state == HardState.Empty)
        {
            return;
        }

        Invariant.Check(
            state.Commit >= _log.Commit && state.Commit <= _log.LastIndex,
            $"commit {state.Commit} is outside the log [{_log.Commit}, {_log.LastIndex}]: durable entries were lost");
        _term = state.Term;
        _durableTerm = state.Term;
        _vote = state.Vote;
        _log.CommitTo(state.Commit);
    }

    /// <summary>Clears all state of the previous role in preparation for a new one.</summary>
    private void Reset(Term term)
    {
        Invariant.Check(term >= _term, $"the term would fall from {_term} to {term}");
        if (term != _term)
        {
            _term = term;
            _vote = ReplicaId.None;
            _lastLeaderSend = null;
        }

        _leader = ReplicaId.None;
        _electionElapsedTicks = 0;
        _heartbeatElapsedTicks = 0;
        _owesCommitNotice = false;
        DrawElectionTimeout();
        _transferTarget = ReplicaId.None;
        _pendingConfigIndex = LogIndex.None;
        _uncommittedBytes = 0;
        _hibernation = HibernationPhase.Awake;
        _lease.Forfeit();
        _reads.Clear();
        _earlyReads.Clear();
        _tracker.ForgetVotes();
        foreach (var member in _tracker.Members)
        {
            member.Reset(member.Id == Id ? _log.LastIndex : LogIndex.None, _log.LastIndex.Next);
        }
    }

    /// <summary>Sets the role and nothing else, for tests of single transitions.</summary>
    internal void SetRole(RaftRole role) => _role = role;

    internal void BecomeFollower(Term term, ReplicaId leader)
    {
        Reset(term);
        _role = RaftRole.Follower;
        _leader = leader;
    }

    internal void BecomePreCandidate()
    {
        Invariant.Check(_role != RaftRole.Leader, "a leader does not campaign");

        // Neither the term nor the vote changes, which is the purpose of a pre-vote.
        _tracker.ForgetVotes();
        _leader = ReplicaId.None;
        _role = RaftRole.PreCandidate;
    }

    internal void BecomeCandidate()
    {
        Invariant.Check(_role != RaftRole.Leader, "a leader does not campaign");
        Reset(_term.Next);
        _vote = Id;
        _role = RaftRole.Candidate;
    }

    internal void BecomeLeader()
    {
        Invariant.Check(_role != RaftRole.Follower, "a follower does not lead without an election");
        Reset(_term);
        _role = RaftRole.Leader;
        _leader = Id;
        _insistsForTicks = 0;

        // A replica that has just transferred leadership, because it is stopping or must not lead, still responds for a short time. Delay any transfer back to
        // it, because the attempt would forfeit the lease for this term.
        _ticksToNextOffer = Math.Max(_ticksToNextOffer, _options.ElectionTimeoutTicks);
        _lease.BeginTerm(_now);
        if (_tracker.Find(Id) is { } self)
        {
            self.BecomeReplicate();
            self.RecentActive = true;
        }

        // There may be a configuration change among the entries that are not applied yet; wait for all of them before proposing one.
        _pendingConfigIndex = _log.LastIndex;

        // Raft section 8: the leader must commit an entry of its own term to learn which entries are committed.
        var opened = TryAppendOwn([new Entry(_term, _log.LastIndex.Next, EntryType.Normal, default)]);
        Invariant.Check(opened, "the empty entry that opens a term counts for no bytes");
    }
}
