using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;
using OrleansStore.Placement;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Tracing;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <summary>Hosts one bucket in this process: its mailbox, and its replica while that is in memory. The host performs the replica's effects.</summary>
/// <remarks>Inputs may come from any thread. They are processed in batches on the silo's scheduler, one turn at a time.</remarks>
internal sealed partial class BucketHost : IThreadPoolWorkItem
{
    // More inputs than this wait for the next turn, so that one busy bucket does not hold a thread for long.
    private const int MaxInputsPerTurn = 1024;

    private readonly BucketSilo _silo;
    private readonly Mailbox _mailbox = new();
    private readonly Dictionary<ulong, Action<BucketReply>> _replies = [];

    // Writes that storage could not accept yet, in order. Invariant: while this is not empty, later writes queue behind them.
    private readonly Queue<ReplicaWrite> _blockedWrites = new();

    // 1 while a turn runs or is scheduled. The thread that sets it owns everything here but the mailbox.
    private int _isTurn;
    private int _isTickQueued;

    // The ticks not yet delivered to the replica, and how many may be skipped. The silo's tick loop reads only these counters.
    private int _ticksPassed;
    private int _ticksUntilDue = 1;
    private int _requestsQueued;

    // Collects the heartbeats of the current turn; null if they are sent individually.
    private HeartbeatBatch? _batch;

    // The heartbeat that the current turn processes.
    private RaftMessage _heartbeat;

    // The view and membership that were last applied to the replica. Invariant: equal references mean that nothing has changed.
    private ClusterView? _seen;
    private GroupConfig? _seenConfig;
    private StatelessMembers? _seenStateless;
    private PlacementMap? _seenPlacement;
    private CutMark[]? _seenMarks;

    // The configuration that was found to match the topology under the last view.
    private GroupConfig? _settledConfig;
    private ulong _lastToken;

    // Whether this bucket holds one of the copy slots, because it is being copied to a new datacenter.
    private bool _isMoving;
    private BucketReplica? _replica;

    // Since when the replica has been hibernating with no work left; null if it is awake or not loaded.
    private MonotonicTime? _asleepSince;
    private volatile StatusSnapshot? _lastStatus;
    private IReplicaLog? _log;

    // The ownership lease that allows this activation to send and serve. Invariant: not null while a replica is in memory.
    private IReplicaClaim? _claim;
    private MonotonicTime? _promisedUntil;
    private LogIndex? _leftUpTo;

    // Null while no request is traced.
    private TracedRequests? _traced;

    public BucketHost(BucketSilo silo, BucketId bucket)
    {
        _silo = silo;
        Bucket = bucket;
        Id = silo.Members.Current(silo.Local);
    }

    public BucketId Bucket { get; }

    public ReplicaId Id { get; }

    public HostState State { get; private set; } = HostState.Inactive;

    /// <summary>The status of the replica at the end of its last turn; null before its first activation.</summary>
    public ReplicaStatus? LastStatus => _lastStatus?.Value;

    /// <summary>Whether the replica is in memory and its group does not sleep, as of the end of its last turn.</summary>
    public bool IsAwake => State == HostState.Active && LastStatus is { Hibernation: not HibernationPhase.Asleep };

    /// <summary>Requests in the mailbox.</summary>
    public int QueuedRequests => Volatile.Read(ref _requestsQueued);

    /// <summary>Why the bucket failed; null while it has not.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>When the bucket wants to be woken; null for never. As of the end of its last turn.</summary>
    public WallTime? WakeAt { get; private set; }

    /// <summary>
    /// A view of the current state; null if the replica is not loaded or has no records. Call it only between turns, on the single thread of a simulation.
    /// </summary>
    public BucketView? TakeView() => State == HostState.Active && _replica is { State.IsHollow: false } ? _replica.State.TakeView() : null;

    /// <summary>
    /// The end of the replica's leader lease; null if it holds no lease or no claim. Call it only between turns, like <see cref="TakeView"/>.
    /// </summary>
    public MonotonicTime? LeaseEnd() => HoldsClaim ? _replica?.LeaseEndAt(_silo.Now) : null;

