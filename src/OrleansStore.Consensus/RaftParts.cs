using OrleansStore.Consensus.Driving;
using OrleansStore.Consensus.Leadership;
using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Reads;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.Roles;
using OrleansStore.Consensus.State;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus;

/// <summary>Creates the classes that do the work of a <see cref="RaftCore"/>, and restores their state from storage.</summary>
/// <remarks>Each part is given only parts that were created before it, so calls between them never form a cycle.</remarks>
internal sealed class RaftParts
{
    public RaftParts(RaftOptions options, RaftStartState state, ISnapshotSource snapshots, IRandomSource random, MonotonicTime now)
    {
        Clock = new InputClock(now);
        Self = new ReplicaState(options.Id, state.HardState.Term, state.HardState.Vote);
        Log = LoadLog(state, options.MaxApplyingBytes);
        Tracker = new ProgressTracker(options.MaxInflightMessages, options.MaxInflightBytes);
        Tracker.SwitchTo(state.Config, Log.LastIndex);
        ElectionTimer = new ElectionTimer(options, random);
        Outbox = new Outbox(Self);

        // Raft thesis, section 6.4.1: a restarted voter has forgotten its promise, so it acts as if it had just given one.
        Promise = new VoterPromise(options.LeaseDuration, state.PromisedUntil ?? now + options.LeaseDuration);
        var lease = new LeaderLease(options.TrustedLeaseDuration);
        Leases = new LeaseRules(options, Clock, Self, Tracker, ElectionTimer, lease, Promise);

        Nonce = new InstanceNonce(random);
        ReadLease = new ReadLease(options, Clock, Nonce, Self, Log, Tracker, Outbox);
        var holders = new ReadLeaseHolders(options.LeaseDuration, Clock);
        var offered = new OfferedCommit(Self, Log);
        var readQueue = new ReadIndexQueue();
        StoredAppends = new StoredAppendSender(Clock, Self, Log, Tracker, Outbox);
        var appends = Appends = new AppendSender(options, Clock, Log, Tracker, StoredAppends, snapshots, Outbox);
        Heartbeats = new HeartbeatSender(options, Clock, Self, Log, Tracker, readQueue, Outbox);
        Status = new ReplicationStatus(Self, Log, Tracker, Preferences);

        var pendingConfig = new PendingConfigChange(Log, Tracker);
        Transfer = new LeadershipTransfer(Self, Log, Tracker, ElectionTimer, lease, holders, appends, Outbox);
        Successors = new SuccessorFinder(Self, Log, Tracker, Preferences, pendingConfig, Transfer);
        var preferredLeader = new PreferredLeaderPolicy(options, Preferences, pendingConfig, Successors, Transfer);
        Proposer = new Proposer(options, Self, Log, Tracker, pendingConfig, Transfer, holders, appends, Outbox);
        Offers = new CommitOfferer(Self, Log, Tracker, pendingConfig, holders, Outbox);
        Reads = new LinearizableReads(options, Clock, Self, Log, Tracker, readQueue, Leases, ReadLease, Offers, Heartbeats, Outbox);
        var replicator = new Replicator(options, Clock, Self, Log, Tracker, pendingConfig, appends, Heartbeats, holders, Offers, Reads, Transfer);

        Transitions = new RoleTransitions(
            Clock, Self, Log, Tracker, ElectionTimer, lease, ReadLease, holders, Offers, offered, Heartbeats, Reads, Proposer, Transfer, preferredLeader);
        var commitIndex = new VoteCommitIndex(options, Self, Log, Transitions);
        var voter = new Voter(Self, Log, Tracker, ElectionTimer, commitIndex, Outbox);
        Candidate = new Candidate(options, Self, Log, Tracker, Preferences, ElectionTimer, Leases, commitIndex, Transitions, appends, Outbox);
        Follower = new Follower(options, Clock, Self, Log, Tracker, Preferences, ElectionTimer, Promise, Transfer, Transitions, Candidate, Outbox);
        Hibernator = new Hibernator(
            options, Clock, Self, Log, Tracker, ElectionTimer, lease, holders, Promise, Heartbeats, Reads, Transfer, Transitions, Outbox);
        Leader = new Leader(
            options, Self, Tracker, ElectionTimer, Heartbeats, replicator, Reads, Proposer, Transfer, preferredLeader, Transitions, Hibernator, Outbox);

        var granter = new ReadLeaseGranter(Clock, Self, Log, Tracker, Leases, Promise, holders, pendingConfig, Transfer, Offers, Reads, Outbox);
        Messages = new MessageDispatcher(
            options, Self, Leases, ReadLease, granter, offered, Reads, Proposer, Transfer, Transitions, voter, Candidate, Follower, Leader, Hibernator, Outbox);
        Ticks = new TickDispatcher(Self, ElectionTimer, ReadLease, Heartbeats, Candidate, Leader);
        Parking = new ParkingHandler(options, Clock, Self, Log, Tracker, ElectionTimer, Promise, Heartbeats, preferredLeader, Hibernator, Ticks, Outbox);
        Acknowledgements = new AcknowledgementHandler(Self, Log, offered, Proposer, Messages, Outbox);

        // The initial role is not a change that the first Ready must report.
        Transitions.BecomeFollower(Self.Term, ReplicaId.None);
        Ready = new ReadyBuilder(options, Self, Log, Outbox);
    }

    public InputClock Clock { get; }

    public ReplicaState Self { get; }

    public LeaderPreferences Preferences { get; } = new();

    public ElectionTimer ElectionTimer { get; }

    public Outbox Outbox { get; }

    public RaftLog Log { get; }

    public ProgressTracker Tracker { get; }

    public VoterPromise Promise { get; }

    public LeaseRules Leases { get; }

    public InstanceNonce Nonce { get; }

    public ReadLease ReadLease { get; }

    public CommitOfferer Offers { get; }

    public StoredAppendSender StoredAppends { get; }

    public AppendSender Appends { get; }

    public HeartbeatSender Heartbeats { get; }

    public ReplicationStatus Status { get; }

    public SuccessorFinder Successors { get; }

    public LeadershipTransfer Transfer { get; }

    public Proposer Proposer { get; }

    public LinearizableReads Reads { get; }

    public RoleTransitions Transitions { get; }

    public Candidate Candidate { get; }

    public Follower Follower { get; }

    public Leader Leader { get; }

    public Hibernator Hibernator { get; }

    public MessageDispatcher Messages { get; }

    public TickDispatcher Ticks { get; }

    public ParkingHandler Parking { get; }

    public AcknowledgementHandler Acknowledgements { get; }

    public ReadyBuilder Ready { get; }

    private static RaftLog LoadLog(RaftStartState state, long maxApplyingBytes)
    {
        var log = new RaftLog(state.Compacted, state.Entries.Span, maxApplyingBytes);
        if (state.HardState != HardState.Empty)
        {
            var commit = state.HardState.Commit;
            Invariant.Check(
                commit >= log.Commit && commit <= log.LastIndex,
                $"commit {commit} is outside the log [{log.Commit}, {log.LastIndex}]: durable entries were lost");
            log.CommitTo(commit);
        }

        if (state.Applied > LogIndex.None)
        {
            log.MarkApplied(state.Applied, 0);
        }

        return log;
    }
}
