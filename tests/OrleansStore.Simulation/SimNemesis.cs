using OrleansStore.Service.Availability;
using OrleansStore.Service.Memory;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Simulation;

/// <summary>Does what the run's faults say, for a while; then heals everything.</summary>
internal sealed class SimNemesis(SimCluster cluster)
{
    // The datacenter whose data were lost last; until it votes everywhere no other data are lost, for a quorum of intact copies must be left.
    private SimDatacenter? _damaged;

    // Those that are still to be replaced, in their order.
    private readonly Queue<SimDatacenter> _toBeReplaced = [];

    // What the next one of them answers, since when it is asked, and how often data were lost by then: what was true before another loss is none of the
    // answer's.
    private (Task<StopAdvice> Answer, TimeSpan Since, int Losses)? _advice;
    private int _losses;

    // How often whoever replaces machines looks for the answer, and after how long it is asked for anew: a process that dies takes it with it.
    private static readonly TimeSpan ReplacementInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan AnswerPatience = TimeSpan.FromSeconds(5);

    private SimWorld World => cluster.World;

    private IReadOnlyList<SimDatacenter> Datacenters => cluster.Datacenters;

    public void Start() => World.After(TimeSpan.FromMilliseconds(1 + World.Random.Next(2 * cluster.Faults.FaultEveryMs)), () =>
    {
        if (cluster.Network.IsHostile)
        {
            Inject(cluster.Faults.DrawKind(World.Random), Any(), Any(), World.Milliseconds(3_000));
            Start();
        }
    });

    /// <summary>Ends all faults.</summary>
    /// <param name="absent">Who nevertheless stays cut off, until this is called again.</param>
    public void Heal(IReadOnlyCollection<SimDatacenter> absent)
    {
        cluster.Network.IsHostile = false;
        cluster.Network.HealAllBut(absent);
        foreach (var datacenter in Datacenters)
        {
            datacenter.ClockComplaint = null;
            datacenter.SetWallError(TimeSpan.Zero);
            datacenter.HealMemory();
            datacenter.HealDisk();
            if (datacenter.IsBroken)
            {
                Restart(datacenter, CrashLoss.Random, TimeSpan.Zero);
            }
        }
    }

    /// <summary>
    /// As many datacenters as the others must do without. The one whose data were lost last is among them while it does not vote everywhere: of the others a
    /// quorum is intact.
    /// </summary>
    public IReadOnlyCollection<SimDatacenter> DrawMinority()
    {
        var absent = new List<SimDatacenter>();
        if (_damaged is { } damaged && (damaged.MayBeDamaged || damaged.Silo?.VotesEverywhere() != true))
        {
            absent.Add(damaged);
        }

        while (absent.Count < (cluster.Policies is null ? (cluster.Faults.ReplicationFactor - 1) / 2 : 1))
        {
            var next = Any();
            if (!absent.Contains(next))
            {
                absent.Add(next);
            }
        }

        return absent;
    }

    /// <summary>A process could not start, or has stopped a bucket, because its data are damaged: an operator would give it an empty folder.</summary>
    public void ReplaceDamaged(SimDatacenter datacenter)
    {
        cluster.Reached("damage found");
        datacenter.Crash(CrashLoss.All);
        Wipe(datacenter, TimeSpan.FromMilliseconds(100));
    }

    private SimDatacenter Any() => Datacenters[World.Random.Next(Datacenters.Count)];

    private void Inject(SimFaultKind kind, SimDatacenter datacenter, SimDatacenter other, TimeSpan duration)
    {
        if (NeedsProcess(kind) && (!datacenter.IsUp || datacenter.IsStopped || datacenter.IsBroken))
        {
            return;
        }

        if (kind is SimFaultKind.BrokenPair or SimFaultKind.OneWayCut && datacenter == other)
        {
            return;
        }

        var isJoint = kind is SimFaultKind.Crash or SimFaultKind.CrashAll && cluster.IsAnyGroupJoint;
        if (InjectIntoProcess(kind, datacenter, duration) || InjectIntoNetwork(kind, datacenter, other, duration) || InjectIntoDisk(kind, datacenter, duration))
        {
            cluster.Reached($"fault {kind}");
            if (isJoint)
            {
                cluster.Reached("joint configuration during a crash");
            }
        }
    }

    private static bool NeedsProcess(SimFaultKind kind) =>
        kind is not (SimFaultKind.CrashAll or SimFaultKind.Isolation or SimFaultKind.BrokenPair or SimFaultKind.OneWayCut or SimFaultKind.Swizzle
            or SimFaultKind.ClockJump
            or SimFaultKind.Congestion or SimFaultKind.Partition);

