using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Memory;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Does what the run's faults say, for a while; then heals everything.</summary>
internal sealed class SimNemesis(SimCluster cluster)
{
    /// <summary>How often each datacenter reads all its records, and so finds damage.</summary>
    public static readonly TimeSpan ScrubInterval = TimeSpan.FromSeconds(10);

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

    /// <summary>One line for each fault.</summary>
    public List<string> Log { get; } = [];

    private MemoryPeerNetwork Network => cluster.Machines.Network;

    private VirtualWorld World => cluster.World;

    private IReadOnlyList<SimDatacenter> Datacenters => cluster.Datacenters;

    public void Start() => World.After(TimeSpan.FromMilliseconds(1 + World.Random.Next(2 * cluster.Faults.FaultEveryMs)), () =>
    {
        if (cluster.IsHostile)
        {
            Inject(cluster.Faults.DrawKind(World.Random), cluster.Any(), cluster.Any(), World.Milliseconds(3_000));
            Start();
        }
    });

    /// <summary>Ends all faults.</summary>
    /// <param name="absent">Who nevertheless stays cut off, until this is called again.</param>
    public void Heal(IReadOnlyCollection<SimDatacenter> absent)
    {
        cluster.IsHostile = false;
        foreach (var datacenter in Datacenters)
        {
            cluster.Machines.Heal(datacenter.Number);
            Network.Congest(datacenter.Id, null);
            datacenter.ClockComplaint = null;
            datacenter.SetWallError(TimeSpan.Zero);
            datacenter.HealMemory();
            datacenter.HealDisk();
            if (datacenter.IsBroken)
            {
                Restart(datacenter, CrashLoss.Random, TimeSpan.Zero);
            }
        }

        foreach (var datacenter in absent)
        {
            cluster.Machines.Cut(datacenter.Number);
        }
    }

    /// <summary>
    /// As many datacenters as the others must do without. The one whose data were lost last is among them while it does not vote everywhere: of the others a
    /// quorum is intact.
    /// </summary>
    public IReadOnlyCollection<SimDatacenter> DrawMinority()
    {
        var absent = new List<SimDatacenter>();
        if (_damaged is { } damaged && (damaged.MayBeDamaged || damaged.IsJoining))
        {
            absent.Add(damaged);
        }

        while (absent.Count < (cluster.Faults.Uses(SimFeatures.Policies) ? 1 : (cluster.Faults.ReplicationFactor - 1) / 2))
        {
            var next = cluster.Any();
            if (!absent.Contains(next))
            {
                absent.Add(next);
            }
        }

        return absent;
    }

    /// <summary>Acts as the service manager: starts a process again that a fault has ended. Any other end is left for the checks to report.</summary>
    public void RestartFailed()
    {
        foreach (var datacenter in Datacenters.Where(static each => each is { IsFailureExpected: true, Machine.Failure: not null }))
        {
            var failure = datacenter.Machine.Failure;
            Log.Add($"{World.Time.TotalSeconds:0.00} s dc{datacenter.Number} exited");
            cluster.Reached("poisoned log", datacenter is { IsBroken: true, Silo.StorageFailure: not null });
            var isOutdated = failure is StoreException { Code: ErrorCode.DataOutdated };
            cluster.Reached("damage found", isOutdated);
            if (isOutdated ? datacenter.MayBeDamaged : failure is StoreException or IOException)
            {
                Restart(datacenter, CrashLoss.Random, World.Milliseconds(500));
            }
        }
    }

    /// <summary>Often fails the power of a datacenter right after it has reported that it has joined. That report must have been durable.</summary>
    public void OnJoined(SimDatacenter datacenter)
    {
        if (cluster.IsHostile && World.Random.Next(2) == 0)
        {
            cluster.Reached("crash soon after joining");
            Restart(datacenter, CrashLoss.All, World.Milliseconds(300));
        }
    }

    /// <summary>Runs until the scrub has found any damage that still exists, so that it does not disturb the final checks.</summary>
    public void AwaitRepair() => World.Poll(() => !Datacenters.Any(static each => each.MayBeDamaged), 3 * ScrubInterval);

