using System.Numerics;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.TestKit.Invariants;
using OrleansStore.Verification;
using OrleansStore.Verification.Histories;
using OrleansStore.Verification.Linearizability;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Feeds the checkers with what a run shows, from outside, with knowledge that no process has.</summary>
internal sealed partial class SimChecks
{
    // States are compared at every so many indexes, so that replicas meet: where they differ once they go on to do so. At the end they are at each.
    private const int ComparedOneIn = 4;

    // Clocks that are right differ by less, drift included.
    private static readonly TimeSpan MaxClockLead = TimeSpan.FromSeconds(10);

    private readonly SimCluster _cluster;
    private readonly LeaderPerTermChecker _leaders;
    private readonly StateEqualityChecker _states;
    private readonly ProgressChecker _progress;
    private readonly ChangeHistoryChecker _changes;
    private readonly AtMostOnceChecker _requests;
    private readonly LogMatchingChecker _logs;
    private readonly RecoveryChecker _recovery;
    private readonly QuorumDurabilityChecker _durability;
    private readonly TruncationChecker _truncation;
    private readonly LeaseChecker _leases;
    private readonly Dictionary<(ReplicaId, BucketId), Glance> _glances = [];
    private readonly Dictionary<(ReplicaId, BucketId), long> _activations = [];
    private readonly Dictionary<(ReplicaId, BucketId), Revision> _revisions = [];
    private readonly Dictionary<BucketId, (Revision From, Revision Last)> _seenChanges = [];
    private readonly List<ChangeEvent> _page = [];
    private readonly HashSet<(BucketId, ulong Mark)> _logged = [];
    private readonly HashSet<int> _writers = [];

    // The revisions at which puts were seen to take effect, by their marks.
    private readonly Dictionary<ulong, Revision> _effects = [];

    // The locks that protect puts, by the marks of these; and up to where locks and those puts were looked at.
    private readonly Dictionary<ulong, LockToken> _protectedWrites = [];
    private readonly Dictionary<BucketId, Revision> _seenLocks = [];

    // For each mark of a branch that of the other one.
    private readonly Dictionary<ulong, ulong> _otherBranches = [];
    private long _appends;
    private TimeSpan _quietSince = TimeSpan.MaxValue;
    private Violation? _violation;

    // Why something stopped by itself. It counts only where no checker has found anything: a checker says more.
    private string? _failure;

    public SimChecks(SimCluster cluster)
    {
        _cluster = cluster;
        _leaders = new LeaderPerTermChecker(Report);
        _states = new StateEqualityChecker(Report);
        _progress = new ProgressChecker(Report);
        _changes = new ChangeHistoryChecker(Report);
        _requests = new AtMostOnceChecker(Report);
        _logs = new LogMatchingChecker(Report);
        _recovery = new RecoveryChecker(Report);
        _durability = new QuorumDurabilityChecker(Report);
        _truncation = new TruncationChecker(Report);
        _leases = new LeaseChecker(Report);
        Locks = new LockChecker(Report);
        Leases = new LeaseLifeChecker(Report);
        Past = new PastChecker(Report);
        Transfers = new TransferChecks(Report);
        NearbyReads = new NearbyReadChecker(Report);
        States = new StateObserver(cluster);
        Followers = new FollowerObserver(cluster);
        Copies = new CopyAudit(cluster);
        Memory = new MemoryAudit(cluster);
    }

    public CopyAudit Copies { get; }

    public MemoryAudit Memory { get; }

    public StateObserver States { get; }

    public FollowerObserver Followers { get; }

    /// <summary>What clients asked for and were told.</summary>
    public History History { get; } = new();

    /// <summary>
    /// What they asked for and were told of keys that transactions over several buckets change. It knows no revisions, for each bucket counts its own.
    /// </summary>
    public History WideHistory { get; } = new();

    /// <summary>What they read of all accounts.</summary>
    public TransferChecks Transfers { get; }

    /// <summary>What clients were shown by replicas nearby.</summary>
    public NearbyReadChecker NearbyReads { get; }

    /// <summary>What holders of locks were told.</summary>
    public LockChecker Locks { get; }

    /// <summary>What owners of leases were told.</summary>
    public LeaseLifeChecker Leases { get; }

    /// <summary>What clients were shown of the past.</summary>
    public PastChecker Past { get; }

    /// <summary>What contradicts itself in the history, if that is what was found.</summary>
    public Counterexample? Counterexample { get; private set; }

