using System.Buffers.Binary;
using OrleansStore.Buckets.Records;
using OrleansStore.Consensus;
using OrleansStore.Datacenters.Time;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Work;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Simulation.Workloads;
using OrleansStore.Verification;

namespace OrleansStore.Simulation;

/// <summary>Once faults are healed the store answers, concludes what was left, and comes to rest.</summary>
internal sealed class SimLiveness(SimCluster cluster, IReadOnlyList<SimUser> users)
{
    // Processes are back by then, leases and promises have ended, and what was missed is caught up with.
    private static readonly TimeSpan QuorumPatience = TimeSpan.FromSeconds(20);

    // Free space is looked at every second.
    private static readonly TimeSpan NoticePatience = TimeSpan.FromSeconds(3);

    // A parked leader notices only after this time that a more recent bucket has taken its place among the awake ones.
    private static readonly TimeSpan MaxParking = TimeSpan.FromSeconds(30);

    // For how long all buckets must sleep at the end.
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(2);

    private readonly List<PackedRecord> _records = [];
    private readonly Dictionary<BucketId, (LogIndex? Index, TimeSpan Since)> _logEnds = [];
    private readonly SimTransactor? _transactor = users.OfType<SimTransactor>().FirstOrDefault();

    /// <summary>
    /// After everything was healed but for a minority that is cut off: whoever is asked among the others answers within a bound, reads and writes of every
    /// bucket.
    /// </summary>
    public void CheckQuorum(IReadOnlyList<SimDatacenter> quorum)
    {
        var end = cluster.World.Time + QuorumPatience;
        // The operator may have removed one of them just before.
        while (FindUnanswered([.. quorum.Where(each => cluster.Placement.Topology.FindSilo(each.Id) is not null)]) is { } unanswered)
        {
            if (quorum.Any(each => each.IsDestroyed && cluster.Placement.Topology.FindSilo(each.Id) is { State: SiloState.Lost }))
            {
                // A command that was under way has given up one of them, so they are no quorum.
                return;
            }

            if (cluster.World.Time >= end)
            {
                throw NotAlive($"{QuorumPatience.TotalSeconds} s after the faults a quorum without the others {unanswered}");
            }
        }
    }

    /// <summary>After everything was healed: the disks or the memory of a minority fill up, and all writes go on through the others.</summary>
    public void CheckQuorumWithoutRoom(IReadOnlyList<SimDatacenter> quorum, IReadOnlyCollection<SimDatacenter> full)
    {
        // Whoever was lost last has come back, or its disk would fill while it joins.
        cluster.World.Poll(() => cluster.Datacenters.All(datacenter => datacenter.IsReady), QuorumPatience);
        var isDisk = cluster.World.Random.Next(2) == 0;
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
        cluster.World.Poll(() => full.All(datacenter => datacenter.Silo?.ClusterView.RefusesWritesWith is not null), NoticePatience);
        CheckQuorum(quorum);
    }

    /// <summary>After the workloads were stopped, their last calls end, and so do the operations that the operator waits for.</summary>
    public void AwaitWorkloads()
    {
        // A silo is removed only when its blocks have moved, and a backup may have to wait for the lock of a dead one.
        var limit = cluster.Faults.Uses(SimFeatures.Files | SimFeatures.Backup) ? TimeSpan.FromMinutes(5) : 3 * Patience;
        if (!cluster.World.Poll(() => !users.Any(static user => user.IsBusy), limit))
        {
            throw NotAlive($"still busy: {string.Join(", ", users.Where(static user => user.IsBusy).Select(static user => user.GetType().Name))}");
        }
    }

    /// <summary>No verdict of illness outlasts its cause. Leadership moves until the last one has ended.</summary>
    public void AwaitHealth()
    {
        if (!cluster.World.Poll(() => !cluster.Datacenters.Any(SeesIllness), 2 * Patience))
        {
            throw NotAlive($"dc{cluster.Datacenters.First(SeesIllness).Number} still takes a healed silo for ill");
        }

        bool SeesIllness(SimDatacenter observer) => observer.Silo?.ClusterView is { } view
            && cluster.Datacenters.Any(each => view.IsReachable(each.Id) && (view.IsOnProbation(each.Id) || view.ConditionOf(each.Id).Lags()));
    }

