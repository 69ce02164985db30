using System.Buffers.Binary;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Routing;
using OrleansStore.Verification;

namespace OrleansStore.Simulation;

/// <content>Once faults are healed the store answers, concludes what was left, and comes to rest.</content>
internal sealed partial class SimChecks
{
    // Processes are back by then, leases and promises have ended, and what was missed is caught up with.
    private static readonly TimeSpan QuorumPatience = TimeSpan.FromSeconds(20);

    // Free space is looked at every second.
    private static readonly TimeSpan NoticePatience = TimeSpan.FromSeconds(3);

    // For how long all buckets must sleep at the end.
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(2);

    /// <summary>
    /// After everything was healed but for a minority that is cut off: whoever is asked among the others answers within a bound, reads and writes of every
    /// bucket.
    /// </summary>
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

        // Reads through every datacenter, of every key, must be answered by a healthy store, and so must writes to every bucket. They may be the first to find
        // that data are damaged: then they are repeated when that datacenter is back.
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
        return read.Any(status => status is not (ReadStatus.Found or ReadStatus.NotFound))
            ? $"answers reads with {string.Join(", ", read.Select(Name).Distinct())}"
            : put.Any(status => status != WriteStatus.Applied && !(status == WriteStatus.OutcomeUnknown && _cluster.Faults.ClocksAreWrong))
                ? $"answers puts with {string.Join(", ", put.Select(Name).Distinct())}"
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
                if (_cluster.Placement.DatacentersOf(summary.Bucket).Contains(datacenter.Id) && StoredTimes.ToWallTime(summary.DueTime) is { } due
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
        foreach (var bucket in _cluster.Buckets)
        {
            var wanted = _cluster.Placement.DatacentersOf(bucket).ToArray().Select(_cluster.Current).ToHashSet();
            var learners = _cluster.Placement.LearnersOf(bucket).ToArray().Select(_cluster.Current).ToHashSet();
            CheckCopies(bucket);
            var seen = _cluster.Datacenters.Select(datacenter => datacenter.Silo?.StatusOf(bucket)).Where(status => status is not null).ToList();

            // What a minority knows may be old: the others have started since, and have not had the bucket in memory.
            if (seen.Count > wanted.Count / 2 && seen.MaxBy(status => status!.Value.Commit) is { Config: var config }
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
        var (layout, holders) = (
            _cluster.Placement.LayoutOf(bucket), _cluster.Datacenters.Where(each => _cluster.Placement.IsHeldBy(bucket, each.Id)).ToList());
        var commit = holders.Max(each => each.Silo?.StatusOf(bucket)?.Commit);
        foreach (var holder in holders)
        {
            if (holder.Silo?.StatusOf(bucket) is { } status
                && (status.IsHollow != (holder.Id == layout.Witness) || (layout.Asynchronous.Contains(holder.Id) && status.Commit < commit)))
            {
                throw new SimulationViolationException(
                    new Violation(
                        VerifiedProperty.Keyspaces,
                        $"bucket {bucket} of dc{holder.Number} has other records than its policy wants, at commit {commit}: {status}"));
            }
        }
    }

    private static SimulationViolationException NotAlive(string what) => new(new Violation(VerifiedProperty.Liveness, what));
}