    /// <summary>Puts an input into the mailbox.</summary>
    public void Post(HostInput input)
    {
        _mailbox.Add(input);
        Schedule();
    }

    /// <summary>Puts an input into the mailbox, and lets a group start the turn.</summary>
    public void Post(HostInput input, TurnGroup group)
    {
        _mailbox.Add(input);
        if (TryBeginTurn(batch: null))
        {
            group.Add(this);
        }
    }

    /// <summary>Runs the scheduled turn.</summary>
    void IThreadPoolWorkItem.Execute() => TakeTurn(static host => host.ProcessInputs());

    /// <summary>Processes a tick inline unless a turn is running. One loop over thousands of idle buckets is cheaper than scheduling a turn for each.</summary>
    /// <param name="batch">Collects the heartbeats that are due.</param>
    public void Tick(HeartbeatBatch batch)
    {
        if (Interlocked.Increment(ref _ticksPassed) < Volatile.Read(ref _ticksUntilDue) && ReferenceEquals(_seen, _silo.ClusterView))
        {
            return;
        }

        // This tick is delivered, so it does not count as skipped.
        Interlocked.Decrement(ref _ticksPassed);
        if (!TryBeginTurn(batch))
        {
            // After a pause one tick is delivered, never a burst.
            if (Interlocked.Exchange(ref _isTickQueued, 1) == 0)
            {
                Post(HostInput.Tick.Instance);
            }

            return;
        }

        TakeTurn(static host => host.ProcessTick());
    }

    /// <summary>Processes a heartbeat or heartbeat response inline, unless a turn is running or the replica is not loaded.</summary>
    /// <param name="message">The heartbeat.</param>
    /// <param name="batch">Collects the response.</param>
    public void Receive(in RaftMessage message, HeartbeatBatch batch)
    {
        if (State != HostState.Active || !TryBeginTurn(batch))
        {
            Post(new HostInput.Message(message));
            return;
        }

        _heartbeat = message;
        TakeTurn(static host => host.ProcessHeartbeat());
    }

    /// <summary>Puts a request into the mailbox, unless the mailbox is full.</summary>
    public bool TryPost(HostInput.Request request)
    {
        // Invariant "everything is bounded": the mailbox of a bucket that is slow, or being loaded, is bounded like the replica's own queue.
        if (Volatile.Read(ref _requestsQueued) >= _silo.Options.MaxPendingRequests)
        {
            return false;
        }

        Interlocked.Increment(ref _requestsQueued);
        Post(request);
        return true;
    }

    private void Schedule()
    {
        if (TryBeginTurn(batch: null))
        {
            _silo.RunTurn(this);
        }
    }

    private bool TryBeginTurn(HeartbeatBatch? batch)
    {
        var isBegun = Interlocked.Exchange(ref _isTurn, 1) == 0;
        if (isBegun)
        {
            _batch = batch;
        }

        return isBegun;
    }

    private void TakeTurn(Action<BucketHost> process)
    {
        try
        {
            PassTicks();
            FollowMarks();
            process(this);
            EndTurn();
        }
        catch (Exception reason)
        {
            // Any exception in a turn stops the replica, because its state can no longer be trusted. Only the first failure is reported.
            Fail(reason);
        }

        // 1. The turn is given up. 2. The mailbox is checked. A producer adds its input first and then tries to take the turn, so one of the two sees the
        // other.
        Interlocked.Exchange(ref _isTurn, 0);
        if (State == HostState.Activating ? _loading is { IsCompleted: true } : !_mailbox.IsEmpty)
        {
            Schedule();
        }
    }

    private void ProcessInputs()
    {
        if (State == HostState.Activating && !TryEndActivation())
        {
            return;
        }

        for (var i = 0; i < MaxInputsPerTurn && State != HostState.Activating && _mailbox.TryPeek(out var input); i++)
        {
            FollowMarks();
            if (_silo.Cuts.IsHolding && MayAppend(input) && _silo.Cuts.TryDefer(this, input))
            {
                _mailbox.Drop();
                continue;
            }

            if (State == HostState.Inactive && input.Wakes && !CanWaitAsleep(input) && !IsRetained(input))
            {
                // The input stays where it is; it is processed when the replica is loaded.
                _isLoadedForBackup = input is HostInput.Request { Content: CutRequest { IsForRescue: false } };
                BeginActivation();
                return;
            }

            _mailbox.Drop();
            Process(input);
        }
    }