    /// <summary>The buckets reach their places.</summary>
    public void AwaitSettled()
    {
        if (!cluster.World.Poll(() => cluster.HasSettled, 2 * Patience))
        {
            throw NotAlive("not all buckets have followed the topology");
        }

        cluster.Reached("all buckets moved", cluster.Placement.HasChanged);
    }

    /// <summary>Every bucket falls asleep, answers through every datacenter, and falls asleep again.</summary>
    /// <remarks>Each silo may keep <see cref="SimFaults.MaxAwakeBuckets"/> buckets awake. These must become idle instead.</remarks>
    public void CheckRest()
    {
        // Processes that were lost last come back, and nobody asks for anything any more: what stays awake then costs its processes for ever.
        RunUntilQuiet();

        // Nothing but the new incarnations, and what was due, has woken these buckets.
        CheckMembers();

        // What is woken from here on is compared at whatever index it is.
        cluster.Checks.ObserveQuiet();

        // Reads through every datacenter, of every key, must be answered by a healthy store, and so must writes to every bucket.
        if (FindUnanswered(cluster.Datacenters) is { } unanswered)
        {
            throw NotAlive($"a healthy store {unanswered}");
        }

        CheckRemains();
        CheckTransfers();

        // A replica that has left is woken to drop its records, once its silo has seen that the move is complete.
        cluster.World.Poll(() => cluster.Datacenters.All(static each => each.Silo is { Placement.HasChanged: false } or { Moves.IsComplete: true }), Patience);
        CheckOrphans();

        // What they have woken falls asleep again, and stays so.
        RunUntilBalancedAndQuiet();
        if (!IsAtRest() && _transactor is not null)
        {
            // Buckets that were hard to reach are told late that they may forget the transactions.
            RunUntilBalancedAndQuiet();
        }

        if (!IsAtRest() && MustSleep)
        {
            throw NotAlive($"{DescribeUnrest()}, although nobody asks for anything");
        }

        cluster.Reached("unused bucket kept awake", MustSleep && cluster.Buckets.Any(IsAwake));
        CheckMembers();
        CheckOrphans();
    }

    /// <summary>The last writes may start the balancer. Its moves must end, and a quiet period without any must follow.</summary>
    private void RunUntilBalancedAndQuiet()
    {
        var end = cluster.World.Time + (3 * (Patience + MaxParking));
        var (epoch, preferred, targetChecks, distant) = (Epoch.None, 0, ListTargetChecks(), 0);
        while (epoch != cluster.Placement.Topology.Epoch || CountPreferredLeaders() > preferred || !ListTargetChecks().SequenceEqual(targetChecks)
            || CountDistantSilos() > distant)
        {
            AwaitSettled();
            epoch = cluster.World.Time < end ? cluster.Placement.Topology.Epoch : throw NotAlive("the topology or the leaders keep changing");
            RunUntilQuiet();
            (preferred, targetChecks, distant) = (CountPreferredLeaders(), ListTargetChecks(), CountDistantSilos());
            cluster.World.RunFor(Quiet);
        }

        // Each silo reads a record once a minute to check its backup target. A period with that request is not one without requests.
        List<WorkerStatus> ListTargetChecks() => [.. cluster.Datacenters.SelectMany(static each => each.Silo?.Supervisor.List() ?? [])
            .Where(static worker => worker.Name.StartsWith("backup-schedule/", StringComparison.Ordinal))];

        // A silo wakes its buckets once when it finds that a peer is distant. If round trips scatter, that can take until now.
        int CountDistantSilos() => cluster.Datacenters.Count(each => each.Silo is IBucketClient silo && silo.Distance > TimeSpan.Zero);

        // A repaired replica gets its leadership back only some seconds later.
        int CountPreferredLeaders() => cluster.Buckets.Count(
            bucket => cluster[cluster.Placement.SilosOf(bucket)[0].Value] is var first && first.Silo?.StatusOf(bucket)?.Leader == first.Replica);
    }

