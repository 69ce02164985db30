using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Silos;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Status;

namespace OrleansStore.Files.Tests.Silos;

[Trait("Category", "Simulation"), Trait("Category", "Virtual")]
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

    [Fact]
    public void Comparison_NamesEachDifference_ButNoPassingState()
    {
        var first = new SiloProtection(EncryptionState.Encrypted, AccessMode.On, "0.4.0") { EncryptsBackups = true, MemoryLimitBytes = 1000 };
        (SiloProtection? Second, string Text)[] cases =
        [
            (first with { Encryption = EncryptionState.Off }, "Encryption at rest is on in dc1 and off in dc2 (b)."),
            (first with { EncryptsBackups = false }, "Encryption of backups"),
            (first with { Tls = true }, "TLS for clients"),
            (first with { RequiresClientCertificate = true }, "The setting --http-require"),
            (first with { Access = AccessMode.Audit }, "The access mode is on in dc1 and audit"),
            (first with { MemoryLimitBytes = 500 }, "The memory limit"),
            (first with { Release = "0.5.0" }, "The release is 0.4.0 in dc1 and 0.5.0"),
        ];

        Assert.All(cases, each => Assert.StartsWith(each.Text, Assert.Single(Compare(each.Second)).Text, StringComparison.Ordinal));
        Assert.Empty(Compare(first with { Encryption = EncryptionState.Rotating, EncryptsBackups = null, MemoryLimitBytes = 990, MemoryUsedBytes = 7 }));

        ReadinessReason[] Compare(SiloProtection? second) => [.. SiloDifferences.Find([Receive("dc1", "dc1", first), Receive("dc2", "b", second)])];

        static SiloReport Receive(string datacenter, string silo, SiloProtection? own) =>
            SiloReport.TryDecode(new SiloReport(datacenter, silo, 0, [], [], [], [], 0) { Protection = own }.Encode())!;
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