    private void ProcessTick()
    {
        if (_replica is not { } replica)
        {
            return;
        }

        if (_isLoadedForBackup)
        {
            // A voter would campaign. That would wake its group, and change the log that the next backup compares.
            Leave();
            return;
        }

        var time = _silo.ReadTime();
        ApplyClusterView(replica);
        RetryBlockedWrites();

        replica.IsHeld = _silo.Cuts.IsHolding;
        if (!replica.IsHeld)
        {
            // Do this before the tick, which may put the group to sleep.
            MoveMembers(replica, time);
        }

        replica.Tick(time);
    }

    /// <summary>Has the replica retain its state for each backup that has set a mark since the last input.</summary>
    private void FollowMarks()
    {
        if (_silo.Cuts.Marks is var marks && !ReferenceEquals(marks, _seenMarks) && _replica is { } replica)
        {
            _seenMarks = marks;
            replica.Retain(CutMark.Retain(marks, Bucket, replica.Status.LastIndex));
        }
    }

    /// <summary>Whether an input can add a log entry. A read can, if it must wait for an election.</summary>
    private bool MayAppend(HostInput input) => input is HostInput.Due || (input as HostInput.Request)?.Content switch
    {
        WriteRequest or PartRequest or OutcomeRequest => true,
        ReadRequest { Consistency: ReadConsistency.Linearizable } or PageRequest { Scan.Consistency: ReadConsistency.Linearizable } or QueryRequest =>
            _replica?.Status is not ({ Role: RaftRole.Leader } or { Role: RaftRole.Follower, Hibernation: HibernationPhase.Awake }),
        _ => false,
    };

    /// <summary>Reports the skipped ticks to the replica. The count is capped, so a pause or a long turn does not make its timers jump.</summary>
    private void PassTicks()
    {
        var passed = Interlocked.Exchange(ref _ticksPassed, 0);
        if (passed > 0)
        {
            _replica?.PassTicks(Math.Min(passed, _ticksUntilDue));
        }
    }

    private void ProcessHeartbeat()
    {
        if (_replica is { } replica && HoldsClaim)
        {
            _isLoadedForBackup = false;
            replica.Receive(_silo.ReadTime(), _heartbeat);
        }
    }

    /// <summary>Whether an input is a backup's request that can be answered without loading the replica.</summary>
    private bool IsRetained(HostInput input) =>
        input is HostInput.Request { Content: CutRequest { IsForRescue: false } cut } && _silo.Cuts.MarkOf(cut.Cut)?.Lacks(Bucket) != true;

