using OrleansStore.Consensus.Membership;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Tests.Routing;
using static OrleansStore.Service.Tests.Replicas.LoneSilo;

namespace OrleansStore.Service.Tests.Replicas;

/// <summary>Who shall lead, by what the datacenters lack.</summary>
[Trait("Category", "Unit")]
public sealed class ClusterViewTests
{
    private const DatacenterCondition Room = DatacenterCondition.None;
    private const DatacenterCondition DiskFull = DatacenterCondition.DiskFull;
    private const DatacenterCondition MemoryFull = DatacenterCondition.MemoryFull;

    private static readonly DatacenterId Third = new(3);

    // In ring order datacenter 2 comes first, then 1, then 3, which has no vote yet.
    [Theory]
    [InlineData(Room, Room, Room, 2, new int[0])]
    [InlineData(Room, DiskFull, Room, 1, new[] { 2 })]
    [InlineData(DiskFull, MemoryFull, DiskFull, 2, new int[0])]
    [InlineData(DiskFull, DiskFull, Room, 3, new int[0])]
    [InlineData(Room, Room, MemoryFull, 2, new[] { 3 })]
    public void Lead_IsForWhoHasRoom_AndForTheFirst_WhereNobodyHas(
        DatacenterCondition here, DatacenterCondition there, DatacenterCondition third, int first, int[] spared) => new VirtualTime().Run(() =>
    {
        var lone = Create(new VirtualTime());
        (lone.Conditions[There], lone.Conditions[Third]) = (there, third);
        var cluster = ClusterView.Refresh(null, lone.Silo.Topology, lone.Environment.Links, mayLead: true, refusesWritesWith: null, here, isMemoryShort: false);

        Assert.Equal(first, cluster.FirstToLead([There, Here, Third]).Value);
        Assert.Equal(spared, cluster.FindSpared(GroupConfig.Create([IdOf(Here), IdOf(There)], learners: [IdOf(Third)])).Select(member =>
            (int)member.Datacenter));
        return Task.CompletedTask;
    });
}
