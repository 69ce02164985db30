using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Testing;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Storage.Testing;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads.Operator;

/// <summary>Restarts processes under the oldest or the present release, whichever their data allow, and finalizes the upgrade at any moment.</summary>
/// <remarks>A replica stops if it meets an entry that its release does not know, and the checks report that.</remarks>
internal sealed class SimUpgrades(SimCluster cluster) : SimUser(cluster)
{
    public override ClusterSettings Configure(ClusterSettings settings) => settings with { Program = ProgramRelease.Oldest };

    public override void Prepare()
    {
        foreach (var datacenter in Cluster.Datacenters)
        {
            datacenter.Starting += () => ChooseRelease(datacenter);
        }
    }

    public override void Finish()
    {
        Cluster.Reached("upgrade finalized under faults", Cluster.Datacenters.Any(HasRisen));
        foreach (var datacenter in Cluster.Datacenters.Where(static each => each.Machine.Settings.Program == ProgramRelease.Oldest))
        {
            datacenter.Crash(CrashLoss.Nothing);
            datacenter.Start();
            Cluster.AwaitReadiness();
        }

        Require(World.Poll(TryFinalize, TimeSpan.FromMinutes(1)), VerifiedProperty.Releases, "a healthy store does not finalize its upgrade");

        bool TryFinalize()
        {
            Cluster.Machines[1].Uplink.FinalizeUpgrade();
            return Cluster.Datacenters.All(HasRisen);
        }
    }

    protected override Task WorkAsync() => RepeatAsync(1_500, async () =>
    {
        Cluster.Any().Machine.Datacenter?.Uplink.FinalizeUpgrade();
        await World.Delay(World.Milliseconds(Next(2) == 0 ? 60 : 1_000));
        var datacenter = Cluster.Datacenters.FirstOrDefault(each => each.Machine.Settings.Program == ProgramRelease.Oldest && Next(2) == 0) ?? Cluster.Any();
        if (Cluster.IsHostile && datacenter.IsUp)
        {
            datacenter.Crash((CrashLoss)(1 + Next(3)));
            datacenter.Start();
        }
    });

    private static bool HasRisen(SimDatacenter datacenter) => datacenter.Machine.Datacenter?.Uplink.FeatureFloor == FeatureLevels.Supported;

    private void ChooseRelease(SimDatacenter datacenter)
    {
        var (machine, path) = (datacenter.Machine, $"/data/dc{datacenter.Number}/{FormationRecord.FileName}");
        var isOld = Cluster.IsHostile && datacenter is { IsJoining: false, MayBeDamaged: false } && Next(2) == 0
            && FormationRecord.Decode(path, machine.Disk.Content(path)).MinimumLevels.Own <= ProgramRelease.Oldest.Supported;
        Cluster.Reached("return to the older release", isOld && machine.Settings.Program != ProgramRelease.Oldest);
        machine.Settings = machine.Settings with { Program = isOld ? ProgramRelease.Oldest : ProgramRelease.Current };
    }
}
