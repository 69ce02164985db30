using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Replicas.Activation;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Cuts;
using OrleansStore.Service.Replicas.Effects;
using OrleansStore.Service.Replicas.History;
using OrleansStore.Service.Replicas.Membership;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Snapshots;
using OrleansStore.Service.Replicas.Tables;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>Hosts one bucket in this process. It runs the bucket's turns: it passes the inputs to the replica, and performs its effects.</summary>
/// <remarks>
/// Inputs may come from any thread. A turn takes all waiting inputs, flushes the replica once, and performs the effects. Only one turn runs at a time, and
/// only turns change the host and its parts.
/// </remarks>
internal sealed class BucketHost : IThreadPoolWorkItem, IRequestHost
{
    // More inputs than this wait for the next turn, so that one busy bucket does not hold a thread for long.
    private const int MaxInputsPerTurn = 1024;

    private readonly HostServices _services;
    private readonly SiloClock _clock;
    private readonly ReplicaSettings _settings;
    private readonly LogWriter _log;
    private readonly ReplicaParking _parking;
    private readonly PendingReplies _replies;
    private readonly StatusPublisher _status;
    private readonly HistoryPolls _history;
    private readonly MembershipDriver _membership;
    private readonly CutParticipant _cuts;
    private readonly SleepTimer _sleep;
    private readonly ReplicaLifecycle _lifecycle;

    public BucketHost(BucketId bucket, HostServices services)
    {
        (Bucket, _services, _clock) = (bucket, services, services.Clock);
        Id = services.Topology.LocalReplica;
        Mailbox = new Mailbox(this, services.Scheduler);
        Inbox = new RequestInbox(this, Mailbox, services.Courier, services.Options.MaxPendingRequests);
        _settings = new ReplicaSettings(bucket, services.Topology, services.Cluster);
        _log = new LogWriter(bucket, Mailbox, services.Storage, services.Gate, _clock, services.LogReader, services.Retention);
        Ticks = new TickCounter(services.Loaded.Schedule);
        _parking = new ReplicaParking(bucket, Ticks, _log, _clock, services.Cluster, services.Options.Raft);
        _replies = new PendingReplies(services.Topology.Local, services.Memory, _clock);
        _status = new StatusPublisher(services.Metrics, _clock);
        _history = new HistoryPolls(bucket, Mailbox, services.HistoryTimer, _clock);
        _membership = new MembershipDriver(bucket, Id, services.Topology, services.CopySlots, services.Options.HibernateAfter);
        Snapshots = new BucketSnapshots(bucket, Mailbox);
        _cuts = new CutParticipant(bucket, services.Cuts);
        _sleep = new SleepTimer(bucket, services.DueTimes, _clock);
        _lifecycle = new ReplicaLifecycle(bucket, Mailbox, Inbox, services, _log, _replies, _history, _membership, Snapshots, _cuts, _sleep);
        Viewer = new ReplicaViewer(Mailbox, _lifecycle, _log, _parking, _sleep, _clock);
    }

    private enum TurnCause
    {
        Inputs,
        Tick,
        NewView,
        Heartbeat,
    }

    public BucketId Bucket { get; }

    public ReplicaId Id { get; }

    public Mailbox Mailbox { get; }

    public RequestInbox Inbox { get; }

    public TickCounter Ticks { get; }

    public BucketSnapshots Snapshots { get; }

    public ReplicaViewer Viewer { get; }

    public BudgetShare Share => _lifecycle.Share;

    public HostState State => _lifecycle.State;

    public bool IsIdle => State == HostState.Failed || (Mailbox.IsEmpty && State == HostState.Inactive);

    /// <summary>Why the bucket failed; null while it has not.</summary>
    public Exception? Failure => _lifecycle.Failure;

    /// <summary>The status of the replica at the end of its last turn; null before its first activation.</summary>
    public ReplicaStatus? LastStatus => _status.Last;

    /// <summary>Whether the replica is in memory and its group does not sleep, as of the end of its last turn.</summary>
    public bool IsAwake => State == HostState.Active && LastStatus is { Hibernation: not HibernationPhase.Asleep };

    /// <inheritdoc cref="TableRepair.IsPending"/>
    public bool AwaitsRepair => _lifecycle.Repair.IsPending;

