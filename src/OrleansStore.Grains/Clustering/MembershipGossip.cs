using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Links;
using OrleansStore.Placement;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Work;

namespace OrleansStore.Grains.Clustering;

/// <summary>Spreads the copies of a <see cref="GossipMembershipTable"/> between the silos of a datacenter.</summary>
/// <remarks>
/// A silo pushes its own writes over the silo port, where cluster clients are refused. It also pulls from the gateways that the topology names. That finds
/// siblings that are not in its cluster yet, and works after an eviction, when the others refuse its connections to their silo ports.
/// </remarks>
internal sealed partial class MembershipGossip(
    GossipMembershipTable table, IClusterMembershipService membership, Func<SiloName, MembershipCopy, Task> push, ILogger<MembershipGossip> logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PushTimeout = TimeSpan.FromMilliseconds(250);

    public MembershipCopy Copy => table.Copy;

    public void Start(WorkGroup work, IDatacenterUplink uplink, RemoteGateways gateways)
    {
        table.PublishAsync = PublishAsync;
        var worker = work.Start("cluster-membership", new Pacing(TimeSpan.Zero, Interval, 20 * Interval), async stopping =>
        {
            // A link proves that the silo at an address belongs to this store.
            var siblings = uplink.Topology.SilosIn(uplink.Local.Datacenter).Where(silo => silo.Id != uplink.Local.Id).ToList();
            var linked = siblings.Where(silo => uplink.Links.StateOf(silo.Id) == LinkState.Up).Select(silo => gateways.Find(silo.Name, LinkClass.Control));
            await Task.WhenAll(linked.OfType<RemoteGateway>().Select(PullAsync)).WaitAsync(stopping);
            return siblings.Count == 0 ? Worker.UntilWoken : Interval;
        });
        uplink.TopologyChanged += (_, _) => worker.Wake();
    }

    public async Task ReceiveAsync(MembershipCopy copy)
    {
        if (table.Merge(copy))
        {
            await membership.Refresh();
        }
    }

    private async Task PullAsync(RemoteGateway sibling)
    {
        MembershipCopy? copy;
        try
        {
            copy = await sibling.GetGrain<ISiblingGrain>().ReadMembershipAsync();
        }
        catch (Exception reason) when (RemoteGateway.IsFailure(reason))
        {
            LogNotExchanged(reason);
            return;
        }

        if (copy is null)
        {
            throw new IOException($"Silo {sibling.Name} uses another clustering provider. Give all silos of a datacenter the same --clustering.");
        }

        if (Copy.StatusOf(copy.Owner) == SiloStatus.None && copy.StatusOf(Copy.Owner) != SiloStatus.Dead)
        {
            await IntroduceAsync(sibling.Name, copy.Owner);
        }

        await ReceiveAsync(copy);
    }

    // Silos that cannot reach each other's silo ports must stay in separate clusters, or they would evict each other again and again.
    private async Task IntroduceAsync(string name, SiloAddress silo)
    {
        try
        {
            await push(StoreSilos.NameOf(silo), Copy);
        }
        catch (Exception reason) when (RemoteGateway.IsFailure(reason))
        {
            throw new IOException($"Silo {name} does not answer on its silo port {silo.Endpoint}, so it is not in this Orleans cluster yet.", reason);
        }
    }

    private async Task PublishAsync()
    {
        try
        {
            var copy = Copy;
            await Task.WhenAll(copy.Active.Except([copy.Owner]).Select(silo => push(StoreSilos.NameOf(silo), copy))).WaitAsync(PushTimeout);
        }
        catch (Exception reason) when (RemoteGateway.IsFailure(reason))
        {
            // The sibling pulls the change later.
            LogNotExchanged(reason);
        }
    }

    [LoggerMessage(7010, LogLevel.Debug, "The membership table could not be exchanged with a sibling")]
    private partial void LogNotExchanged(Exception reason);
}
