using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Consensus;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas.Activation;
using OrleansStore.Service.Replicas.Cuts;
using OrleansStore.Service.Replicas.Effects;
using OrleansStore.Service.Replicas.History;
using OrleansStore.Service.Replicas.Membership;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Snapshots;
using OrleansStore.Service.Replicas.Tables;
using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>The transitions between the <see cref="HostState"/>s of one bucket. It starts and ends the host's parts in order. Used only in turns.</summary>
/// <remarks>
/// <code>
///   Inactive --BeginLoading--> Activating --TryStart--> Active --Unload, ForceUnload--> Inactive
///                                  '-- refused, or storage unreachable --> Inactive
///   any state --Fail--> Failed
/// </code>
/// </remarks>
internal sealed class ReplicaLifecycle(
    BucketId bucket, Mailbox mailbox, RequestInbox inbox, HostServices services, LogWriter log, PendingReplies replies, HistoryPolls history,
    MembershipDriver membership, BucketSnapshots snapshots, CutParticipant cuts, SleepTimer sleep)
{
    private static readonly TimeSpan DropWarningInterval = TimeSpan.FromMinutes(1);

    private readonly ReplicaLoader _loader = new(
        bucket, mailbox, services.Gate, services.Topology, services.Storage, services.SnapshotLoader, services.Replayer, services.Work,
        services.Options.Limits, services.ReplicaBudget);

    // The lease promise of the last activation, which the next one must keep (invariant "lease safety").
    private MonotonicTime _promisedUntil;
    private MonotonicTime _nextDropWarning;
    private LogIndex? _leftUpTo;
    private SplitStage _splitStage;

    public HostState State { get; private set; } = HostState.Inactive;

    /// <summary>The replica; null unless the bucket is active.</summary>
    public BucketReplica? Replica { get; private set; }

    public BudgetShare Share { get; } = new(services.TableBudget, bucket.Keyspace);

    public TableRepair Repair { get; } = new(bucket, services.Topology, services.Failures, services.Logger);

    /// <summary>Why the bucket failed; null while it has not.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Whether <see cref="TryStart"/> can be called.</summary>
    public bool HasFinishedLoading => _loader.HasResult;

    private bool HasStoredTables => services.Storage.Current?.Snapshots.Newest(bucket) is { TableMark: not 0 };

    /// <summary>Queues the load of the replica. A turn is scheduled when it has finished.</summary>
    public void BeginLoading(bool isForPeer)
    {
        State = HostState.Activating;
        (_loader.SkipsTables, _loader.IsForPeer) = (Repair.IsPending, isForPeer);
        services.Activations.Enqueue(_loader);
    }

    /// <summary>Starts the replica that was loaded.</summary>
    /// <returns>Null if the bucket has failed, or is inactive again. In the second case, <see cref="ReleasePermission"/> must follow.</returns>
    public BucketReplica? TryStart(ReplicaId id)
    {
        switch (_loader.TakeResult())
        {
            case ({ } loaded, _):
                log.Open(loaded.Opened);
                snapshots.Reset(loaded.State.IsHollow ? null : loaded.Opened.State.Snapshot);
                Replica = services.Replicas.Create(bucket, id, loaded, _promisedUntil);
                Replica.Tables.MaxRangeBytes = services.TableBudget.MaxRangeBytes;
                Replica.Conditions.CanStoreTables = services.Storage.Current?.Tables is not null;
                Replica.Conditions.IsBudgetExceeded = () => services.TableBudget.IsExceeded;
                Replica.Conditions.TryTakeAllowance = write => services.TableBudget.Allowance.TryTake(bucket.Keyspace, write, services.Clock.Now);
                Replica.Conditions.ReplyBudget = services.ReplyBudget;
                Replica.Conditions.HasTooManyLocks = HasTooManyLocks;
                Replica.Conditions.CanFreeEnoughSpace = services.Storage.CanFreeEnoughSpace;
                Replica.Conditions.ReadFreeBytes = services.Storage.ReadFreeBytes;
                Replica.Conditions.ReadSessionUse = () => services.TableBudget.ReadSessionUse(bucket.Keyspace);
                Replica.Conditions.ReadSiloChangeBytes = () => services.TableBudget.UsedBytes;
                (Replica.LeftUpTo, Replica.Conditions.SendsUnsavedState) = (_leftUpTo, true);
                inbox.UseActor(_loader.Actor is { } actor && actor.TryAdopt(inbox.Host) ? actor : null);
                State = HostState.Active;
                break;
            case (_, StoreException error) when error.IsTransient || IsTakenOver(error):
                services.Logger.LogBucketNotLoaded(bucket, error.Message);
                State = HostState.Inactive;
                break;
            case (_, CorruptionException { IsInTable: true } damage) when Repair.TryBegin(damage, replica: null):
                services.DueTimes.RetrySoon(bucket);
                State = HostState.Inactive;
                break;
            case (_, { } error):
                Fail(error);
                break;
            default:
                ForgetDamageIfGone();
                State = HostState.Inactive;
                break;
        }

        return Replica;
    }

    /// <inheritdoc cref="ReplicaLoader.ReleasePermission"/>
    public void ReleasePermission()
    {
        inbox.UseActor(null);
        _loader.ReleasePermission();
    }

    /// <summary>Sets <see cref="BucketReplica.LeftUpTo"/>, also for later activations: this one may have been refused, or may end before it is done.</summary>
    public void Vacate(LogIndex commit)
    {
        _leftUpTo = commit;
        Replica?.LeftUpTo = commit;

        // A leader that has slept through its removal never hears of a successor, and only a follower drops its records.
        var hasSlept = Replica is { Status.Role: RaftRole.Leader } leader && leader.Applied <= commit;

        // The log-only snapshot may have failed, or a received one may have been stored without being installed.
        var stored = services.Storage.Current?.Snapshots.Newest(bucket);
        if (hasSlept || (Replica is { } replica && stored?.Revision > Revision.None && (replica.State.IsHollow || stored.Metadata.Index > replica.Applied)))
        {
            Reload();
        }
    }

    /// <summary>Tells the background work what a turn has changed.</summary>
    public void AfterFlush(BucketReplica replica)
    {
        // A former leader may be parked and fall asleep without another tick.
        if (!replica.IsAwakeLeader)
        {
            membership.ReleaseSlot();
        }

        if (replica.State.DroppedHistory != default)
        {
            ReportDroppedHistory(replica);
        }

        // A replica that has moved away wants no repair, but it depends on the damaged tables until it has stored its log-only snapshot.
        if (Repair.IsPending && !(replica.Applied <= replica.LeftUpTo && HasStoredTables))
        {
            Repair.EndIfDone(replica);
        }

        Share.Publish(replica);
        ReportSplitStage(replica.Split.Stage);
    }

    /// <summary>Ends a turn, and schedules the next one if it has work.</summary>
    public void ReleaseTurn()
    {
        mailbox.ReleaseTurn();
        if (State == HostState.Activating ? HasFinishedLoading : !mailbox.IsEmpty)
        {
            mailbox.Schedule();
        }
    }

    /// <summary>Unloads an active bucket that has no pending requests.</summary>
    public void Unload()
    {
        var replica = Replica!;
        _promisedUntil = replica.PromisedUntil;
        membership.ReleaseSlot();
        history.OnUnloaded(replica, mayMoveToOtherProcess: services.Gate.IsShared);
        cuts.OnUnloaded();
        DropReplica();
        sleep.Cancel();
        log.Close();
        mailbox.Trim();
        State = HostState.Inactive;
        services.Loaded.Remove(bucket);
        ReleasePermission();
    }

    /// <summary>
    /// Unloads the bucket even if it is awake. Pending writes still become durable, and the next activation reads them. Pending requests end with an unknown
    /// outcome.
    /// </summary>
    public void ForceUnload()
    {
        if (Replica is not null)
        {
            replies.AbandonAll();
            Unload();

            // The bucket may not have finished the due work for which it was woken.
            sleep.RegisterDueTime();
        }
    }

    /// <summary>Ends this activation after a storage error. A bucket that another process has taken over may come back; any other error is final.</summary>
    public void UnloadOrFail(StoreException reason)
    {
        if (IsTakenOver(reason))
        {
            services.Logger.LogBucketTaken(bucket);
            Repair.Forget();
            ForceUnload();
        }
        else
        {
            Fail(reason);
        }
    }

    /// <summary>Drops the replica after an exception in a turn, because its state can no longer be trusted.</summary>
    /// <remarks>If only a table could not be read, the replica is loaded again. Any other error is final.</remarks>
    public void OnTurnFailed(Exception reason)
    {
        if (reason is CorruptionException { IsInTable: true } damage && State == HostState.Active && TryRepair(damage))
        {
            return;
        }

        if (reason is not StoreException error || !(error.IsTransient || IsTakenOver(error)) || State == HostState.Activating)
        {
            Fail(reason);
            return;
        }

        // The turn may have applied changes that the waiting readers have not received.
        history.RefuseAll();
        services.Logger.LogBucketNotLoaded(bucket, error.Message);
        ForceUnload();
        services.DueTimes.RetrySoon(bucket);
    }

    /// <summary>Reloads the replica without its damaged tables, unless it has the only copy.</summary>
    public bool TryRepair(CorruptionException damage)
    {
        var wasPending = Repair.IsPending;
        if (State == HostState.Failed || !Repair.TryBegin(damage, Replica))
        {
            return false;
        }

        if (!wasPending || Replica is { State.IsHollow: false })
        {
            history.RefuseAll();
            Reload();
        }

        return true;
    }

    public void Reload()
    {
        log.StoreCommit(Replica?.Applied ?? LogIndex.None);
        ForceUnload();
        mailbox.Post(new HostInput.Due());
    }

    /// <summary>Unloads a bucket that leaves this process.</summary>
    public void Leave()
    {
        ForceUnload();
        log.ReleaseBudget();
        ForgetDamageIfGone();
    }

    public void FailIf(StoreException? reason)
    {
        if (reason is not null)
        {
            Fail(reason);
        }
    }

    /// <summary>Stops the replica. It neither votes nor serves until the process is restarted (invariant "a failed fsync is final").</summary>
    public void Fail(Exception reason)
    {
        if (State == HostState.Failed)
        {
            return;
        }

        membership.ReleaseSlot();
        (State, Failure) = (HostState.Failed, reason);
        if (Replica is { } replica)
        {
            // It may have stopped because it lacks entries itself.
            services.Failures.ReportLostEntries(bucket, replica);
        }

        DropReplica();
        log.Close();
        replies.AbandonAll();
        history.RefuseAll();
        services.Loaded.Remove(bucket);
        services.Failures.ReportFailed(bucket, reason);
        ReleasePermission();
    }

    // On a local disk the damage lasts as long as the tables, even if the bucket is moving away: the next topology may assign it to this silo again.
    private void ForgetDamageIfGone()
    {
        if (services.Gate.IsShared || !services.Topology.Placement.Contains(bucket) || !HasStoredTables)
        {
            Repair.Forget();
        }
    }

    // Only the leader reports a drop, so that the replay of a log does not repeat the report.
    private void ReportDroppedHistory(BucketReplica replica)
    {
        var (forDisk, forMemory) = replica.State.DroppedHistory;
        replica.State.DroppedHistory = default;
        if (!replica.IsAwakeLeader)
        {
            return;
        }

        (forDisk, forMemory) = replica.Conditions.TrimmedForDisk ? (forDisk + forMemory, 0) : (forDisk, forMemory);
        services.Metrics.CountDroppedHistory(forDisk, forMemory);
        if (services.Clock.Now >= _nextDropWarning)
        {
            _nextDropWarning = services.Clock.Now + DropWarningInterval;
            services.Logger.LogHistoryDropped(bucket, forDisk + forMemory, forDisk > 0 ? "disk space was short" : "memory was short");
        }
    }

    private void ReportSplitStage(SplitStage stage)
    {
        if (stage != _splitStage)
        {
            services.OnSplitStage(bucket, _splitStage = stage);
        }
    }

    private void DropReplica()
    {
        // A turn that has failed may have given an order without reporting its stage.
        ReportSplitStage(Replica?.Split.Stage ?? SplitStage.None);
        ReportSplitStage(SplitStage.None);
        Replica?.Tables.Release();
        Replica = null;
        Share.Publish(null);
    }

    // A single-process datacenter cannot lose a bucket legitimately. Fencing then means an operational error, and reopening would make two processes fence each
    // other forever.
    private bool IsTakenOver(StoreException reason) => reason.Code == ErrorCode.WriterFenced && services.Gate.IsShared;

    private bool HasTooManyLocks() => services.Topology.Placement is var map
        && services.TableBudget.HasTooManyLocks(bucket.Keyspace, map.Topology.RulesOf(map.KeyspaceOf(bucket)).QuotaBytes);
}
