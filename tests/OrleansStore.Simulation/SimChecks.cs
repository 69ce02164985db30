using System.Buffers.Binary;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing;
using OrleansStore.Verification;
using OrleansStore.Verification.Histories;
using OrleansStore.Verification.Invariants;
using OrleansStore.Verification.Linearizability;

namespace OrleansStore.Simulation;

/// <summary>Feeds the checkers with what a run shows, from outside, with knowledge that no process has.</summary>
internal sealed class SimChecks
{
    // Enough where next to nothing is uncertain.
    private static readonly LinearizabilityOptions Glimpse = new() { MaxStepsPerComponent = 100_000, MaxShrinkSearches = 100 };

    // States are compared at every so many indexes, so that replicas meet: where they differ once they go on to do so. At the end they are at each.
    private const int ComparedOneIn = 4;

    // Processes are back by then, leases and promises have ended, and what was missed is caught up with.
    private static readonly TimeSpan QuorumPatience = TimeSpan.FromSeconds(20);

    // Free space is looked at every second.
    private static readonly TimeSpan NoticePatience = TimeSpan.FromSeconds(3);

    // For how long all buckets must sleep at the end.
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(2);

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

    // The revisions at which puts were seen to take effect, by their marks.
    private readonly Dictionary<ulong, Revision> _effects = [];

    // The locks that protect puts, by the marks of these; and up to where locks and those puts were looked at.
    private readonly Dictionary<ulong, LockToken> _protectedWrites = [];
    private readonly Dictionary<BucketId, Revision> _seenLocks = [];

