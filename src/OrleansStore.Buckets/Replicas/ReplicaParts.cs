using OrleansStore.Buckets.Replicas.Leader;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Buckets.Replicas.Members;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.Replicas.Raft;
using OrleansStore.Buckets.Replicas.Repair;
using OrleansStore.Buckets.Replicas.Requests;
using OrleansStore.Buckets.Replicas.Sleep;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Buckets.Replicas.Tables;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <summary>Creates the parts of a <see cref="BucketReplica"/> and connects them. Each part depends only on parts that are created before it.</summary>
/// <remarks>Only the replica uses this class. A part receives its collaborators through its constructor.</remarks>
internal sealed class ReplicaParts
{
    public ReplicaParts(
        RaftCore core, ReplicaEffects effects, BucketReplicaOptions options, RaftStartState start, BucketState state, RaftSnapshot? snapshot, WallTime? dueTime,
        ReplicaTime time)
    {
        // The state and the inputs of the driver.
        Applied = new AppliedState(core.Id, state, start.Applied, core.TermAt(start.Applied) ?? snapshot?.Metadata.Term ?? Term.None);
        Clock = new ReplicaClock(Applied, time);
        Replay = new DeferredReplay(core, Applied, Conditions);
        Uncommitted = new UncommittedState(core, Applied);
        var background = new BackgroundReads(effects);
        var pendingSplit = new PendingSplit(core, Applied);
        Prefetcher = new Prefetcher(core, Applied, background);

        // The waiting requests and the duties of a leader.
        var replyMemory = new ReplyMemory(Applied, Conditions);
        Responder = new Responder(effects, core, Applied, options.ThrottleDelay);
        Election = new ElectionWaiters(Clock, Responder);
        Proposals = new ProposalQueue(core, Applied, Clock, Responder);
        ReadQueue = new ReadQueue(core, Clock, Responder);
        Blocked = new BlockedRequests(core, Applied, Clock, Proposals, Responder);
        Acknowledgements = new AcknowledgementQueue(core, Applied, Clock, Conditions, replyMemory, Responder);
        Duties = new LeaderDuties(core, Applied, Clock, Proposals, Blocked, Responder, effects, pendingSplit, Conditions, options);
        SplitGate = new SplitGate(core, Applied, Clock, pendingSplit, Proposals, Responder);
        Forwarded = new ForwardedWrites(Clock, Responder, options.MaxClockDifference);
        Backlog = new Backlog(
            Election, Proposals, ReadQueue, Duties.Locks, Blocked, Acknowledgements, background, SplitGate, Forwarded, Applied, options.MaxPendingRequests);

        // The log and the members.
        Writes = new WriteQueue(effects, Clock, options.MaxWriteBytes, start.HardState.Commit, start.Compacted);
        RetainedLog = new RetainedLog(core, Applied, Clock, Conditions, Writes, options, snapshot?.Metadata.Index ?? LogIndex.None);
        Throttle = new AppendThrottle(core, RetainedLog, Replay, effects);
        var compactor = new LogCompactor(core, Applied, Conditions, Writes, RetainedLog, options);
        Snapshots = new SnapshotKeeper(core, Applied, Clock, Conditions, compactor, effects, options.MinSnapshotLogBytes, snapshot);
        Snapshots.CountReplayed(start.Entries.Span);
        Split = new ReplicaSplit(core, Applied, Clock, pendingSplit, Snapshots, effects);
        Flushes = new FlushBarrier(core, Applied, Conditions, Snapshots);
        ApplyGate = new ApplyGate(core, Applied, Split, Prefetcher, Flushes, Replay, Proposals, Forwarded, replyMemory);
        Tables = new ReplicaTables(Applied, Uncommitted, Conditions, Snapshots, Split, effects);
        Leadership = new Leadership(core, Applied, Clock, Conditions, Writes, options.StallPatience);
        Members = new LogOnlyMembers(core, Applied, Clock, Conditions, Snapshots, effects, options.MinSnapshotLogBytes);
        Dropper = new RecordDropper(core, Applied, Uncommitted, Conditions, Snapshots, Members);

        // The handling of requests, sleep, and the output of the core.
        var admission = new WriteAdmission(Applied, Conditions, Leadership, Flushes);
        var overdue = new OverdueRecords(core, Applied, Clock, Blocked, Conditions, options.MaxClockDifference);
        var reader = new StateReader(core, Applied, Uncommitted, Clock, background, Backlog, Responder, replyMemory, Conditions, overdue, options);
        Reads = new ReadHandler(core, Applied, Clock, reader, ReadQueue, Blocked, Backlog, Duties.Locks, Duties.Leases, SplitGate, overdue, Responder);
        var turns = new KeyTurns(Clock, Conditions);
        Votes = new VoteHandler(
            core, Applied, Clock, admission, Proposals, Blocked, Duties.Tenure, Acknowledgements, replyMemory, Responder, Duties.History,
            new DeadlockRule(Applied, Clock, Conditions, Proposals, Blocked), turns, options.Raft.TickInterval);
        var writes = new WriteHandler(Applied, Clock, admission, Proposals, Blocked, Reads, Acknowledgements, Responder, Duties.History, turns);
        var nearby = new NearbyHandler(core, Conditions, Replay, SplitGate, Forwarded, Reads, Responder);
        Requests = new RequestDispatcher(
            core, Clock, Conditions, Backlog, Election, ReadQueue, Blocked, writes, Votes, Reads, nearby, Leadership, SplitGate, replyMemory, overdue,
            Responder);
        Sleep = new SleepPolicy(core, Applied, Clock, Conditions, Backlog, Snapshots, Duties.Leases, Leadership, options);
        OwnRepair = new RepairRequester(core, Applied, Clock, Conditions, Snapshots, effects);
        PeerRepairs = new RepairResponder(core, Applied, Clock, Snapshots, Members, Sleep, effects);
        DueTime = new DueTimeKeeper(core, Applied, Clock, Replay, Writes, dueTime);
        Parking = new ParkingPolicy(core, Applied, Clock, Conditions, Backlog, Writes, Replay, Snapshots, DueTime, Members, Duties.Tenure, Sleep, options);
        var applier = new EntryApplier(
            core, Applied, Uncommitted, Clock, Proposals, Blocked, Requests, Duties, DueTime, Snapshots, Members, Split, Forwarded, Prefetcher);
        Readys = new ReadyProcessor(core, Clock, Writes, applier, ReadQueue, Requests, Members, effects);
    }