    private void Process(HostInput input)
    {
        _isLoadedForBackup &= !input.Wakes || input is HostInput.Request { Content: CutRequest { IsForRescue: false } };
        if (input is HostInput.Request request)
        {
            Interlocked.Decrement(ref _requestsQueued);
            Submit(request);
            return;
        }

        if (input is HostInput.Failed failed)
        {
            Fail(failed.Reason);
        }
        else if (input is HostInput.Vacate vacate)
        {
            // Keep it for the next activation too, because this one may have been refused or may end before it is done.
            _leftUpTo = vacate.Commit;
            _replica?.LeftUpTo = _leftUpTo;
        }
        else if (input is HostInput.Visit visit)
        {
            visit.Action(_replica);
        }
        else if (input is HostInput.FollowersDue)
        {
            ExpireFollowers();
        }
        else if (input is HostInput.Tick)
        {
            // Reset the flag even if the replica is unloaded, or a later activation would get no ticks while it is busy.
            Volatile.Write(ref _isTickQueued, 0);
        }

        if (input is HostInput.Leave leave)
        {
            Leave();
            leave.Done.TrySetResult();
        }

        if (_replica is not { } replica)
        {
            return;
        }

        var time = _silo.ReadTime();
        switch (input)
        {
            case HostInput.Message message when message.Content.To == Id:
                // Without the claim messages are ignored, too: they may be meant for the activation that took over, and refer to what that one acknowledged.
                if (HoldsClaim && !LacksMemoryFor(replica, message.Content))
                {
                    replica.Receive(time, message.Content);
                }

                _traced?.OnMessage(message.Content, _silo.Now);
                break;
            case HostInput.Tick:
                ProcessTick();
                break;
            case HostInput.Completed { Completion: var completion }:
                Complete(replica, time, completion);
                break;
            case HostInput.Fenced fenced when fenced.Writer == _log!.Writer:
                UnloadOrFail(new StoreException(ErrorCode.WriterFenced, $"A newer writer of bucket {Bucket} was opened elsewhere."));
                break;
            case HostInput.Capacity:
                RetryBlockedWrites();
                break;
            case HostInput.Due:
                // Should it sleep again by the end of the turn, it asks to be woken again.
                (_asleepSince, _waitingToMoveSince) = (null, null);
                replica.Wake(time);
                break;
            case HostInput.Resign when replica.Status is { Role: RaftRole.Leader, Hibernation: not HibernationPhase.Asleep }
                && _silo.SuccessorFor(Bucket) is { } successor:
                replica.MayLead = false;
                replica.TransferLeadership(time, successor);
                break;
            case HostInput.Delivered delivered:
                replica.CompleteErrands(time, delivered.Target, delivered.Performed);
                break;
            case HostInput.PeerLost lost:
                ApplyClusterView(replica);
                ReportLost(replica, time, lost.Datacenter);
                break;
            default:
                ProcessSnapshot(replica, time, input);
                break;
        }
    }

    /// <summary>
    /// Whether to drop a message because there is no memory for its entries. Entries that do not grow the bucket are accepted. After records are deleted, the
    /// other entries or a smaller snapshot are accepted too.
    /// </summary>
    /// <remarks>
    /// A message is dropped only if the other replicas have free memory or already hold the entries. Otherwise the entries would never commit, nor would a
    /// delete behind them. If most replicas lack memory, leaders refuse writes that grow the bucket, so few such entries arrive.
    /// </remarks>
    private bool LacksMemoryFor(BucketReplica replica, in RaftMessage message) =>
        _silo.Memory.State == MemoryState.Critical && message.Type == RaftMessageType.Append
        && (HasMajorityMemory(_silo.ClusterView, replica.Config) || message.Commit >= message.Index + (ulong)message.Entries.Length)
        && replica.BringsMore(message);

    private void Submit(HostInput.Request request)
    {
        if (request.Content is HistoryRequest history)
        {
            Follow(request, history);
            return;
        }

        if (request.Content is CutRequest { IsForRescue: false } cut)
        {
            // A committed state stays valid, so this needs no claim.
            _replica?.ApplyCommitted();
            request.Reply(new BucketReply(0) { Cut = _silo.Cuts.MarkOf(cut.Cut)?.Answer(Bucket, cut, isLoaded: _replica is not null) ?? CutAnswer.Lost });
            return;
        }

        if (_replica is not { } replica || !HoldsClaim)
        {
            request.Reply(Refusals.Unavailable(request.Content));
            return;
        }

        _silo.Metrics.RecordWait(_silo.Now - request.QueuedAt);

        // Local reads do not wake the group, but they keep the replica in memory.
        _asleepSince = _asleepSince is null ? null : _silo.Now;
        if (request.Content is CutRequest rescue)
        {
            replica.ApplyCommitted();
            request.Reply(new BucketReply(0) { Cut = replica.AnswerFromWholeLog(rescue) });
            return;
        }

        ApplyPolicy(replica);
        var token = ++_lastToken;
        _replies.Add(token, request.Reply);
        if (request.Trace is { } trace)
        {
            (_traced ??= new TracedRequests(_silo.Local)).Add(token, trace, _silo.Now);
        }

        replica.Submit(_silo.ReadTime(), token, request.Content);
    }