    private void Inject(SimFaultKind kind, SimDatacenter datacenter, SimDatacenter other, TimeSpan duration)
    {
        if (NeedsProcess(kind) && (!datacenter.IsUp || datacenter.IsPaused || datacenter.IsBroken))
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
            Log.Add($"{World.Time.TotalSeconds:0.00} s {kind} dc{datacenter.Number} for {duration.TotalSeconds:0.0} s");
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
            case SimFaultKind.CrashAll when World.Random.Next(2) == 0:
                foreach (var each in Datacenters.Where(each => each.IsUp))
                {
                    Restart(each, (CrashLoss)(1 + World.Random.Next(3)), World.Milliseconds(1_000));
                }

                return true;
            case SimFaultKind.Pause:
                datacenter.Process.Pause();
                World.After(duration, datacenter.Process.Resume);
                return true;
            case SimFaultKind.Restart:
                datacenter.BeginStop(TimeSpan.FromMilliseconds(300));
                var stopping = datacenter.Process;
                World.After(TimeSpan.FromMilliseconds(400), () =>
                {
                    if (datacenter.Process == stopping && datacenter.IsUp)
                    {
                        Restart(datacenter, CrashLoss.Nothing, duration);
                    }
                });
                return true;
            case SimFaultKind.ClockJump when !cluster.Faults.ClocksAgree:
                datacenter.JumpWallClock(World.Milliseconds(10_000) - TimeSpan.FromSeconds(5));
                return true;
            case SimFaultKind.MemoryFull:
                var full = World.Random.Next(2) == 0 ? Datacenters : [datacenter];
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
                var isDeaf = isOneWay && World.Random.Next(2) == 0;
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
                Network.Congest(datacenter.Id, bytesPerSecond: 2_000 << World.Random.Next(8));
                World.After(duration, () => Network.Congest(datacenter.Id, null));
                return true;
            case SimFaultKind.ConnectionReset:
                Network.Reset(datacenter.Id);
                return true;
            case SimFaultKind.BulkCut when datacenter != other:
                Network.CutBulk(datacenter.Id, other.Id);
                Network.CutBlocks(datacenter.Id, other.Id);
                HealAfter(datacenter, other, 2 * duration);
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
            case SimFaultKind.SlowDisk:
                datacenter.SlowDisk(duration);
                return true;
            case SimFaultKind.DiskStall:
                datacenter.StallDisk(duration);
                return true;
            case SimFaultKind.DiskFull when World.Random.Next(2) == 0:
                foreach (var each in Datacenters.Where(each => each is { IsUp: true, IsPaused: false, IsBroken: false }))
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
            case SimFaultKind.Replacement when _toBeReplaced.Count == 0 && cluster.Faults.SurvivesLosses:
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
        World.After(duration, datacenter.HealDisk);
    }

    /// <summary>Replaces the next datacenter as soon as it says that it may go, and goes on with the one after it.</summary>
    private void ReplaceWhereAllowed()
    {
        if (!cluster.IsHostile)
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
        if (_damaged is null or { IsReady: true } && next is { IsUp: true, IsPaused: false }
            && (_advice is null || World.Time - _advice.Value.Since >= AnswerPatience))
        {
            _advice = (World.Outside.Start(() => next.CallAsync(static store => store.AdviseStopAsync())), World.Time, _losses);
        }

        World.After(ReplacementInterval, ReplaceWhereAllowed);
    }

    /// <summary>
    /// Whether nothing is wrong that nobody has noticed yet, and so no answer can tell; and that of five datacenters only one joins: the rest of a run counts
    /// on that.
    /// </summary>
    private bool IsIntact() =>
        Datacenters.All(datacenter => datacenter is { IsBroken: false, MayBeDamaged: false } && (Datacenters.Count == 3 || !datacenter.IsJoining));

    private bool MayLoseData() => cluster.HasSettled && cluster.Faults.SurvivesLosses &&
        Datacenters.All(datacenter => datacenter is { IsUp: true, IsBroken: false, MayBeDamaged: false })
            && (_damaged is null || _damaged.IsReady)
        && Datacenters.All(VotesInLateKeyspaces);

    // Readiness does not cover a keyspace that appears later and has the lost folder among its first members. An ok-to-stop check reports that case, but
    // an unplanned loss makes no such check.
    private bool VotesInLateKeyspaces(SimDatacenter datacenter) =>
        cluster.Placement.Topology.Keyspaces.All(keyspace => keyspace.FounderOf(datacenter.Id) == datacenter.Replica) || datacenter.Silo!.VotesEverywhere();

    private void Wipe(SimDatacenter datacenter, TimeSpan duration)
    {
        _losses++;
        _damaged = datacenter;
        datacenter.Wipe();
        World.After(duration, datacenter.Start);
    }

    private void Restart(SimDatacenter datacenter, CrashLoss loss, TimeSpan duration)
    {
        datacenter.Crash(loss);
        World.After(duration, datacenter.Start);
    }

    private void RestartBroken(SimDatacenter datacenter, TimeSpan duration)
    {
        var broken = datacenter.Process;
        World.After(TimeSpan.FromSeconds(1) + duration, () =>
        {
            if (datacenter.Process == broken && !broken.IsDead)
            {
                Restart(datacenter, CrashLoss.Random, World.Milliseconds(500));
            }
        });
    }

    private void CutFor(SimDatacenter from, SimDatacenter to, TimeSpan duration)
    {
        if (cluster.IsHostile)
        {
            Network.Cut(from.Id, to.Id);
            HealAfter(from, to, duration);
        }
    }

    private void HealAfter(SimDatacenter from, SimDatacenter to, TimeSpan duration) => World.After(duration, () =>
    {
        // After the faults, a line is cut only if it must stay so.
        if (cluster.IsHostile)
        {
            Network.Heal(from.Id, to.Id);
        }
    });
}
