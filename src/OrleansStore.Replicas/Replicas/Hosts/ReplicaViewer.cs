using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Paging;
using OrleansStore.Service.Replicas.Activation;
using OrleansStore.Service.Replicas.Effects;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Storage;
using OrleansStore.Tables;

namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>Shows the records and the log end of one replica to scans, without waking it. Safe for concurrent use.</summary>
internal sealed class ReplicaViewer(
    Mailbox mailbox, ReplicaLifecycle lifecycle, LogWriter log, ReplicaParking parking, SleepTimer sleep, SiloClock clock)
{
    // By then, heartbeats have announced the commit of an entry.
    private static readonly TimeSpan OfferPeriod = TimeSpan.FromSeconds(1);

    // A kept view does not postpone the unloading of its replica, so a new one must be taken now and then.
    private static readonly TimeSpan KeepPeriod = TimeSpan.FromMilliseconds(250);

    // Invariant: no turn has begun since it was taken. Only the holder of the turn writes it.
    private volatile KeptView? _kept;

    // It guards the other fields. It also keeps one scan from mistaking the turn of another for a busy replica.
    private readonly Lock _gate = new();
    private LogMark? _mark;
    private LogIndex _applied;
    private MonotonicTime? _unofferedSince;
    private TaskCompletionSource? _nextApply;

    /// <summary>The log after the last flush, also after the replica was unloaded; null if it has not run since the start.</summary>
    public LogMark? Mark
    {
        get
        {
            lock (_gate)
            {
                return _mark;
            }
        }
    }

    /// <summary>Whether the replica had a read lease after its last flush. It is only a hint that a view will need no other proof.</summary>
    public bool ExpectsReadLease { get; private set; }

    /// <summary>Drops the kept view, before a turn changes anything.</summary>
    public void BeforeTurn() => _kept = null;

    /// <summary>Updates <see cref="Mark"/> in a turn, before any of its entries can be stored, offered or acknowledged.</summary>
    public void BeforeEffects(BucketReplica replica)
    {
        var (core, end) = (replica.Core, replica.LastIndex);
        var leads = replica.IsAwakeLeader && core.TermAt(core.CommitIndex) == core.Term;
        ExpectsReadLease = core.ReadLease.IsWanted && core.ReadLease.BoundsAt(replica.LastInputAt) is not null;
        lock (_gate)
        {
            _unofferedSince = !leads ? null : end == _mark?.End ? _unofferedSince : replica.LastInputAt;
            _mark = leads ? new LogMark(end, core.Offers.PossibleCommit, core.Term) : new LogMark(end, end, Term.None);
            if (_applied != replica.Applied)
            {
                _applied = replica.Applied;
                EndWaits();
            }
        }
    }

    /// <summary>Returns a task that completes when the replica applies more entries; null if it has already applied the given one.</summary>
    public Task? FindWaitFor(LogIndex index)
    {
        lock (_gate)
        {
            return _applied >= index ? null : (_nextApply ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <summary>Completes the task of <see cref="FindWaitFor"/>, so that each waiting scan checks its index and its time again.</summary>
    public void EndWaits()
    {
        lock (_gate)
        {
            _nextApply?.SetResult();
            _nextApply = null;
        }
    }

    /// <summary>Returns the log end for the scan of another silo; null if the replica has not run since the start.</summary>
    /// <remarks>A leader also offers its new entries, so that the scan does not wait another round trip for their commit.</remarks>
    public LogIndex? ReportLogEnd()
    {
        bool isDue;
        LogIndex? end;
        lock (_gate)
        {
            end = _mark?.End;
            (isDue, _unofferedSince) = (_unofferedSince is { } since && clock.Now - since < OfferPeriod, null);
        }

        if (isDue)
        {
            mailbox.Post(new HostInput.IfLoaded(static replica =>
            {
                if (replica.IsAwakeLeader)
                {
                    replica.Core.Offers.OfferAll(replica.LastIndex);
                }
            }));
        }

        return end;
    }

    /// <summary>Takes a view between two turns, or returns the one that an earlier scan has taken since the last turn.</summary>
    /// <param name="range">The keys that will be read.</param>
    /// <param name="splits">The number of splits that the reader expects.</param>
    /// <param name="mark">The <see cref="Mark"/> at any time since the scan began.</param>
    /// <param name="now">The clock at any time since the scan began.</param>
    /// <param name="view">Null if the replica is not loaded, or may not serve these keys.</param>
    /// <returns>False if the replica is busy.</returns>
    public bool TryTake(KeyRange range, byte splits, LogMark? mark, MonotonicTime now, out ReplicaView? view)
    {
        view = _kept?.Share(splits, now);
        if (view is not null)
        {
            return true;
        }

        lock (_gate)
        {
            if (!mailbox.TryReserveTurn())
            {
                return false;
            }

            try
            {
                if (lifecycle.Replica is { } replica && (view = Take(replica, range, splits, mark)) is { } taken)
                {
                    _kept = Keep(replica, taken, now);
                }

                return true;
            }
            finally
            {
                lifecycle.ReleaseTurn();
            }
        }
    }

    /// <summary>Has a busy replica take the view in its turn. The caller gives up by setting the result itself.</summary>
    public TaskCompletionSource<ReplicaView?> TakeInTurn(KeyRange range, byte splits, LogMark? mark)
    {
        var taken = new TaskCompletionSource<ReplicaView?>(TaskCreationOptions.RunContinuationsAsynchronously);
        mailbox.Post(new HostInput.IfLoaded(replica => Complete(Take(replica, range, splits, mark)), () => Complete(null)));
        return taken;

        void Complete(ReplicaView? view)
        {
            if (!taken.TrySetResult(view))
            {
                view?.Tables?.Dispose();
            }
        }
    }

    // A log that lacks the applied entry belongs to a received snapshot, whose members are already in force.
    // A prepared transaction may already have been reported as committed, and only the leader can find that out.
    private static bool CanServe(BucketReplica replica, KeyRange range, byte splits) =>
        (replica.Applied == replica.LastIndex || replica.Core.TermAt(replica.Applied) is not null)
        && replica.State is { IsHollow: false, LastRestore.IsClosed: false } state && state.Range.Splits == splits
        && (state.PreparedCount == 0 || !state.IsBeingChanged(range));

    private ReplicaView? Take(BucketReplica replica, KeyRange range, byte splits, LogMark? mark)
    {
        if (!CanServe(replica, range, splits) || !log.HoldsClaim)
        {
            return null;
        }

        sleep.Postpone();
        var (applied, core) = (replica.Applied, replica.Core);
        var hasOwnLog = applied == replica.LastIndex || applied >= mark?.End;
        var hasLease = replica.IsAwakeLeader
            ? (applied == replica.LastIndex || (mark?.LeaderTerm == core.Term && applied >= mark?.PossibleCommit)) && parking.LeaseEndOf(replica) is not null
            : hasOwnLog && ExpectsReadLease && core.ReadLease.BoundsAt(clock.Now)?.Required <= applied;
        return new ReplicaView(replica.State.FreezeRecords(), replica.State.Tables.Pin(), applied, replica.Config, hasLease) { IsBehindOwnLog = !hasOwnLog };
    }

    /// <summary>Returns null if the view depends on the range or the mark of its scan, or on a read lease.</summary>
    private KeptView? Keep(BucketReplica replica, in ReplicaView view, MonotonicTime now)
    {
        if (view.Index != replica.LastIndex || replica.State.PreparedCount > 0 || ExpectsReadLease)
        {
            return null;
        }

        var (leaseEnd, end) = (view.HasLease ? parking.LeaseEndOf(replica) : null, now + KeepPeriod);
        var shared = view with { Tables = null, HasLease = leaseEnd is not null };
        return new KeptView(shared, view.Tables?.Tables, replica.State.Range.Splits, log.Claim!, leaseEnd < end ? leaseEnd.Value : end);
    }

    /// <summary>A view for all scans until the next turn. It has no pin, and shares all its records with the replica, so it keeps nothing alive.</summary>
    private sealed class KeptView(ReplicaView view, ITableSet? tables, byte viewSplits, IReplicaClaim claim, MonotonicTime end)
    {
        /// <summary>Returns the view with a pin of its own; null if it is no longer valid.</summary>
        public ReplicaView? Share(byte splits, MonotonicTime now) => splits != viewSplits || now >= end || !claim.IsHeldAt(now) ? null
            : tables is null ? view
            : tables.TryPin() is { } pin ? view with { Tables = pin }
            : null;
    }
}