    private bool InjectIntoProcess(SimFaultKind kind, SimDatacenter datacenter, TimeSpan duration)
    {
        switch (kind)
        {
            case SimFaultKind.Crash:
                Restart(datacenter, (CrashLoss)(1 + World.Random.Next(3)), cluster.Faults.ReturnsAtOnce ? duration / 15 : duration);
                return true;
            case SimFaultKind.CrashAll when World.Random.Next(3) == 0:
                foreach (var each in Datacenters.Where(each => each.IsUp))
                {
                    Restart(each, (CrashLoss)(1 + World.Random.Next(3)), World.Milliseconds(1_000));
                }

                return true;
            case SimFaultKind.Pause:
                var scheduler = datacenter.Scheduler;
                scheduler.Stop();
                World.After(duration, scheduler.Resume);
                return true;
            case SimFaultKind.Restart:
                _ = datacenter.StopInGoodOrder(TimeSpan.FromMilliseconds(300));
                var stopping = datacenter.Scheduler;
                World.After(TimeSpan.FromMilliseconds(400), () =>
                {
                    if (datacenter.Scheduler == stopping && datacenter.IsUp)
                    {
                        Restart(datacenter, CrashLoss.Nothing, duration);
                    }
                });
                return true;
            case SimFaultKind.ClockJump when !cluster.Faults.ClocksAgree:
                datacenter.JumpWallClock(World.Milliseconds(10_000) - TimeSpan.FromSeconds(5));
                return true;
            case SimFaultKind.MemoryFull:
                var full = World.Random.Next(3) == 0 ? Datacenters : [datacenter];
                foreach (var each in full)
                {
                    each.FillMemory(World.Random.Next(2) == 0 ? MemoryState.Full : MemoryState.Critical);
                    World.After(duration, each.HealMemory);
                }

                return true;
            case SimFaultKind.ClockOff:
                datacenter.ClockComplaint = "its clock is off";
                World.After(duration, () => datacenter.ClockComplaint = null);
                return true;
            default:
                return false;
        }
    }

    private bool InjectIntoNetwork(SimFaultKind kind, SimDatacenter datacenter, SimDatacenter other, TimeSpan duration)
    {
        switch (kind)
        {
            case SimFaultKind.Isolation:
                var isOneWay = World.Random.Next(2) == 0;
                var isDeaf = isOneWay && cluster.Edition >= SimEdition.Whole && World.Random.Next(2) == 0;
                foreach (var each in Datacenters.Where(each => each != datacenter))
                {
                    if (!isDeaf)
                    {
                        CutFor(datacenter, each, duration);
                    }

                    if (!isOneWay || isDeaf)
                    {
                        CutFor(each, datacenter, duration);
                    }
                }

                return true;
            case SimFaultKind.Partition:
                var isHere = Datacenters.ToDictionary(each => each, _ => World.Random.Next(2) == 0);
                foreach (var (from, to) in from a in Datacenters from b in Datacenters where isHere[a] != isHere[b] select (a, b))
                {
                    CutFor(from, to, duration);
                }

                return isHere.ContainsValue(true) && isHere.ContainsValue(false);
            case SimFaultKind.Congestion:
                cluster.Network.Congest(datacenter.Number, bytesPerSecond: 2_000 << World.Random.Next(8));
                World.After(duration, () => cluster.Network.Congest(datacenter.Number, null));
                return true;
            case SimFaultKind.BrokenPair:
                CutFor(datacenter, other, duration);
                CutFor(other, datacenter, duration);
                return true;
            case SimFaultKind.OneWayCut:
                CutFor(datacenter, other, duration);
                return true;
            case SimFaultKind.Swizzle:
                foreach (var (from, to) in from a in Datacenters from b in Datacenters where a != b && World.Random.Next(3) > 0 select (a, b))
                {
                    World.After(World.Milliseconds(1_500), () => CutFor(from, to, TimeSpan.FromMilliseconds(1_500) + World.Milliseconds(1_500)));
                }

                return true;
            default:
                return false;
        }
    }

    private bool InjectIntoDisk(SimFaultKind kind, SimDatacenter datacenter, TimeSpan duration)
    {
        switch (kind)
        {
            case SimFaultKind.DiskStall:
                datacenter.StallDisk(duration);
                return true;
            case SimFaultKind.DiskFull when cluster.Edition >= SimEdition.Past && World.Random.Next(3) == 0:
                foreach (var each in Datacenters.Where(each => each is { IsUp: true, IsStopped: false, IsBroken: false }))
                {
                    FillDisk(each, duration);
                }

                cluster.Reached("disks full everywhere");
                return true;
            case SimFaultKind.DiskFull:
                FillDisk(datacenter, duration);
                return true;
            case SimFaultKind.DiskFailure:
                datacenter.FailDisk(World.Random.Next(2) == 0 ? DiskOperationKind.Sync : DiskOperationKind.Write);
                RestartBroken(datacenter, duration);
                return true;
            case SimFaultKind.Wipe when MayLoseData():
                datacenter.Crash(CrashLoss.All);
                Wipe(datacenter, duration);
                return true;
            case SimFaultKind.Replacement when _toBeReplaced.Count == 0 && cluster.SurvivesLosses:
                foreach (var next in Datacenters.Skip(datacenter.Number - 1).Concat(Datacenters.Take(datacenter.Number - 1)))
                {
                    _toBeReplaced.Enqueue(next);
                }

                ReplaceWhereAllowed();
                return true;
            case SimFaultKind.BitFlip when MayLoseData() && (cluster.Faults.MisdirectsWrites ? datacenter.TryMisdirectWrite() : datacenter.TryFlipBit()):
                _damaged = datacenter;
                cluster.Reached(cluster.Faults.MisdirectsWrites ? "misdirected write" : "flipped bit");
                Restart(datacenter, CrashLoss.Nothing, duration);
                return true;
            default:
                return false;
        }
    }