    private void CheckOrphans()
    {
        if (!cluster.World.Poll(() => FindOrphan() is null, Patience))
        {
            throw NotAlive(FindOrphan()!);
        }

        string? FindOrphan() => cluster.Datacenters.Min(
            static each => each.Silo is { } silo && OrphanedTables.Find(silo) is { } orphan ? $"in dc{each.Number}, {orphan}" : null);
    }

    /// <summary>Nobody moves anything any more: everybody must be able to read all accounts, and see the same.</summary>
    private void CheckTransfers()
    {
        // It asks every bucket twice, and on a slow disk the first ones have left memory again by the time that the last one is loaded.
        var timeout = TimeSpan.FromSeconds(Math.Min(20, cluster.Faults.Router.MaxTimeout.TotalSeconds));
        foreach (var store in _transactor is null ? [] : cluster.Datacenters.Select(datacenter => datacenter.Store).OfType<StoreRouter>())
        {
            var status = cluster.World.Await(_transactor!.ReadAsync(store, timeout), timeout * 1.5);

            if (status != WriteStatus.Applied)
            {
                throw NotAlive($"a healthy store answers a transaction over all buckets with {status}");
            }

            // A second later the buckets are told that they may forget it, which wakes them once more.
            cluster.World.RunFor(Quiet);
        }

        cluster.Checks.ThrowIfViolated();
    }

    /// <summary>Nobody keeps a lease any more, and every bucket is in memory: soon nothing is left of any.</summary>
    private void CheckRemains()
    {
        var end = cluster.World.Time + SimLeaseOwner.MaxTimeToLive + Patience;
        while (FindRemains() is var (bucket, lease, isRecord))
        {
            if (cluster.World.Time >= end)
            {
                cluster.Checks.Leases.ObserveRemains(bucket, lease, isRecord);
                cluster.Checks.ThrowIfViolated();
            }

            // A look goes through all records.
            cluster.World.RunFor(TimeSpan.FromMilliseconds(500));
        }
    }

