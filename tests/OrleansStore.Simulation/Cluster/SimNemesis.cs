using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Memory;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Does what the run's faults say, for a while; then heals everything.</summary>
internal sealed class SimNemesis(SimCluster cluster)
{
    /// <summary>How often each datacenter reads all its records, and so finds damage.</summary>
    public static readonly TimeSpan ScrubInterval = TimeSpan.FromSeconds(10);

    private readonly RollingReplacement _replacement = new(cluster);

    /// <summary>One line for each fault and each command of the operator.</summary>
    public List<string> Log { get; } = [];

    private SimLosses Losses => cluster.Losses;

    private MemoryPeerNetwork Network => cluster.Machines.Network;

    private VirtualWorld World => cluster.World;

    private IReadOnlyList<SimDatacenter> Datacenters => cluster.Datacenters;

    public void Note(string what) => Log.Add($"{World.Time.TotalSeconds:0.00} s {what}");

    public void Start() => World.After(TimeSpan.FromMilliseconds(1 + World.Random.Next(2 * cluster.Faults.FaultEveryMs)), () =>
    {
        if (cluster.IsHostile)
        {
            // The newest silo is the likeliest to be in the middle of something.
            var victim = World.Random.Next(4) == 0 && Datacenters.Count > cluster.Faults.Datacenters ? Datacenters[^1] : cluster.Any();
            TryInject(cluster.Faults.DrawKind(World.Random), victim);
            Start();
        }
    });