    private void FillDisk(SimDatacenter datacenter, TimeSpan duration)
    {
        datacenter.FillDisk();
        World.After(duration, () =>
        {
            datacenter.HealDisk();
            if (datacenter.IsBroken && (datacenter.IsUp || datacenter.StartFailure is not null))
            {
                cluster.Reached("full disk met");
                Restart(datacenter, CrashLoss.Random, World.Milliseconds(500));
            }
        });
    }

    /// <summary>Replaces the next datacenter as soon as it says that it may go, and goes on with the one after it.</summary>
    private void ReplaceWhereAllowed()
    {
        if (!cluster.Network.IsHostile)
        {
            _toBeReplaced.Clear();
            return;
        }

        var next = _toBeReplaced.Peek();
        if (_advice is { Answer.IsCompleted: true } advice)
        {
            _advice = null;
            if (advice.Answer is { IsCompletedSuccessfully: true, Result.IsSafe: true } && advice.Losses == _losses && next.IsUp && IsIntact())
            {
                _toBeReplaced.Dequeue();
                next.Crash(CrashLoss.All);
                Wipe(next, World.Milliseconds(500));
                cluster.Reached("replaced in turn");
            }
        }

        if (!_toBeReplaced.TryPeek(out next))
        {
            cluster.Reached("all replaced in turn");
            return;
        }

        // As an operator does: once whoever lost its data last says ready, the next one is asked. An answer may be a moment old, and miss a machine that died
        // in that moment.
        if (_damaged is null or { IsReady: true } && next is { IsUp: true, IsStopped: false }
            && (_advice is null || World.Time - _advice.Value.Since >= AnswerPatience))
        {
            _advice = (next.AskWhetherItMayGo(), World.Time, _losses);
        }

        World.After(ReplacementInterval, ReplaceWhereAllowed);
    }

    /// <summary>
    /// Whether nothing is wrong that nobody has noticed yet, and so no answer can tell; and that of five datacenters only one joins: the rest of a run counts
    /// on that.
    /// </summary>
    private bool IsIntact() =>
        Datacenters.All(datacenter => datacenter is { IsBroken: false, MayBeDamaged: false } && (Datacenters.Count == 3 || !datacenter.IsJoining));

    private bool MayLoseData() => cluster.HasSettled && cluster.SurvivesLosses &&
        Datacenters.All(datacenter => datacenter is { IsUp: true, IsBroken: false, MayBeDamaged: false })
            && (_damaged is null || (cluster.Edition >= SimEdition.Past ? _damaged.IsReady : _damaged.Silo!.VotesEverywhere()))
        && Datacenters.All(VotesInLateKeyspaces);

    // Readiness does not cover a keyspace that appears later and has the lost folder among its first members. An ok-to-stop check reports that case, but
    // an unplanned loss makes no such check.
    private bool VotesInLateKeyspaces(SimDatacenter datacenter) =>
        cluster.Placement.Topology.Keyspaces.All(
            keyspace => cluster.FirstPlacement.Topology.LastKeyspace == keyspace.Id || keyspace.FounderOf(datacenter.Id) == datacenter.Replica)
        || (datacenter.Placement == cluster.Placement && datacenter.Silo!.VotesEverywhere());

    private void Wipe(SimDatacenter datacenter, TimeSpan duration)
    {
        _losses++;
        _damaged = datacenter;
        SimCluster.Replace(datacenter);
        World.After(duration, datacenter.Start);
    }

    private void Restart(SimDatacenter datacenter, CrashLoss loss, TimeSpan duration)
    {
        datacenter.Crash(loss);
        World.After(duration, datacenter.Start);
    }

    private void RestartBroken(SimDatacenter datacenter, TimeSpan duration)
    {
        var broken = datacenter.Scheduler;
        World.After(TimeSpan.FromSeconds(1) + duration, () =>
        {
            if (datacenter.Scheduler == broken && !broken.IsDead)
            {
                cluster.Reached(datacenter.Silo?.StorageFailure is null ? "disk failure without effect" : "poisoned log");
                Restart(datacenter, CrashLoss.Random, World.Milliseconds(500));
            }
        });
    }

    private void CutFor(SimDatacenter from, SimDatacenter to, TimeSpan duration)
    {
        if (cluster.Network.IsHostile)
        {
            cluster.Network.Cut(from.Number, to.Number);
            World.After(duration, () => cluster.Network.Heal(from.Number, to.Number));
        }
    }
}
