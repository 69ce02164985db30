using OrleansStore.Files.Silos;
using OrleansStore.Files.Tests.Harness;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing;

namespace OrleansStore.Files.Tests.Silos;

[Trait("Category", "Simulation")]
public sealed class ListSilosTests
{
    [Fact]
    public void Reports_CountTheRequestsOfCallers_ButNotTheirSteps()
    {
        using var cluster = new VirtualCluster(new ClusterSettings { BucketCount = 1 });
        cluster.Put(2, "a", new byte[100_000]);
        cluster.Execute(3, new GetRequest(StoreKey.FromText("missing"), ReadConsistency.Linearizable));

        Assert.Equal(
            [("dc1", 0L, 0L, 0L), ("dc2", 0L, 1L, 0L), ("dc3", 1L, 0L, 0L)],
            cluster.Execute(1, new ListSilosRequest()).Select(static silo => (silo.Datacenter, silo.Reads.Sum(), silo.Writes.Sum(), silo.Failed)));
    }

    [Fact]
    public void Reports_ShowTheLinksOfOthers_AndNeedNoMajority()
    {
        using var cluster = new VirtualCluster(new ClusterSettings { BucketCount = 1 });
        cluster.Kill(3);
        cluster.RunUntil(() => cluster[2].Store.Readiness.Reasons.Any(static reason => reason.Code == ReadinessCodes.DatacenterUnreachable));
        var reports = cluster.Execute(1, new ListSilosRequest());

        Assert.Equal(["dc1", "dc2"], reports.Select(static silo => silo.Datacenter));
        Assert.Equal([("dc1", LinkState.Up), ("dc3", LinkState.Down)], reports[1].Links.Select(static link => (link.Peer, link.State)));

        cluster.Kill(2);
        cluster.RunUntil(() => !cluster[1].Store.Readiness.IsReady);
        Assert.Contains(Assert.Single(cluster.Execute(1, new ListSilosRequest())).Reasons, static reason => reason.Code == ReadinessCodes.NoMajority);
    }

    [Theory]
    [InlineData(0, 0.0625)]
    [InlineData(1, 1)]
    [InlineData(1.01, 1.4142)]
    [InlineData(1e7, 65_536)]
    public void Totals_CountARequestUnderTheNextBound(double milliseconds, double bound)
    {
        var totals = new RequestTotals();
        totals.Count("write", nameof(WriteStatus.Unavailable), TimeSpan.FromMilliseconds(milliseconds));
        totals.Count("status", nameof(WriteStatus.Unavailable), TimeSpan.Zero);

        Assert.Equal((bound, 1L), (RequestTotals.BoundsMs[Array.IndexOf(totals.Writes, 1L)], totals.Failed));
    }
}