    public long NextAppendNumber() => ++_appends;

    /// <summary>A replica asked for a write, when <paramref name="snapshot"/> was its newest durable one.</summary>
    public void Observe(AppendQueued append, LogPosition? snapshot)
    {
        _truncation.Observe(append, snapshot);
        _logs.Observe(append);
        _recovery.Observe(append);
        _durability.Observe(append);
        _writers.Add(append.Replica.Datacenter);
        _logged.UnionWith(append.Entries.Select(entry => (append.Bucket, entry.Mark)));
    }

    /// <summary>Whether a silo has ever written to the log of a bucket.</summary>
    public bool HasWritten(DatacenterId silo) => _writers.Contains(silo.Value);

    /// <summary>Passes the present status of a replica to <see cref="Copies"/>.</summary>
    public void ObserveMembers(SimDatacenter datacenter, BucketId bucket)
    {
        if (datacenter.Silo?.StatusOf(bucket) is { } status)
        {
            Copies.Observe(datacenter, bucket, status);
        }
    }

    public void ObserveDurable(BucketId bucket, ReplicaId replica, long append)
    {
        _recovery.ObserveDurable(bucket, replica, append);
        _durability.ObserveDurable(bucket, replica, append);
    }

    public void ObserveDiskFull(BucketId bucket, ReplicaId replica) => _recovery.ObserveDiskFull(bucket, replica);

    public void Observe(ReplicaRecovered recovered)
    {
        var replica = (recovered.Replica, recovered.Bucket);
        _activations[replica] = _activations.GetValueOrDefault(replica) + 1;
        _logs.Observe(recovered);
        _recovery.Observe(recovered);
        _durability.Observe(recovered);
        _truncation.Observe(recovered);
    }

    /// <summary>A client was told what became of its write.</summary>
    public void ObserveAnswer(BucketId bucket, RequestId id, ulong mark, WriteResult result)
    {
        if (mark != 0 && RequestAnswered.From(bucket, mark, result) is { } answered)
        {
            _requests.Observe(answered);
        }

        // A write to a key of a child may be in the log of an ancestor. A parent has its child's number without the highest bit.
        var request = SimMarks.Of(id);
        while (bucket.Number >= _cluster.FoundingBuckets && !_logged.Contains((bucket, request)))
        {
            bucket = bucket with { Number = bucket.Number - (1u << BitOperations.Log2(bucket.Number)) };
        }

        if (result.Status == WriteStatus.Applied && VotersOf(bucket) is { } voters)
        {
            _durability.ObserveAcknowledged(bucket, request, voters);
        }
    }

    /// <summary>A put that a lock protects is about to be sent.</summary>
    public void ObserveProtectedWrite(ulong mark, LockToken token) => _protectedWrites.Add(mark, token);

    /// <summary>Two marks are those of the branches of one transaction, of which one is performed.</summary>
    public void ExpectOneOf(ulong mark, ulong otherMark) => (_otherBranches[mark], _otherBranches[otherMark]) = (otherMark, mark);

    /// <summary>A client was told what became of an earlier write.</summary>
    public void ObserveOutcome(BucketId bucket, ulong mark, OutcomeResult result)
    {
        if (mark != 0 && RequestAnswered.From(bucket, mark, result) is { } answered)
        {
            _requests.Observe(answered);
        }
    }

    /// <summary>Looks at all replicas between two turns.</summary>
    public void Watch()
    {
        foreach (var datacenter in _cluster.Datacenters)
        {
            if (datacenter.Machine.Failure is { } failure)
            {
                NoteFailure($"dc{datacenter.Number} has exited", failure);
            }

            if (datacenter.Machine.Log.InvalidPayload is { } invalid)
            {
                NoteFailure($"dc{datacenter.Number} has dropped a message as invalid", invalid);
            }

            if (datacenter.Machine.Log.WorkerDefect is { } defect)
            {
                NoteFailure($"a worker of dc{datacenter.Number} has failed unexpectedly", defect);
            }

            if (datacenter.Silo is { } silo)
            {
                WatchDistances(silo);
                var hasAppliedAll = true;
                foreach (var bucket in _cluster.Placement.AllBuckets)
                {
                    var status = silo.StatusOf(bucket);
                    hasAppliedAll &= status is { } seen ? seen.Applied == seen.LastIndex : !silo.IsActive(bucket);
                    Watch(datacenter, bucket, status);
                }

                Memory.Watch(datacenter, hasAppliedAll);
            }
        }

        if (!_cluster.Faults.DriftIsBeyondBound)
        {
            WatchLeases();
        }

        ThrowIfViolated();
        if (_failure is { } stopped)
        {
            // What clients were told so far may say more, too.
            CheckHistory();
            throw new SimulationViolationException(stopped);
        }
    }

