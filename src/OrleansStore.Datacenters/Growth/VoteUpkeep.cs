using OrleansStore.Datacenters.Topologies;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters.Growth;

/// <summary>Ends the joint step of <see cref="SiloVotes"/> after the serving silos have changed. The lowest reachable silo proposes it.</summary>
internal sealed class VoteUpkeep(BucketSilo local, IDatacenterUplink uplink, TopologyAgreement agreement)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    public Worker Start(WorkGroup work) => work.Start("silo-votes", new Pacing(TimeSpan.Zero, Interval, 20 * Interval), StepAsync);

    private async Task<TimeSpan> StepAsync(CancellationToken stopping)
    {
        var topology = local.Placement.Topology;
        if (topology.AreVotesSettled() || uplink.IsRemoved)
        {
            return Worker.UntilWoken;
        }

        var proposer = topology.LivingSilos().FirstOrDefault(silo => local.IsReachable(silo.Id));
        if (proposer?.Id == local.Local)
        {
            var epochs = await local.AskEpochsAsync();
            if (topology.SettleVotes([.. epochs.Keys.Where(silo => epochs[silo] >= topology.Epoch)]) is { } next)
            {
                await agreement.ProposeAsync(next, stopping);
            }
        }

        return Interval;
    }
}