    // For each mark of a branch that of the other one.
    private readonly Dictionary<ulong, ulong> _otherBranches = [];
    private readonly List<PackedRecord> _records = [];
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
    }

    /// <summary>What clients asked for and were told.</summary>
    public History History { get; } = new();

    /// <summary>What they asked for and were told of keys that transactions over several buckets change. It knows no revisions, for each bucket counts its own.</summary>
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
    }

    public void ObserveDurable(BucketId bucket, ReplicaId replica, long append)
    {
        _recovery.ObserveDurable(bucket, replica, append);
        _durability.ObserveDurable(bucket, replica, append);
    }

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

        if (result.Status == WriteStatus.Applied && VotersOf(bucket) is { } voters)
        {
            _durability.ObserveAcknowledged(bucket, SimMarks.Of(id), voters);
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
        if (_cluster.Users.Select(user => user.Failure).FirstOrDefault(failure => failure is not null) is { } reason)
        {
            _failure ??= $"a client was thrown at: {reason}";
        }

        foreach (var datacenter in _cluster.Datacenters)
        {
            if (datacenter is { StartFailure: { } failure, IsDamageExpected: false })
            {
                NoteFailure($"dc{datacenter.Number} did not start", failure);
            }

            foreach (var bucket in datacenter.Silo is null ? [] : _cluster.Buckets)
            {
                Watch(datacenter, bucket);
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

    /// <summary>After everything was healed but for a minority that is cut off: whoever is asked among the others answers within a bound, reads and writes of every bucket.</summary>
    public void CheckQuorum(IReadOnlyList<SimDatacenter> quorum)
    {
        var end = _cluster.World.Time + QuorumPatience;
        while (FindUnanswered(quorum) is { } unanswered)
        {
            if (_cluster.World.Time >= end)
            {
                throw NotAlive($"{QuorumPatience.TotalSeconds} s after the faults a quorum without the others {unanswered}");
            }
        }
    }

    /// <summary>After everything was healed: the disks or the memory of a minority fill up, and all writes go on through the others.</summary>
    public void CheckQuorumWithoutRoom(IReadOnlyList<SimDatacenter> quorum, IReadOnlyCollection<SimDatacenter> full)
    {
        // Whoever was lost last has come back, or its disk would fill while it joins.
        _cluster.World.RunUntil(() => _cluster.Datacenters.All(datacenter => datacenter.IsReady), QuorumPatience);
        var isDisk = _cluster.World.Random.Next(2) == 0;
        foreach (var datacenter in full)
        {
            if (isDisk)
            {
                datacenter.FillDisk();
            }
            else
            {
                datacenter.FillMemory(MemoryState.Critical);
            }
        }

        // Until they notice, they lead on and take writes: that is no answer to anything. (Some disks have room again at once, from an old snapshot.)
        _cluster.World.RunUntil(() => full.All(datacenter => datacenter.Silo?.ClusterView.RefusesWritesWith is not null), NoticePatience);
        CheckQuorum(quorum);
    }

    /// <summary>After everything was healed: the store answers, and all that was said and done fits together.</summary>
    public void CheckEnd()
    {
        Watch();
        try
        {
            CheckLiveness();
        }
        catch (SimulationViolationException)
        {
            // What clients were told says more than that they are told nothing now.
            CheckHistory();
            throw;
        }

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

    private void CheckHistory()
    {
        var history = _cluster.Faults.DriftIsBeyondBound ? [.. History.Operations.Where(RestsOnNoLease)] : History.Operations;
        RevisionOrderChecker.Check(history, _cluster.BucketOf, Report);
        ThrowIfViolated();
        CheckOrder(history, tellsRevisions: true);
        CheckOrder(_cluster.Faults.DriftIsBeyondBound ? [.. WideHistory.Operations.Where(RestsOnNoLease)] : WideHistory.Operations, tellsRevisions: false);
    }

    private void CheckOrder(IReadOnlyList<ClientOperation> history, bool tellsRevisions)
    {

        // With what replicas show of writes of unknown outcome there is little to search; an order that is found so explains what clients were told by itself.
        var seen = LinearizabilityChecker.Check([.. history.Select(operation => WithOutcomeSeen(operation, tellsRevisions)).OfType<ClientOperation>()], Glimpse);
        if (seen.Verdict == LinearizabilityVerdict.Linearizable)
        {
            return;
        }

        // Without it the verdict rests on nothing but what clients were told; only where that search comes to no end the first one stands.
        var report = LinearizabilityChecker.Check(history);
        report = report.Verdict == LinearizabilityVerdict.Undecided ? seen : report;
        Counterexample = report.Counterexample;
        if (report.Verdict == LinearizabilityVerdict.NotLinearizable)
        {
            throw new SimulationViolationException(new Violation(VerifiedProperty.Linearizability, $"{report.Counterexample}"));
        }

        if (report.Verdict != LinearizabilityVerdict.Linearizable)
        {
            throw new SimulationViolationException($"{report.Verdict} after {report.StepsTried} steps");
        }
    }

    // Reads, and guards that fail, are answered under a lease; when all is quiet nobody holds one who does not lead.
    private bool RestsOnNoLease(ClientOperation operation) =>
        operation.Begin >= _quietSince || operation is WriteOperation { Result: null or { Status: not WriteStatus.PreconditionFailed } };

    /// <summary>An operation with the outcome that was seen in replicas, where its client does not know it; null for a put that was never seen.</summary>
    private ClientOperation? WithOutcomeSeen(ClientOperation operation, bool tellsRevisions)
    {
        if (operation is not WriteOperation { Fate: OperationFate.Unknown } write || write.Transaction.Operations.FirstOrDefault(change => change.Kind == OperationKind.Put) is not { } put)
        {
            return operation;
        }

        return _effects.TryGetValue(SimMarks.Of(put.Value.Span), out var revision) ? write with { End = _cluster.World.Time, Result = new WriteResult(WriteStatus.Applied, tellsRevisions ? revision : Revision.None) } : null;
    }

    /// <summary>Somebody has seen what must never happen. The run ends with the next look.</summary>
    public void Report(Violation violation) => _violation ??= violation;

    /// <summary>Takes in that something stopped by itself. Where it calls its data damaged storage did not give back what was written: whoever looks from outside knows that nobody damaged them.</summary>
    private void NoteFailure(string what, Exception reason)
    {
        if (reason is CorruptionException or { InnerException: CorruptionException })
        {
            Report(new Violation(VerifiedProperty.Recovery, $"{what}, although nobody damaged its data: {reason}"));
        }
        else
        {
            _failure ??= $"{what}: {reason}";
        }
    }

    // Violations are found within turns of production code, whose driver loops catch what is thrown there.
    private void ThrowIfViolated()
    {
        if (_violation is { } violation)
        {
            throw new SimulationViolationException(violation);
        }
    }

    private void Watch(SimDatacenter datacenter, BucketId bucket)
    {
        var silo = datacenter.Silo!;
        if (silo.FailureOf(bucket) is { } failure)
        {
            if (!datacenter.IsFailureExpected)
            {
                NoteFailure($"bucket {bucket} of dc{datacenter.Number} failed", failure);
            }

            return;
        }

        if (!silo.IsActive(bucket) || silo.StatusOf(bucket) is not { } status)
        {
            return;
        }

        var key = (datacenter.Replica, bucket);
        var last = _glances.GetValueOrDefault(key);
        var glance = new Glance(_activations.GetValueOrDefault(key), status.Role, status.Term, status.Commit, status.Applied, status.Config, !silo.IsAwake(bucket));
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
        if (status.IsHollow)
        {
            _cluster.Reached(status.Role == RaftRole.Leader ? "witness leads" : "replica without records");
        }

        _progress.Observe(new ProgressSeen(bucket, datacenter.Replica, glance.Activation, _cluster.Placement.Topology.Epoch, status.Term, status.Commit, status.Applied, revision));
        if (status.Role == RaftRole.Leader)
        {
            WatchLeader(datacenter.Replica, bucket, status, last);
        }

        if (view is not null && (status.Applied != last.Applied || glance.Activation != last.Activation))
        {
            if (status.Applied.Value % ComparedOneIn == 0 || _cluster.World.Time >= _quietSince)
            {
                _states.Observe(new StateSeen(bucket, datacenter.Replica, status.Applied, StateHash.Compute(view)));
            }

            WatchChanges(datacenter.Replica, bucket, view);
            WatchTime(bucket, view);
        }

        if (last.IsAsleep && !glance.IsAsleep && glance.Activation == last.Activation)
        {
            _cluster.Reached("awake again in memory");
        }

        _cluster.Reached(status.Config, glance.Activation, last.Role != RaftRole.Leader && status.Role == RaftRole.Leader);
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

    /// <summary>One clock that is wrong must not get into a log: what expires by it is gone, and answers that are forgotten too early let a request take effect twice.</summary>
    private void WatchTime(BucketId bucket, BucketView view)
    {
        if (_cluster.Faults.ClocksAreDaysOff && view.AppliedTime - new WallTime(SimTime.ToUtc(_cluster.World.Time).ToUnixTimeMilliseconds()) is var ahead && ahead > MaxClockLead)
        {
            throw new SimulationViolationException(new Violation(VerifiedProperty.AtMostOnce, $"bucket {bucket} is {ahead} ahead of the time"));
        }
    }

    private void WatchChanges(ReplicaId replica, BucketId bucket, BucketView view)
    {
        // What was seen of another replica is read again only where this one begins, so that their contents meet.
        var seen = _seenChanges.GetValueOrDefault(bucket, (From: Revision.None.Next, Last: Revision.None));
        var from = new Revision(seen.Last.Value > 8 ? seen.Last.Value - 8 : 1);
        _page.Clear();
        var page = view.ReadHistory(from, int.MaxValue, _page);
        if (page.Status == HistoryStatus.Compacted)
        {
            from = page.Next;
            _page.Clear();
            view.ReadHistory(from, int.MaxValue, _page);
        }

        if (from > view.Revision)
        {
            return;
        }

        _changes.Observe(new ChangesSeen(
            bucket,
            replica,
            new Revision(from.Value - 1),
            view.Revision,
            [.. _page.Select(change => new ChangeContent(change.Revision, SimMarks.Hash(change.Record.Bytes.Span) ^ ((ulong)change.Kind << 56) ^ (ulong)change.Time.UnixMilliseconds))]));
        Past.Observe(bucket, from, view.Revision, _page.Select(static change => new PastChange(change.Revision, new StoreKey(change.Record.Namespace, change.Record.Key), ContentOf(change.Record), BeforeOf(change))));
        WatchLocks(bucket, view.Revision);
        WatchEffects(bucket);

        if (view.Revision > seen.Last)
        {
            _seenChanges[bucket] = (from <= seen.Last.Next ? seen.From : from, view.Revision);
        }
    }

    private static ulong ContentOf(PackedRecord record) => record.IsTombstone ? 0 : SimMarks.ContentOf(record.ModifyRevision, record.Value.Span);

    // Below the feature level that has them there are no records before changes.
    private static ulong? BeforeOf(in ChangeEvent change) => change.Previous.IsValid ? ContentOf(change.Previous) : change.Kind == ChangeKind.Put && change.Record.Version == 1 ? 0 : null;

    private void WatchLocks(BucketId bucket, Revision last)
    {
        var seen = _seenLocks.GetValueOrDefault(bucket);
        foreach (var change in _page.Where(change => change.Revision > seen))
        {
            if (change.Kind != ChangeKind.Put && LeaseOf(change) is { } lease)
            {
                Leases.ObserveEnd(lease, _cluster.World.Time);
            }

            if (IsOwn(change))
            {
                if (change.Kind != ChangeKind.Put && LockToken.IsPlace(KeyOf(change)))
                {
                    Locks.ObserveEnd(LockToken.OfKey(KeyOf(change)), change.Revision, _cluster.World.Time);
                }
            }
            else if (change.Kind == ChangeKind.Put && change.Record.ValueBytes >= sizeof(ulong) && _protectedWrites.TryGetValue(SimMarks.Of(change.Record.Value.Span), out var token))
            {
                Locks.ObserveWrite(token, change.Revision);
            }
        }

        _seenLocks[bucket] = last > seen ? last : seen;
    }

    // What such a record holds is the store's own.
    private static bool IsOwn(in ChangeEvent change) => change.Record.Namespace == NamespaceId.System;

    private static StoreKey KeyOf(in ChangeEvent change) => new(change.Record.Namespace, change.Record.Key);

    /// <summary>The lease that ended with a change, or that a record ended with.</summary>
    private static LeaseId? LeaseOf(in ChangeEvent change) =>
        LeaseId.TryRead(KeyOf(change), out var lease, out var rest) && rest.IsEmpty ? lease
        : change is { Kind: ChangeKind.Expired, Previous: { IsValid: true, Owner: { Kind: RecordOwnerKind.Lease } owner } } ? new LeaseId(owner.Id)
        : null;

    private void WatchEffects(BucketId bucket)
    {
        var marked = Revision.None;
        foreach (var change in _page)
        {
            if (change.Kind != ChangeKind.Put || IsOwn(change))
            {
                continue;
            }

            if (change.Record.ValueBytes < sizeof(ulong))
            {
                // Counters only: every transaction that counts has put its mark before.
                if (change.Revision != marked)
                {
                    Report(new Violation(VerifiedProperty.AtMostOnce, $"bucket {bucket}: something was counted at revision {change.Revision}, and no request did so"));
                }

                continue;
            }

            marked = change.Revision;
            var mark = SimMarks.Of(change.Record.Value.Span);
            _requests.Observe(new EffectSeen(bucket, change.Revision, mark));
            _effects[mark] = change.Revision;
            if (_otherBranches.TryGetValue(mark, out var other) && _effects.TryGetValue(other, out var revision))
            {
                Report(new Violation(VerifiedProperty.AtMostOnce, $"bucket {bucket}: both branches of a transaction were performed, at the revisions {revision} and {change.Revision}"));
            }
        }
    }

    /// <summary>The configuration of the leader with the highest term; null while none is seen.</summary>
    private VoterSet? VotersOf(BucketId bucket)
    {
        var leader = _cluster.Datacenters
            .Where(datacenter => datacenter.Silo?.IsActive(bucket) == true)
            .Select(datacenter => datacenter.Silo!.StatusOf(bucket))
            .Where(status => status?.Role == RaftRole.Leader)
            .MaxBy(status => status!.Value.Term);
        return leader is { } status ? ToVoterSet(status.Config) : null;
    }

    private static VoterSet ToVoterSet(GroupConfig config) => new(config.Voters, config.VotersOutgoing);

    private void CheckLiveness()
    {
        if (_cluster.Edition >= SimEdition.Policies && !_cluster.World.RunUntil(() => _cluster.HasSettled, 2 * Patience))
        {
            throw NotAlive("not all buckets have followed the topology");
        }

        // Processes that were lost last come back, and nobody asks for anything any more: what stays awake then costs its processes for ever.
        RunUntilQuiet();

        // Nothing but the new incarnations, and what was due, has woken these buckets.
        CheckMembers();

        // What is woken from here on is compared at whatever index it is.
        _quietSince = _cluster.World.Time;

        // Reads through every datacenter, of every key, must be answered by a healthy store, and so must writes to every bucket. They may be the first to find that data are damaged: then they are repeated when
        // that datacenter is back.
        while (!TryUseAll())
        {
            _cluster.World.RunUntil(IsAtRest, Patience);
        }

        CheckRemains();
        CheckTransfers();

        // What they have woken falls asleep again, and stays so.
        RunUntilQuiet();
        _cluster.World.RunUntil(_cluster.World.Time + Quiet);
        if (!IsAtRest() && _cluster.Transactors.Count > 0)
        {
            // Buckets that were hard to reach are told late that they may forget the transactions.
            RunUntilQuiet();
            _cluster.World.RunUntil(_cluster.World.Time + Quiet);
        }

        if (!IsAtRest())
        {
            throw NotAlive($"{DescribeUnrest() ?? DescribeBusy()}, although nobody asks for anything");
        }

        CheckMembers();
    }

    /// <summary>Nobody moves anything any more: everybody must be able to read all accounts, and see the same.</summary>
    private void CheckTransfers()
    {
        // It asks every bucket twice, and on a slow disk the first ones have left memory again by the time that the last one is loaded.
        var timeout = TimeSpan.FromSeconds(Math.Min(20, _cluster.Faults.Router.MaxTimeout.TotalSeconds));
        foreach (var store in _cluster.Transactors.Count == 0 ? [] : _cluster.Datacenters.Select(datacenter => datacenter.Store).OfType<StoreRouter>())
        {
            var status = _cluster.World.Await(_cluster.Transactors[0].ReadAsync(store, timeout), timeout * 1.5);

            if (status != WriteStatus.Applied)
            {
                throw NotAlive($"a healthy store answers a transaction over all buckets with {status}");
            }

            // A second later the buckets are told that they may forget it, which wakes them once more.
            _cluster.World.RunUntil(_cluster.World.Time + Quiet);
        }

        ThrowIfViolated();
    }

    /// <summary>Nobody keeps a lease any more, and every bucket is in memory: soon nothing is left of any.</summary>
    private void CheckRemains()
    {
        var end = _cluster.World.Time + SimLeaseOwner.MaxTimeToLive + Patience;
        while (FindRemains() is var (bucket, lease, isRecord))
        {
            if (_cluster.World.Time >= end)
            {
                Leases.ObserveRemains(bucket, lease, isRecord);
                ThrowIfViolated();
            }

            // A look goes through all records.
            _cluster.World.RunUntil(_cluster.World.Time + TimeSpan.FromMilliseconds(500));
        }
    }

    private (BucketId Bucket, LeaseId Lease, bool IsRecord)? FindRemains()
    {
        foreach (var silo in _cluster.Datacenters.Select(datacenter => datacenter.Silo).OfType<BucketSilo>())
        {
            foreach (var bucket in _cluster.Buckets)
            {
                foreach (var space in silo.ViewOf(bucket) is { } view ? new[] { (view, NamespaceId.System), (view, NamespaceId.Default) } : [])
                {
                    _records.Clear();
                    space.view.Records.Scan(new ScanRequest(space.Item2, limit: ScanRequest.MaxLimit), _records);
                    foreach (var record in _records)
                    {
                        if (record.Owner is { Kind: RecordOwnerKind.Lease } owner)
                        {
                            return (bucket, new LeaseId(owner.Id), true);
                        }

                        // Also the reference to it of another bucket than its home, which is 'R' and the id.
                        if (LeaseId.TryRead(new StoreKey(record.Namespace, record.Key), out var lease, out _)
                            || (record.Namespace == NamespaceId.System && record.Key.Span is [(byte)'R', .. { Length: 16 } id] && (lease = new LeaseId(BinaryPrimitives.ReadUInt128BigEndian(id))) != default))
                        {
                            return (bucket, lease, false);
                        }
                    }
                }
            }
        }

        return null;
    }

    /// <summary>Waits until every bucket sleeps, and nothing is due that would wake one soon.</summary>
    private void RunUntilQuiet()
    {
        if (!_cluster.World.RunUntil(() => IsAtRest() && DescribeDue() is null, Patience))
        {
            throw NotAlive($"{DescribeUnrest() ?? DescribeDue() ?? DescribeBusy()}, although nobody asks for anything");
        }
    }

    /// <returns>False if a process was replaced meanwhile, so that what it was asked is lost.</returns>
    private bool TryUseAll()
    {
        var processes = _cluster.Datacenters.Select(datacenter => datacenter.Scheduler).ToList();
        var unanswered = FindUnanswered(_cluster.Datacenters);
        if (!processes.SequenceEqual(_cluster.Datacenters.Select(datacenter => datacenter.Scheduler)))
        {
            return false;
        }

        return unanswered is null ? true : throw NotAlive($"a healthy store {unanswered}");
    }

    /// <summary>Reads every key through each of some datacenters, and puts one of each bucket.</summary>
    /// <returns>Null where all is answered as it should be.</returns>
    private string? FindUnanswered(IReadOnlyList<SimDatacenter> datacenters)
    {
        var timeout = TimeSpan.FromSeconds(10);
        var client = _cluster.Clients[0];
        var keys = SimClient.KeysOf(_cluster.Edition);
        var stores = datacenters.Select(datacenter => datacenter.Store).OfType<StoreRouter>().ToList();
        if (stores.Count < datacenters.Count)
        {
            _cluster.World.RunUntil(_cluster.World.Time + TimeSpan.FromMilliseconds(100));
            return "is not up";
        }

        var reads = (from store in stores from key in keys select client.Run(() => client.ReadAsync(store, key, timeout))).ToList();
        var written = _cluster.Edition >= SimEdition.Whole ? keys.DistinctBy(_cluster.BucketOf).ToList() : [];
        var writes = (from store in stores from key in written select client.Run(() => client.PutAsync(store, key, timeout))).ToList();

        // Where a clock is minutes behind a bucket, that refuses the session of a second copy, and nobody can tell what became of the first.
        var read = reads.Select(each => _cluster.World.Await(each, timeout * 1.5)).ToList();
        var put = writes.Select(each => _cluster.World.Await(each, timeout * 1.5)).ToList();
        return read.Any(status => status is not (ReadStatus.Found or ReadStatus.NotFound)) ? $"answers reads with {string.Join(", ", read.Select(Name).Distinct())}"
            : put.Any(status => status != WriteStatus.Applied && !(status == WriteStatus.OutcomeUnknown && _cluster.Faults.ClocksAreWrong)) ? $"answers puts with {string.Join(", ", put.Select(Name).Distinct())}"
            : null;

        static string Name<T>(T? status)
            where T : struct, Enum => status?.ToString() ?? "nothing";
    }

    /// <summary>How long a healthy store may take until every bucket sleeps.</summary>
    private TimeSpan Patience => TimeSpan.FromMilliseconds(_cluster.Faults.HibernateAfterMs) + TimeSpan.FromSeconds(20);

    private bool IsAtRest() => !_cluster.Users.Any(user => user.IsBusy) && DescribeUnrest() is null;

    /// <summary>Who of those that use the store has not come to an end.</summary>
    private string DescribeBusy()
    {
        var user = _cluster.Users.FirstOrDefault(user => user.IsBusy);
        return user?.Failure is { } failure ? $"a {user.GetType().Name} has failed: {failure}" : $"a {user?.GetType().Name} is busy";
    }

    /// <summary>Who is not up, or which bucket is awake; null if all is quiet.</summary>
    private string? DescribeUnrest()
    {
        foreach (var datacenter in _cluster.Datacenters)
        {
            if (datacenter.Silo is not { } silo)
            {
                return $"dc{datacenter.Number} is not up";
            }

            // A process that has just come back may have a new incarnation, which the others are about to wake their buckets for.
            if (_cluster.Edition >= SimEdition.Whole
                && _cluster.Datacenters.FirstOrDefault(other => other != datacenter && datacenter.Links!.StateOf(other.Id) != LinkState.Up) is { } unheard)
            {
                return $"dc{datacenter.Number} does not hear dc{unheard.Number}";
            }

            foreach (var bucket in _cluster.Buckets)
            {
                if (silo.FailureOf(bucket) is null && silo.IsAwake(bucket))
                {
                    return $"bucket {bucket} of dc{datacenter.Number} does not fall asleep";
                }
            }
        }

        return null;
    }

    /// <summary>A bucket in which something is due, or has been for long; null if there is none.</summary>
    private string? DescribeDue()
    {
        foreach (var datacenter in _cluster.Datacenters)
        {
            if (datacenter.Silo is not { } silo)
            {
                return $"dc{datacenter.Number} is not up";
            }

            foreach (var summary in silo.Storage.ListBuckets())
            {
                // A replica that was removed without hearing of it is not woken any more.
                if (_cluster.Placement.DatacentersOf(summary.Bucket).Contains(datacenter.Id) && StoredTimes.ToWallTime(summary.DueTime) is { } due && due.UnixMilliseconds - silo.Wall.UnixMilliseconds is var left && left < 2 * Quiet.TotalMilliseconds)
                {
                    return $"something in bucket {summary.Bucket} of dc{datacenter.Number} is due in {left} ms";
                }
            }
        }

        return null;
    }

    /// <summary>Every bucket, also one that nobody has asked for since, has taken in the incarnations that there are, and none that is gone.</summary>
    private void CheckMembers()
    {
        foreach (var bucket in _cluster.Buckets)
        {
            var wanted = _cluster.Placement.DatacentersOf(bucket).ToArray().Select(_cluster.Current).ToHashSet();
            var learners = _cluster.Placement.LearnersOf(bucket).ToArray().Select(_cluster.Current).ToHashSet();
            CheckCopies(bucket);
            var seen = _cluster.Datacenters.Select(datacenter => datacenter.Silo?.StatusOf(bucket)).Where(status => status is not null).ToList();

            // What a minority knows may be old: the others have started since, and have not had the bucket in memory.
            if (seen.Count > wanted.Count / 2 && seen.MaxBy(status => status!.Value.Commit) is { Config: var config } && (config.IsJoint || !wanted.SetEquals(config.Voters) || !learners.SetEquals(config.Learners)))
            {
                throw NotAlive($"bucket {bucket} has the members {string.Join(", ", config.Members)} and should have {string.Join(", ", wanted)}, although nothing is wrong");
            }
        }
    }

    /// <summary>The witness has dropped its records, and every other member has all of them.</summary>
    private void CheckCopies(BucketId bucket)
    {
        var (layout, holders) = (_cluster.Placement.LayoutOf(bucket), _cluster.Datacenters.Where(each => _cluster.Placement.IsHeldBy(bucket, each.Id)).ToList());
        var commit = holders.Max(each => each.Silo?.StatusOf(bucket)?.Commit);
        foreach (var holder in holders)
        {
            if (holder.Silo?.StatusOf(bucket) is { } status && (status.IsHollow != (holder.Id == layout.Witness) || (layout.Asynchronous.Contains(holder.Id) && status.Commit < commit)))
            {
                throw new SimulationViolationException(new Violation(VerifiedProperty.Keyspaces, $"bucket {bucket} of dc{holder.Number} has other records than its policy wants, at commit {commit}: {status}"));
            }
        }
    }

    private static SimulationViolationException NotAlive(string what) => new(new Violation(VerifiedProperty.Liveness, what));

    private readonly record struct Glance(long Activation, RaftRole Role, Term Term, LogIndex Commit, LogIndex Applied, GroupConfig? Config, bool IsAsleep);
}