    private (BucketId Bucket, LeaseId Lease, bool IsRecord)? FindRemains()
    {
        foreach (var silo in cluster.Datacenters.Select(datacenter => datacenter.Silo).OfType<BucketSilo>())
        {
            foreach (var bucket in cluster.Buckets)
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
                            || (record.Namespace == NamespaceId.System && record.Key.Span is [(byte)'R', .. { Length: 16 } id]
                                && (lease = new LeaseId(BinaryPrimitives.ReadUInt128BigEndian(id))) != default))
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
    public void RunUntilQuiet()
    {
        var patience = MustSleep && cluster.Faults.MaxAwakeBuckets > 0 ? Patience + MaxParking : Patience;
        if (!cluster.World.Poll(() => IsAtRest() && DescribeDue() is null, patience) && MustSleep)
        {
            throw NotAlive($"{DescribeUnrest() ?? DescribeDue()}, although nobody asks for anything");
        }
    }

    /// <summary>Reads every key and puts one of each bucket. A long run does so through each datacenter, and a short one spreads the requests.</summary>
    /// <returns>Null where all is answered as it should be.</returns>
    public string? FindUnanswered(IReadOnlyList<SimDatacenter> datacenters)
    {
        var timeout = TimeSpan.FromSeconds(10);
        var client = users.OfType<SimClient>().First();
        var keys = SimClient.Keys;
        var stores = datacenters.Select(datacenter => datacenter.Store).OfType<StoreRouter>().ToList();
        if (stores.Count < datacenters.Count)
        {
            cluster.World.RunFor(TimeSpan.FromMilliseconds(100));
            return "is not up";
        }

        var reads = (from store in stores from key in keys where cluster.Faults.IsLong || store == stores[0] || cluster.World.Random.Next(4) == 0 select
            cluster.World.Outside.Start(() => client.ReadAsync(store, key, timeout))).ToList();
        var written = keys.DistinctBy(cluster.BucketOf).ToList();
        var writes = (from store in stores from key in written where cluster.Faults.IsLong || store == stores[^1] || cluster.World.Random.Next(4) == 0 select
            cluster.World.Outside.Start(() => client.PutAsync(store, key, timeout))).ToList();

        // Where a clock is minutes behind a bucket, that refuses the session of a second copy, and nobody can tell what became of the first.
        var read = reads.Select(each => cluster.World.Await(each, timeout * 1.5)).ToList();
        var put = writes.Select(each => cluster.World.Await(each, timeout * 1.5)).ToList();
        return read.Any(status => status is not (ReadStatus.Found or ReadStatus.NotFound))
            ? $"answers reads with {string.Join(", ", read.Select(Name).Distinct())}"
            : put.Any(status => status != WriteStatus.Applied && !(status == WriteStatus.OutcomeUnknown && cluster.Faults.ClocksAreWrong))
                ? $"answers puts with {string.Join(", ", put.Select(Name).Distinct())}"
            : null;

        static string Name<T>(T? status)
            where T : struct, Enum => status?.ToString() ?? "nothing";
    }

    /// <summary>How long a healthy store may take until every bucket sleeps.</summary>
    private TimeSpan Patience => TimeSpan.FromMilliseconds(cluster.Faults.HibernateAfterMs) + TimeSpan.FromSeconds(20);

    // The sweep of a disk with blocks wakes every bucket, and in these runs it comes every few seconds.
    private bool MustSleep => !cluster.Faults.Uses(SimFeatures.Files);

    private bool IsAtRest() => DescribeUnrest() is null;

    /// <summary>Names the datacenters that are down, or the buckets that are awake without a reason. Null if there are none.</summary>
    private string? DescribeUnrest()
    {
        foreach (var datacenter in cluster.Datacenters)
        {
            if (datacenter.Silo is not { } silo)
            {
                return $"dc{datacenter.Number} is not up";
            }

            // Leaders change while the silos slew their clocks to a corrected time.
            if (silo.Time is SteadyTimeProvider { SystemLead.TotalMinutes: < -1 } && cluster.Faults.ClocksAreFastAtFirst)
            {
                return $"the clock of dc{datacenter.Number} has not followed its correction";
            }

            // A process that has just come back may have a new incarnation, which the others are about to wake their buckets for.
            if (cluster.Datacenters.FirstOrDefault(other => other != datacenter && !silo.IsReachable(other.Id)) is { } unheard)
            {
                return $"dc{datacenter.Number} does not hear dc{unheard.Number}";
            }
        }

        var awake = cluster.Buckets.Where(IsAwake).ToList();
        var busy = awake.FindAll(bucket => !IsIdle(bucket));
        return awake.Count > cluster.Faults.MaxAwakeBuckets * cluster.Datacenters.Count ? $"the buckets {string.Join(", ", awake)} do not fall asleep"
            : busy.Count > 0 ? $"the buckets {string.Join(", ", busy)} stay busy" : null;
    }

    private bool IsAwake(BucketId bucket) => cluster.Datacenters.Any(each => each.Silo is { } silo && silo.FailureOf(bucket) is null && silo.IsAwake(bucket));

    /// <summary>Whether a bucket that is kept awake has had no new entry for a while, and all its awake replicas have applied the whole log.</summary>
    private bool IsIdle(BucketId bucket)
    {
        var replicas = cluster.Datacenters.Where(each => each.Silo!.IsAwake(bucket)).Select(each => each.Silo!.StatusOf(bucket)).ToList();
        var end = replicas.Max(static status => status?.LastIndex);
        if (!_logEnds.TryGetValue(bucket, out var last) || last.Index != end)
        {
            _logEnds[bucket] = last = (end, cluster.World.Time);
        }

        // A voter that was loaded beside a sleeping leader is about to campaign.
        var awaitsElection = !replicas.Exists(static status => status?.Role == RaftRole.Leader) && cluster.Datacenters.Any(
            each => each.Silo!.IsAwake(bucket) && each.Silo.StatusOf(bucket) is { IsHollow: false } status && status.Config.IsVoter(each.Replica));
        return !awaitsElection && cluster.World.Time - last.Since >= Quiet + TimeSpan.FromMilliseconds(cluster.Faults.HibernateAfterMs)
            && replicas.TrueForAll(status => status?.Applied == end);
    }

    /// <summary>A bucket in which something is due, or has been for long; null if there is none.</summary>
    private string? DescribeDue()
    {
        foreach (var datacenter in cluster.Datacenters)
        {
            if (datacenter.Silo is not { } silo)
            {
                return $"dc{datacenter.Number} is not up";
            }

            foreach (var summary in silo.Storage.ListBuckets())
            {
                // A replica that was removed without hearing of it is not woken any more.
                if (cluster.Buckets.Contains(summary.Bucket) && cluster.Placement.SilosOf(summary.Bucket).Contains(datacenter.Id)
                    && StoredTimes.ToWallTime(summary.DueTime) is { } due
                    && due.UnixMilliseconds - silo.Wall.UnixMilliseconds is var left && left < 2 * Quiet.TotalMilliseconds)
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
        // The balancer may just have begun a move.
        AwaitSettled();
        foreach (var bucket in cluster.Buckets)
        {
            var wanted = cluster.Placement.SilosOf(bucket).ToArray().Select(cluster.Current).ToHashSet();
            var learners = cluster.Placement.LearnersOf(bucket).ToArray().Select(cluster.Current).ToHashSet();
            CheckCopies(bucket);
            var seen = cluster.Datacenters.Select(datacenter => datacenter.Silo?.StatusOf(bucket)).Where(status => status is not null).ToList();

            // What a minority knows may be old: the others have started since, and have not had the bucket in memory.
            if (seen.Count > wanted.Count / 2 && seen.MaxBy(status => status!.Value.Applied) is { Config: var config }
                && (config.IsJoint || !wanted.SetEquals(config.Voters) || !learners.SetEquals(config.Learners)))
            {
                throw NotAlive(
                    $"bucket {bucket} has the members {string.Join(", ", config.Members)} and should have {string.Join(", ", wanted)}, "
                    + $"although nothing is wrong");
            }
        }
    }

    /// <summary>The witness has dropped its records, and every other member has all of them.</summary>
    private void CheckCopies(BucketId bucket)
    {
        var map = cluster.Placement;
        var holders = cluster.Datacenters.Where(each => map.IsHeldBy(bucket, each.Id)).ToList();
        var commit = holders.Max(each => each.Silo?.StatusOf(bucket)?.Commit);

        // The voters look for lagging learners every two seconds, and a replica that has just been repaired is being loaded again.
        if (!cluster.World.Poll(() => !holders.Exists(HasOtherRecords), 2 * Quiet) && holders.Find(HasOtherRecords) is { } wrong)
        {
            var text = $"bucket {bucket} of dc{wrong.Number} has other records than its policy wants, at commit {commit}: {wrong.Silo!.StatusOf(bucket)}";
            throw new SimulationViolationException(new Violation(VerifiedProperty.Keyspaces, text));
        }

        bool HasOtherRecords(SimDatacenter holder) => holder.Silo?.StatusOf(bucket) is { } status
            && (status.IsHollow != (holder.Id == map.WitnessOf(bucket)) || (map.LearnersOf(bucket).Contains(holder.Id) && status.Commit < commit));
    }

    private static SimulationViolationException NotAlive(string what) => new(new Violation(VerifiedProperty.Liveness, what));
}