    /// <summary>Ends all faults.</summary>
    /// <param name="absent">Who nevertheless stays cut off, until this is called again.</param>
    public void Heal(IReadOnlyCollection<SimDatacenter> absent)
    {
        cluster.IsHostile = false;
        foreach (var datacenter in cluster.All)
        {
            cluster.Machines.Heal(datacenter.Number);
            Network.Congest(datacenter.Id, null);
            datacenter.ClockComplaint = null;
            datacenter.SetWallError(TimeSpan.Zero);
            datacenter.HealMemory();
            datacenter.HealDisk();
            EndOutage(datacenter);
            if (!datacenter.IsCrowded && cluster.Faults.Uses(SimFeatures.SmallDisks))
            {
                datacenter.Enlarge();
            }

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

    /// <summary>As many machines as the others must do without. One that has lost data is among them, so that the others are intact.</summary>
    public IReadOnlyCollection<SimDatacenter> DrawMinority()
    {
        var absent = Losses.Unrepaired.Distinct().ToList();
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
        foreach (var datacenter in Datacenters.Where(static each => each.LacksSpaceToStart))
        {
            Note($"dc{datacenter.Number} gets space to start");
            datacenter.Enlarge();
            Restart(datacenter, CrashLoss.Random, World.Milliseconds(500));
        }

        foreach (var datacenter in Datacenters.Where(static each => each is { Machine.Failure: not null, IsFailureExpected: true }))
        {
            var failure = datacenter.Machine.Failure;
            Note($"dc{datacenter.Number} exited");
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
    public void AwaitRepair() => World.Poll(() => !Datacenters.Any(static each => each.MayBeDamaged || each.TableDamage is not null), 3 * ScrubInterval);

    /// <summary>Injects a fault of a random duration. Returns false if the run or the state of the machine does not permit it.</summary>
    public bool TryInject(SimFaultKind kind, SimDatacenter datacenter)
    {
        var (other, duration) = (cluster.Any(), World.Milliseconds(3_000));
        if (datacenter.IsDestroyed || (NeedsProcess(kind) && (!datacenter.IsUp || datacenter.IsPaused || datacenter.IsBroken))
            || (kind is SimFaultKind.BrokenPair or SimFaultKind.OneWayCut && datacenter == other))
        {
            return false;
        }

        var isJoint = kind is SimFaultKind.Crash or SimFaultKind.CrashAll && cluster.IsAnyGroupJoint;
        var isInjected = InjectIntoProcess(kind, datacenter, duration) || InjectIntoNetwork(kind, datacenter, other, duration)
            || InjectIntoDisk(kind, datacenter, duration) || InjectLoss(kind, datacenter, duration);
        if (isInjected)
        {
            cluster.Reached($"fault {kind}");
            cluster.Reached("joint configuration during a crash", isJoint);
            Note($"{kind} dc{datacenter.Number} for {duration.TotalSeconds:0.0} s");
        }

        return isInjected;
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
                Restart(datacenter, (CrashLoss)(1 + World.Random.Next(3)), cluster.Faults.Uses(SimFeatures.ReturnsAtOnce) ? duration / 15 : duration);
                return true;
            case SimFaultKind.CrashAll when World.Random.Next(2) == 0:
                foreach (var each in Datacenters.Where(each => each.IsUp))
                {
                    Restart(each, (CrashLoss)(1 + World.Random.Next(3)), World.Milliseconds(1_000));
                }

                return true;
            case SimFaultKind.Outage:
                var isWhole = World.Random.Next(3) == 0;
                Datacenters.Where(each => each == datacenter || (isWhole && each.Home == datacenter.Home)).ToList()
                    .ForEach(each => BeginOutage(each, 6 * duration));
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
            case SimFaultKind.LastingCut when datacenter != other:
                CutFor(datacenter, other, 6 * duration);
                return true;
            case SimFaultKind.Flap:
                foreach (var (each, round) in from each in Datacenters where each != datacenter from round in Enumerable.Range(0, 3) select (each, round))
                {
                    World.After(TimeSpan.FromSeconds(5 * round), () => CutFor(datacenter, each, TimeSpan.FromSeconds(2)));
                }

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
            case SimFaultKind.HungDisk:
                datacenter.StallDisk(TimeSpan.FromSeconds(5) + duration);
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
            case SimFaultKind.Crowding when cluster.Faults.Uses(SimFeatures.SmallDisks):
                datacenter.Crowd();
                return true;
            default:
                return false;
        }
    }

    private bool InjectLoss(SimFaultKind kind, SimDatacenter datacenter, TimeSpan duration)
    {
        switch (kind)
        {
            case SimFaultKind.Wipe when Losses.AllowsAccident:
                cluster.Reached("wipe while buckets move or split", !cluster.HasSettled);
                Wipe(datacenter, duration);
                return true;
            case SimFaultKind.Replacement when cluster.Faults.SurvivesLosses:
                return _replacement.TryBegin(datacenter);
            case SimFaultKind.BitFlip when Losses.AllowsAccident:
                var misdirects = cluster.Faults.Uses(SimFeatures.MisdirectedWrites);
                if (!(misdirects ? datacenter.TryMisdirectWrite() : datacenter.TryFlipBit()))
                {
                    return false;
                }

                Losses.Note(datacenter);
                cluster.Reached(misdirects ? "misdirected write" : "flipped bit");
                Restart(datacenter, CrashLoss.Nothing, duration);
                return true;
            case SimFaultKind.TableDamage when Losses.AllowsAccident && datacenter.TryDamageTable():
                Losses.Note(datacenter);
                World.After(duration / 4, datacenter.Start);
                return true;
            case SimFaultKind.Destruction when cluster.Faults.Uses(SimFeatures.Silos) && MayDestroy(datacenter):
                Losses.Note(datacenter);
                datacenter.Destroy();
                return true;
            default:
                return false;
        }
    }

    // A silo that has stored nothing yet can be spared by any store. It must still be the only loss, because a new keyspace can count it as a voter.
    private bool MayDestroy(SimDatacenter datacenter) =>
        Datacenters.Any(each => each != datacenter && each.Home == datacenter.Home && !each.IsDestroyed)
        && (Losses.AllowsAccident || (!datacenter.WasEmptied && Losses.Unrepaired is [] && (datacenter.IsJoining || Losses.IsIdle)
            && !cluster.Checks.Copies.HasAnyPart(datacenter)));

    private void BeginOutage(SimDatacenter datacenter, TimeSpan duration)
    {
        datacenter.Crash(CrashLoss.Random);
        datacenter.IsOut = true;
        World.After(duration, () => EndOutage(datacenter));
    }

    private static void EndOutage(SimDatacenter datacenter)
    {
        if (datacenter.IsOut)
        {
            datacenter.IsOut = false;
            datacenter.Start();
        }
    }

    private void FillDisk(SimDatacenter datacenter, TimeSpan duration)
    {
        datacenter.FillDisk();
        World.After(duration, datacenter.HealDisk);
    }

    /// <summary>Ends the process of a machine, and starts it with an empty disk after a while.</summary>
    public void Wipe(SimDatacenter datacenter, TimeSpan duration)
    {
        Losses.Note(datacenter);
        datacenter.Crash(CrashLoss.All);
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