    /// <summary>The prepared transaction that has held its locks longest, as of the last turn; null if there is none.</summary>
    public OldestPrepared? OldestPrepared => State == HostState.Active ? _status.OldestPrepared : null;

    /// <summary>Since when a proxy has handled the replica's heartbeats; null if none does. Read it only between the turns of a simulation.</summary>
    public MonotonicTime? ParkedSince => _parking.ParkedSince;

    private BucketReplica? Replica => _lifecycle.Replica;

    /// <summary>A view of the state; null if the replica is not loaded or has no records. Call it only between the turns of a simulation.</summary>
    public BucketView? TakeView() => Replica is { State.IsHollow: false } replica ? replica.State.TakeView() : null;

    /// <summary>The end of the replica's leader lease; null if it holds no lease or no claim. Call it only between the turns of a simulation.</summary>
    public MonotonicTime? LeaseEnd() => _log.HoldsClaim && Replica is { } replica ? _parking.LeaseEndOf(replica) : null;

    public void Post(HostInput input) => Mailbox.Post(input);

    public void Accept(RequestBatch batch) => Inbox.Deliver(batch);

    /// <summary>Unloads the bucket in any state. The task completes when its log is closed.</summary>
    public Task CloseAsync()
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(new HostInput.Leave(done));
        return done.Task;
    }

    /// <summary>Processes a tick inline unless a turn is running. One loop over thousands of idle buckets is cheaper than scheduling a turn for each.</summary>
    /// <param name="heartbeats">Collects the heartbeats that are due.</param>
    /// <param name="hasNewView">Whether the cluster view has changed, so that even a parked replica must get the tick.</param>
    public void Tick(HeartbeatBatch heartbeats, bool hasNewView)
    {
        Ticks.OnDelivering();
        if (Mailbox.TryReserveTurn())
        {
            RunTurn(hasNewView ? TurnCause.NewView : TurnCause.Tick, heartbeats);
        }
        else if (Ticks.TryMarkQueued())
        {
            Post(HostInput.Tick.Instance);
        }
    }

    /// <summary>Processes a heartbeat or heartbeat response inline, unless a turn is running or the replica is not loaded.</summary>
    /// <param name="message">The heartbeat.</param>
    /// <param name="heartbeats">Collects the response.</param>
    public void Receive(in RaftMessage message, HeartbeatBatch heartbeats)
    {
        if (State == HostState.Active && Mailbox.TryReserveTurn())
        {
            RunTurn(TurnCause.Heartbeat, heartbeats, message);
        }
        else
        {
            Post(HostInput.Message.Of(message));
        }
    }

    /// <summary>Runs the scheduled turn.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        var began = _clock.Now;
        RunTurn(TurnCause.Inputs, heartbeats: null);
        Mailbox.CountTurn(_clock.Now - began);
    }

    private void RunTurn(TurnCause cause, HeartbeatBatch? heartbeats, in RaftMessage heartbeat = default)
    {
        Viewer.BeforeTurn();
        try
        {
            var isDone = cause switch
            {
                TurnCause.Tick => _parking.TryTick(heartbeats!),
                TurnCause.Heartbeat => _parking.TryReceive(heartbeat, heartbeats!),
                _ => false,
            };
            if (!isDone)
            {
                RunReplica(cause, heartbeats, heartbeat);
            }
        }
        catch (Exception reason)
        {
            _lifecycle.OnTurnFailed(reason);
        }

        _lifecycle.ReleaseTurn();
    }

    private void RunReplica(TurnCause cause, HeartbeatBatch? heartbeats, in RaftMessage heartbeat)
    {
        _parking.Unpark(Replica);
        _cuts.FollowMarks(Replica);
        switch (cause)
        {
            case TurnCause.Inputs:
                ProcessInputs();
                break;
            case TurnCause.Tick or TurnCause.NewView when Replica is { } replica:
                ProcessTick(replica);
                break;
            case TurnCause.Heartbeat when Replica is { } replica && _log.HoldsClaim:
                _cuts.OnHeartbeat();
                replica.Receive(_clock.Read(), heartbeat);
                break;
            default:
                break;
        }

        EndTurn(heartbeats);
    }

    private void ProcessInputs()
    {
        if (State == HostState.Activating && _lifecycle.HasFinishedLoading)
        {
            EndActivation();
        }

        for (var i = 0; i < MaxInputsPerTurn && State != HostState.Activating && Mailbox.TryPeek(out var input); i++)
        {
            _cuts.FollowMarks(Replica);
            if (_cuts.TryDefer(input, Mailbox, Replica))
            {
                Mailbox.Drop();
            }
            else if (State == HostState.Inactive && input.Wakes && !_history.CanWaitUnloaded(input) && !_cuts.CanAnswerUnloaded(input))
            {
                // The input stays in the mailbox until the replica is loaded.
                _cuts.OnLoading(input);
                _lifecycle.BeginLoading(isForPeer: input is HostInput.Message);
            }
            else
            {
                Mailbox.Drop();
                Process(input);
                input.OnProcessed();
            }
        }
    }

    /// <summary>Processes an input, whether or not the replica is loaded.</summary>
    private void Process(HostInput input)
    {
        _cuts.OnInput(input);
        if (Replica is { RefusesWritesWith: not null } refusing && !_settings.IsCurrent(refusing))
        {
            // The refusal may be due to a former member, because a replica is loaded with the members of its snapshot.
            ApplyClusterView(refusing);
        }

        switch (input)
        {
            case HostInput.Request request:
                Mailbox.CountProcessedRequest(request.Content, Replica);
                Submit(request);
                return;
            case HostInput.Failed failed:
                _lifecycle.Fail(failed.Reason);
                return;
            case HostInput.Damaged damaged:
                _lifecycle.TryRepair(damaged.Damage);
                return;
            case HostInput.Vacate vacate:
                _lifecycle.Vacate(vacate.Commit);
                return;
            case HostInput.Visit visit:
                visit.Action(Replica);
                return;
            case HostInput.HistoryDue:
                _history.AnswerExpired(Replica, LastStatus?.Applied);
                return;
            case HostInput.Leave leave:
                _lifecycle.Leave();
                leave.Done.TrySetResult();
                return;
            case HostInput.Tick:
                // Clear the flag even if the replica is unloaded, or a later activation would get no ticks while it is busy.
                Ticks.ClearQueued();
                break;
            default:
                break;
        }

        if (Replica is { } replica)
        {
            PassToReplica(replica, _clock.Read(), input);
            return;
        }

        input.Discard();
    }

    private void PassToReplica(BucketReplica replica, ReplicaTime time, HostInput input)
    {
        switch (input)
        {
            case HostInput.Message message when message.Content.To == Id:
                // Without the claim, ignore messages: they may be meant for the activation that took over, and refer to what that one acknowledged.
                if (_log.HoldsClaim && !_services.LacksMemoryFor(replica, message.Content))
                {
                    replica.Receive(time, message.Content);
                }

                _replies.Traced?.OnMessage(message.Content, _clock.Now);
                break;
            case HostInput.Completed { Content: var completion } when completion.Writer == _log.Writer:
                // The writer is compared because completions of an earlier activation may still arrive.
                CompleteWrite(replica, time, completion);
                break;
            case HostInput.Tick:
                ProcessTick(replica);
                break;
            case HostInput.LogRead result when result.Writer == _log.Writer:
                replica.RetainedLog.CompleteRead(time, result.Read, result.PreviousTerm, result.Entries);
                break;
            case HostInput.Fenced fenced when fenced.Writer == _log.Writer:
                _lifecycle.UnloadOrFail(new StoreException(ErrorCode.WriterFenced, $"A newer writer of bucket {Bucket} was opened elsewhere."));
                break;
            case HostInput.IfLoaded work:
                work.Action(replica);
                break;
            case HostInput.Capacity:
                _lifecycle.FailIf(_log.RetryBlocked(_log.HasBlockedWrites && _settings.IsAwaited(replica)));
                break;
            case HostInput.Due:
                // If the replica sleeps again by the end of the turn, it registers its due time again.
                _sleep.Cancel();
                _membership.RestartWait();
                replica.Wake(time);
                break;
            case HostInput.Resign when replica.Status is { Role: RaftRole.Leader, Hibernation: not HibernationPhase.Asleep }
                && _services.Cluster.FindSuccessor(Bucket, LastStatus?.Config) is { } successor:
                replica.MayLead = false;
                replica.TransferLeadership(time, successor);
                break;
            case HostInput.Delivered delivered:
                replica.CompleteErrands(time, delivered.Target, delivered.Performed);
                break;
            case HostInput.PeerLost lost:
                ApplyClusterView(replica);
                RaftSender.ReportLostLink(replica, time, lost.Datacenter);
                break;
            case HostInput.Snapshotted snapshotted:
                Snapshots.OnSaved(replica, time, snapshotted, _log.Writer);
                break;
            case HostInput.Divided divided:
                replica.Split.Complete(divided.Order, divided.HasSucceeded, divided.Half, divided.LacksSpace);
                break;
            case HostInput.Unneeded unneeded when _log.HoldsClaim:
                replica.DeclineSnapshot(time, unneeded.Content);
                break;
            case HostInput.Received { State.IsHollow: false } received:
                Snapshots.OnReceived(replica, time, received);
                break;
            case HostInput.Sent sent when sent.Term == replica.Status.Term:
                replica.ReportSnapshot(time, sent.Peer, sent.IsDelivered);
                if (sent.IsDelivered)
                {
                    replica.ReportFilled(sent.Peer, sent.Index);
                }

                break;
            default:
                break;
        }
    }

    private void Submit(HostInput.Request request)
    {
        if (request.Content is HistoryRequest history)
        {
            // With several silos, keep the bucket loaded: the next silo to host it would not know the requests that wait here.
            if (Replica is not null && _services.Gate.IsShared)
            {
                _sleep.Postpone();
            }

            _history.Submit(request, history, Replica, _log.HoldsClaim);
            return;
        }

        if (request.Content is CutRequest { IsForRescue: false } cut)
        {
            request.Reply(new BucketReply(0) { Cut = _cuts.Answer(cut, Replica) });
            return;
        }

        if (Replica is not { } replica || !_log.HoldsClaim)
        {
            request.Reply(Refusals.Unavailable(request.Content));
            return;
        }

        var time = _clock.Read();
        _services.Metrics.RecordWait(time.Now - request.QueuedAt);

        // Local reads do not wake the group, but they keep the replica in memory.
        _sleep.Postpone();
        if (request.Content is CutRequest rescue)
        {
            replica.ApplyCommitted();
            request.Reply(new BucketReply(0) { Cut = replica.AnswerFromWholeLog(rescue) });
            return;
        }

        _settings.ApplyPolicy(replica);
        var token = _replies.Add(request);
        replica.Submit(time, token, request.Content);
    }

    private void ProcessTick(BucketReplica replica)
    {
        if (_cuts.IsLoadedForBackup)
        {
            // A voter would campaign. That would wake its group, and change the log that the next backup compares.
            _lifecycle.ForceUnload();
            return;
        }

        var time = _clock.Read();
        ApplyClusterView(replica);
        _lifecycle.FailIf(_log.RetryBlocked(_log.HasBlockedWrites && _settings.IsAwaited(replica)));
        replica.IsHeld = _services.Cuts.IsHolding;
        if (!replica.IsHeld)
        {
            // Do this before the tick, which may put the group to sleep.
            _membership.Step(replica, time, _settings.View!);
        }

        replica.Tick(time);
    }

    private void CompleteWrite(BucketReplica replica, ReplicaTime time, in AppendCompletion completion)
    {
        if (completion.Failure is { } failure)
        {
            _lifecycle.UnloadOrFail(failure);
            return;
        }

        _replies.Traced?.OnWriteCompleted(completion.Token, _clock.Now);
        replica.CompleteWrite(time, completion.Token);
    }

    private void ApplyClusterView(BucketReplica replica)
    {
        if (_settings.TryApplyView(replica))
        {
            _membership.Invalidate();
        }
    }

    private void EndTurn(HeartbeatBatch? heartbeats)
    {
        if (Replica is not { } replica)
        {
            return;
        }

        _history.BeforeFlush(replica);
        if (heartbeats is not null && !replica.HasWork && !replica.CanDeactivate && replica.IsChangingMembers == _status.IsChangingMembers)
        {
            // A tick or heartbeat that changed nothing needs no flush. Only a flush can show that the replica may be parked.
            ScheduleNextTick(replica);
            return;
        }

        _replies.Traced?.BeforeFlush(_clock.Now);
        replica.Flush();
        _replies.AfterFlush(replica);
        Viewer.BeforeEffects(replica);
        if (replica.State.FeatureLevel > _services.SupportedLevel)
        {
            throw new UnknownCommandException(
                $"Feature level {replica.State.FeatureLevel} is above {_services.SupportedLevel}, the highest that this program knows.");
        }

        while (!replica.Effects.IsEmpty)
        {
            PerformEffects(replica, heartbeats);
            if (State == HostState.Failed)
            {
                return;
            }
        }

        _log.ServeLaggingMembers(replica);
        _services.Failures.ReportLostEntries(Bucket, replica);
        _history.AnswerApplied(replica);
        _status.Publish(replica);
        _lifecycle.AfterFlush(replica);
        if (_status.OldestPrepared is not null || replica.State.NeedsKeeper)
        {
            _services.Loaded.Monitor(this);
        }

        if (replica.State.IndexWork > 0 && replica.IsAwakeLeader && !_services.Work.IsStopping)
        {
            _services.Outbox.IndexKeepers.Report(Bucket, replica.State.IndexWork);
        }

        _sleep.SetDueTime(replica.WakeAt);
        if (Snapshots.NeedsReload(replica))
        {
            _lifecycle.Reload();
        }
        else if (replica.CanDeactivate && Mailbox.IsEmpty && !_log.HasBlockedWrites)
        {
            SleepOrUnload();
        }
        else
        {
            _sleep.Cancel();

            // A busy replica would be unparked at once by its next input, so only a tick or a heartbeat parks it.
            if ((heartbeats is null && _parking.IsBusy) || !TryPark(replica))
            {
                ScheduleNextTick(replica);
            }
        }
    }

    private void PerformEffects(BucketReplica replica, HeartbeatBatch? heartbeats)
    {
        var effects = replica.Effects;
        _lifecycle.FailIf(_log.Append(effects.Writes));
        if (effects.Messages.Count > 0 || effects.Replies.Count > 0)
        {
            // Check the claim after the messages are complete. A pause before they are sent is harmless: they were true while no other activation could act.
            var holdsClaim = _log.HoldsClaim;
            _services.RaftSender.SendAll(replica, Snapshots, holdsClaim, heartbeats);
            _replies.Complete(replica, holdsClaim);
        }

        _services.StartBackgroundWork(effects, Snapshots, _log.Writer);
        effects.Clear();
    }

    // A leader is parked only after a tick has applied the latest view to it and has checked its members.
    private bool TryPark(BucketReplica replica)
    {
        // A parked replica gets no tick that would record its last use.
        _settings.ApplyRecency(replica);
        return (!replica.IsAwakeLeader || (_settings.IsCurrent(replica) && _membership.IsSettled(replica))) && _parking.TryPark(replica);
    }

    private void ScheduleNextTick(BucketReplica replica) => Ticks.SetDueIn(_log.HasBlockedWrites ? 1 : replica.TicksUntilDue);

    private void SleepOrUnload()
    {
        // Unload at once if this datacenter must not lead, or a hibernating leader would accept a request before it learns that.
        var left = _sleep.TimeUntilUnload(_settings.View is { MayLead: true, IsMemoryShort: false } ? _services.UnloadAfter : TimeSpan.Zero);
        if (left <= TimeSpan.Zero)
        {
            _lifecycle.Unload();
        }
        else
        {
            Ticks.SetDueIn((int)Math.Min(int.MaxValue, Math.Ceiling(left / _services.Options.Raft.TickInterval)));
        }
    }

    private void EndActivation()
    {
        if (_lifecycle.TryStart(Id) is { } replica)
        {
            // Join the tick loop first, so that it delivers any view after the one that is applied here.
            _services.Loaded.Add(this);
            _settings.Reset();
            ApplyClusterView(replica);
            _services.Metrics.CountActivation();
        }
        else if (State == HostState.Inactive)
        {
            // Storage is unreachable, or the load was refused. The queued inputs are refused or dropped, and the next input tries again.
            for (var i = Mailbox.Count; i > 0 && Mailbox.TryPeek(out var input); i--)
            {
                Mailbox.Drop();
                if (input is HostInput.Due)
                {
                    // Nothing else would retry the due work.
                    _services.DueTimes.RetrySoon(Bucket);
                }

                Process(input);
            }

            _lifecycle.ReleasePermission();
        }
    }
}