    private void Complete(BucketReplica replica, ReplicaTime time, AppendCompletion completion)
    {
        // Completions of an earlier activation belong to a replica that is gone.
        if (completion.Writer != _log!.Writer)
        {
            return;
        }

        if (completion.Failure is { } failure)
        {
            UnloadOrFail(failure);
            return;
        }

        _traced?.OnWriteCompleted(completion.Token, _silo.Now);
        replica.CompleteWrite(time, completion.Token);
    }

    private static void ReportLost(BucketReplica replica, ReplicaTime time, DatacenterId datacenter)
    {
        foreach (var member in replica.Status.Config.Members)
        {
            if (member.Datacenter == datacenter.Value)
            {
                replica.ReportLost(time, member);
            }
        }
    }

    /// <summary>Updates what the replica knows of the other datacenters and of this process, if that has changed.</summary>
    private void ApplyClusterView(BucketReplica replica)
    {
        var (cluster, config) = (_silo.ClusterView, replica.Config);
        if (ReferenceEquals(cluster, _seen) && ReferenceEquals(config, _seenConfig) && ReferenceEquals(replica.State.Stateless, _seenStateless))
        {
            return;
        }

        (_seen, _seenConfig, _seenStateless, _settledConfig) = (cluster, config, replica.State.Stateless, null);
        replica.RefusesWritesWith = cluster.RefusesWritesWith ?? (HasMajorityMemory(cluster, config) ? null : WriteStatus.MemoryFull);
        replica.RefusesDeletes = cluster.Space == DiskSpaceState.Critical;
        replica.IsSpaceShort = cluster.Space != DiskSpaceState.Ample;
        replica.IsMemoryShort = cluster.IsMemoryShort;
        replica.MayLead = cluster.MayLead;
        replica.FeatureFloor = cluster.FeatureFloor;
        replica.PreferredLeader = FindPreferredLeader(cluster, config);
        replica.CampaignsFirst = cluster.FirstToLead(_silo.LeadersOf(Bucket)) == _silo.Local;
        replica.Spared = cluster.FindSpared(config, _seenStateless);
        var unreachable = new List<ReplicaId>();
        foreach (var member in config.Members)
        {
            var datacenter = new DatacenterId(member.Datacenter);

            // An incarnation that is gone will never answer again.
            if (!cluster.IsReachable(datacenter) || cluster.Current(datacenter) != member)
            {
                unreachable.Add(member);
            }
        }

        replica.Unreachable = unreachable;
    }

    /// <summary>
    /// Whether a majority of the voters has memory for writes that grow the bucket. Without one, such a write would time out waiting for its commit.
    /// </summary>
    private static bool HasMajorityMemory(ClusterView cluster, GroupConfig config)
    {
        var (voters, full) = (0, 0);
        foreach (var member in config.Members)
        {
            if (config.IsVoter(member))
            {
                voters++;
                full += (cluster.ConditionOf(new DatacenterId(member.Datacenter)) & DatacenterCondition.MemoryFull) != 0 ? 1 : 0;
            }
        }

        return full == 0 || voters - full > voters / 2;
    }

    private void Fail(Exception reason)
    {
        if (State == HostState.Failed)
        {
            return;
        }

        EndMove();

        // Invariant "a failed fsync is final": a failed replica neither votes nor serves until the process is restarted.
        State = HostState.Failed;
        Failure = reason;
        if (_replica is { } replica)
        {
            // It may have stopped because it lacks entries itself.
            ReportForgetful(replica);
        }

        _replica = null;
        _claim = null;
        _log?.Close();
        _blockedWrites.Clear();
        LoseReplies();
        DismissFollowers();
        _silo.OnHostFailed(this, reason);
        LeaveActivation();
    }

    private void LoseReplies()
    {
        foreach (var (token, reply) in _replies)
        {
            // The other replicas may still commit the proposal, so the outcome is unknown.
            reply(new BucketReply(token));
        }

        _replies.Clear();
    }

    // The status is boxed, because a multi-word struct cannot be read atomically while it is replaced.
    private sealed record StatusSnapshot(ReplicaStatus Value);
}