    /// <summary>Fails the run if a task fails.</summary>
    public void Supervise(Task task) => task.ContinueWith(
        failed =>
        {
            _violation ??= (failed.Exception!.InnerException as SimulationViolationException)?.Violation;
            _failure ??= $"a workload or a call has failed: {failed.Exception}";
        },
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted,
        _cluster.World.Outside.Scheduler);

    /// <summary>Notes that all buckets sleep. From now on, replicas are compared at every index.</summary>
    public void ObserveQuiet() => _quietSince = _cluster.World.Time;

    /// <summary>Checks that all requests, replies and changes of the run fit together.</summary>
    public void CheckEnd()
    {
        Watch();
        foreach (var (bucket, (from, last)) in _seenChanges)
        {
            _requests.CheckAllSeen(bucket, from, last, _ => true);
        }

        if (Past.CheckReads() > 0)
        {
            _cluster.Reached("past compared");
        }

        CheckHistory();
    }

    /// <summary>Somebody has seen what must never happen. The run ends with the next look.</summary>
    public void Report(Violation violation) => _violation ??= violation;

    /// <summary>
    /// Takes in that something stopped by itself. Where it calls its data damaged storage did not give back what was written: whoever looks from outside knows
    /// that nobody damaged them.
    /// </summary>
    public void NoteFailure(string what, Exception reason)
    {
        if (reason is CorruptionException or { InnerException: CorruptionException } or StoreException { Code: ErrorCode.DataOutdated })
        {
            Report(new Violation(VerifiedProperty.Recovery, $"{what}, although nobody damaged its data: {reason}"));
        }
        else if (_cluster.Faults.ReleasesDiffer)
        {
            Report(new Violation(VerifiedProperty.Releases, $"{what} while releases were mixed: {reason}"));
        }
        else
        {
            _failure ??= $"{what}: {reason}";
        }
    }

    // Violations are found within turns of production code, whose driver loops catch what is thrown there.
    public void ThrowIfViolated()
    {
        if (_violation is { } violation)
        {
            throw new SimulationViolationException(violation);
        }
    }

    private void Watch(SimDatacenter datacenter, BucketId bucket, ReplicaStatus? seen)
    {
        var silo = datacenter.Silo!;
        if (datacenter.TableDamage?.Bucket == bucket)
        {
            // The checks could not read it either.
            return;
        }

        if (silo.FailureOf(bucket) is { } failure)
        {
            if (!datacenter.IsFailureExpected
                && !((datacenter.IsStopping || datacenter.Machine.Datacenter!.Uplink.IsRemoved) && failure is StoreException { Code: ErrorCode.Closed }))
            {
                NoteFailure($"bucket {bucket} of dc{datacenter.Number} failed", failure);
            }

            return;
        }

        if (seen is not { } status || !silo.IsActive(bucket))
        {
            return;
        }

        Copies.Observe(datacenter, bucket, status);
        if (bucket.Keyspace != _cluster.Buckets[0].Keyspace)
        {
            return;
        }

        if (silo.Now - silo.ParkedSince(bucket) > silo.Options.Raft.LeaseDuration)
        {
            // The lease or the promise now comes from the proxy alone.
            _cluster.Reached(status.Role == RaftRole.Leader ? "leader parked beyond a lease" : "follower parked beyond a lease");
        }

        var key = (datacenter.Replica, bucket);
        var last = _glances.GetValueOrDefault(key);
        var glance = new Glance(
            _activations.GetValueOrDefault(key), status.Role, status.Term, status.Commit, status.Applied, status.Config, !silo.IsAwake(bucket));
        if (glance == last)
        {
            return;
        }

        _glances[key] = glance;
        _cluster.World.Observe(bucket.Number, status.Term.Value, (ulong)status.Role, status.Commit.Value, status.Applied.Value);
        var view = silo.ViewOf(bucket);

        // A replica that has dropped its records has no revision.
        var revision = view?.Revision ?? (glance.Activation == last.Activation ? _revisions.GetValueOrDefault(key) : Revision.None);
        _revisions[key] = revision;

        _progress.Observe(
            new ProgressSeen(
                bucket, datacenter.Replica, glance.Activation, _cluster.Placement.Topology.Epoch, status.Term, status.Commit, status.Applied, revision));
        if (status.Role == RaftRole.Leader)
        {
            WatchLeader(datacenter.Replica, bucket, status, last);
        }

        // A silo that has stopped has closed its tables.
        if (view is not null && !silo.Stopping.IsCancellationRequested && (status.Applied != last.Applied || glance.Activation != last.Activation))
        {
            IsReadingState = true;
            if (status.Applied.Value % ComparedOneIn == 0 || _cluster.World.Time >= _quietSince)
            {
                _states.Observe(new StateSeen(bucket, datacenter.Replica, status.Applied, StateHash.Compute(view)));
            }

            WatchChanges(datacenter.Replica, bucket, view, status.Splits);
            WatchTime(bucket, view);
            IsReadingState = false;
        }

        if (last.IsAsleep && !glance.IsAsleep && glance.Activation == last.Activation)
        {
            _cluster.Reached("awake again in memory");
        }

        _cluster.Reached("leader change", last.Role != RaftRole.Leader && status.Role == RaftRole.Leader);
        States.ObserveReplica(datacenter, bucket, status, glance.Activation);
    }

