using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Placement;
using OrleansStore.Service.Status;
using static OrleansStore.Service.Status.DatacenterChangeKind;

namespace OrleansStore.Embedded.Tests.Datacenters;

[Trait("Category", "Unit")]
public sealed class TopologyPlanTests
{
    private static readonly DatacenterChange AddDc4 = new(Add, "dc4") { Address = "127.0.0.1:5204", Weight = 2, Region = "europe" };

    [Fact]
    public void RepeatedAdd_ChangesNothing_WhenItsArgumentsAreInEffect()
    {
        var topology = Apply(Create(3), AddDc4 with { InsteadOf = "dc1" });

        Assert.Same(topology, Apply(topology, AddDc4 with { InsteadOf = "dc1" }));
        Assert.Same(topology, Apply(topology, new(Add, "dc4")));
    }

    [Fact]
    public void Change_IsRefused_WhenAnArgumentWouldBeIgnored()
    {
        var topology = Apply(Apply(Create(3), AddDc4), new(Drain, "dc3"));
        (DatacenterChange Change, string Reason)[] cases =
        [
            (AddDc4 with { Weight = 1 }, "has weight 2, not 1"),
            (AddDc4 with { Region = "asia" }, "is in region europe"),
            (AddDc4 with { Region = string.Empty }, "is in region europe"),
            (AddDc4 with { InsteadOf = "dc1" }, "was not added instead of dc1"),
            (AddDc4 with { InsteadOf = "dc4" }, "cannot replace itself"),
            (new(Add, "dc3"), "is being drained"),
            (new(Drain, "dc1") { Weight = 2 }, "A weight and a region"),
            (new(Set, "dc1") { Weight = 2, Address = "127.0.0.1:1" }, "An address"),
            (new(Remove, "dc9"), "has no datacenter dc9"),
        ];

        Assert.All(cases, each => Assert.Contains(each.Reason, Assert.Throws<StoreException>(() => Apply(topology, each.Change)).Message));
    }

    [Theory]
    [InlineData("dc4", "127.0.0.1:5204", null, null)]
    [InlineData("dc1", "127.0.0.1:5201", null, null)]
    [InlineData("dc5", "127.0.0.1:5201", "dc1", null)]
    [InlineData("dc4", "127.0.0.1:9", null, "already exists with the address 127.0.0.1:5204")]
    [InlineData("dc1", "127.0.0.1:9", null, "already exists with the address 127.0.0.1:5201")]
    [InlineData("dc5", "127.0.0.1:5201", null, "belongs to datacenter dc1")]
    [InlineData("dc5", "127.0.0.1", null, "not HOST:PORT")]
    public void Address_MustBeThatOfTheDatacenter_AndOfNoOther(string name, string address, string? insteadOf, string? reason)
    {
        var options = new DatacenterOptions
        {
            Datacenter = "dc1",
            Datacenters = ["dc1"],
            DataDirectory = "/data",
            Addresses = new Dictionary<string, IReadOnlyList<PeerEndpoint>> { ["dc1"] = [new PeerEndpoint("127.0.0.1", 5201)] },
        };
        var change = new DatacenterChange(Add, name) { Address = address, InsteadOf = insteadOf };

        var refusal = Xunit.Record.Exception(() => new DatacenterAddresses(options, Create(3)).Check(Apply(Create(3), AddDc4), change));

        Assert.Contains(reason ?? "accepted", refusal?.Message ?? "accepted", StringComparison.Ordinal);
    }

    [Fact]
    public void Datacenters_CanComeAndGoWithoutLimit_AndNeverShareABit()
    {
        var topology = Create(3);
        for (var i = 0; i < 200; i++)
        {
            var old = topology.Datacenters[^1].Name;
            topology = Apply(topology, new(Add, $"new{i}") { InsteadOf = old });
            Assert.Equal(4, topology.Datacenters.DistinctBy(static datacenter => datacenter.Id.Value % Topology.MaxDatacenters).Count());
            topology = Apply(topology, new(Remove, old));
            Assert.Same(topology, Apply(topology, new(Remove, old)));
        }
    }

    [Theory, InlineData(3), InlineData(5)]
    public void FullHistory_IsShortened_AlthoughAKeyspaceDependsOnIt(int datacenters)
    {
        // Release 0.2 wrote such topologies: the history is full, and a keyspace depends on all of it.
        var topology = Create(datacenters);
        for (var i = 0; i < Topology.MaxPastGoals; i++)
        {
            topology = Apply(topology, new(Set, "dc1") { Weight = 2 + i });
        }

        topology = topology.AddKeyspace("orders", new BucketCount(4), static datacenter => ReplicaId.Create(datacenter.Value, 9));

        Assert.Single(Apply(topology, new(Add, "next")).PastGoals.Skip(1));
    }

    private static Topology Apply(Topology topology, DatacenterChange change) => new TopologyPlan(topology, PlacementMap.Create).Apply(change);

    private static Topology Create(int count) => Topology.Create(new TopologyDraft
    {
        BucketCount = 8,
        Datacenters = [.. Enumerable.Range(1, count).Select(static number => new Datacenter(new DatacenterId((ushort)number), $"dc{number}"))],
    });
}