    public AppliedState Applied { get; }

    public ReplicaClock Clock { get; }

    public ReplicaConditions Conditions { get; } = new();

    public DeferredReplay Replay { get; }

    public UncommittedState Uncommitted { get; }

    public Prefetcher Prefetcher { get; }

    public ReplicaTables Tables { get; }

    public Responder Responder { get; }

    public ElectionWaiters Election { get; }

    public ProposalQueue Proposals { get; }

    public ForwardedWrites Forwarded { get; }

    public ReadQueue ReadQueue { get; }

    public BlockedRequests Blocked { get; }

    public AcknowledgementQueue Acknowledgements { get; }

    public LeaderDuties Duties { get; }

    public Backlog Backlog { get; }

    public WriteQueue Writes { get; }

    public RetainedLog RetainedLog { get; }

    public AppendThrottle Throttle { get; }

    public SnapshotKeeper Snapshots { get; }

    public Leadership Leadership { get; }

    public LogOnlyMembers Members { get; }

    public RecordDropper Dropper { get; }

    public ReadHandler Reads { get; }

    public VoteHandler Votes { get; }

    public RequestDispatcher Requests { get; }

    public SleepPolicy Sleep { get; }

    public RepairRequester OwnRepair { get; }

    public RepairResponder PeerRepairs { get; }

    public DueTimeKeeper DueTime { get; }

    public ParkingPolicy Parking { get; }

    public ReadyProcessor Readys { get; }

    public ReplicaSplit Split { get; }

    public FlushBarrier Flushes { get; }

    public ApplyGate ApplyGate { get; }

    public SplitGate SplitGate { get; }

    /// <summary>Ends the waiting requests whose deadline has passed.</summary>
    public void ExpireRequests()
    {
        Election.Expire();
        SplitGate.Held.Expire();
        Proposals.Expire();
        Forwarded.Expire();
        ReadQueue.Expire();
        Votes.Tick();
        Blocked.Expire();
    }
}