    /// <summary>Looks at all leases at one moment: only those that are held together matter.</summary>
    private void WatchLeases()
    {
        var now = _cluster.World.Time;
        var datacenters = _cluster.Datacenters;
        Span<TimeSpan> ends = stackalloc TimeSpan[datacenters.Count];
        foreach (var bucket in _cluster.Buckets)
        {
            var held = 0;
            for (var i = 0; i < ends.Length; i++)
            {
                ends[i] = datacenters[i].LeaseEndOf(bucket);
                held += ends[i] > now ? 1 : 0;
            }

            for (var i = 0; i < ends.Length && held > 1; i++)
            {
                _leases.Observe(new LeaseSeen(bucket, datacenters[i].Replica, now, ends[i]));
            }
        }
    }

    private void WatchLeader(ReplicaId replica, BucketId bucket, ReplicaStatus status, Glance last)
    {
        _leaders.Observe(new LeaderSeen(bucket, status.Term, replica, _activations.GetValueOrDefault((replica, bucket))));

        // The configuration counts under which it was committed: unless it is the one of the last glance, that may have been another one.
        if (status.Commit > last.Commit && status.Config.Equals(last.Config))
        {
            _durability.Observe(new CommitSeen(bucket, replica, status.Term, status.Commit, ToVoterSet(status.Config)));
        }
    }

    /// <summary>
    /// One clock that is wrong must not get into a log: what expires by it is gone, and answers that are forgotten too early let a request take effect twice.
    /// </summary>
    private void WatchTime(BucketId bucket, BucketView view)
    {
        if (_cluster.Faults.ClocksAreDaysOff && view.AppliedTime - new WallTime(_cluster.World.UtcNow.ToUnixTimeMilliseconds()) is var ahead
            && ahead > MaxClockLead)
        {
            throw new SimulationViolationException(new Violation(VerifiedProperty.AtMostOnce, $"bucket {bucket} is {ahead} ahead of the time"));
        }
    }

    /// <summary>The configuration of the leader with the highest term, unless another replica has applied a later one; null while no leader is seen.</summary>
    private VoterSet? VotersOf(BucketId bucket)
    {
        var replicas = _cluster.Datacenters.Where(datacenter => datacenter.Silo?.IsActive(bucket) == true)
            .Select(datacenter => datacenter.Silo!.StatusOf(bucket))
            .OfType<ReplicaStatus>()
            .ToList();
        if (!replicas.Exists(static status => status.Role == RaftRole.Leader))
        {
            return null;
        }

        // While the others hand over, the only one that calls itself leader may be one that was cut off before the members changed.
        var leader = replicas.Where(static status => status.Role == RaftRole.Leader).MaxBy(static status => status.Term);
        var newest = replicas.MaxBy(static status => status.ConfigIndex);
        return ToVoterSet((newest.ConfigIndex > leader.Commit ? newest : leader).Config);
    }

    private static VoterSet ToVoterSet(GroupConfig config) => new(config.Voters, config.VotersOutgoing);

    private readonly record struct Glance(long Activation, RaftRole Role, Term Term, LogIndex Commit, LogIndex Applied, GroupConfig? Config, bool IsAsleep);
}
