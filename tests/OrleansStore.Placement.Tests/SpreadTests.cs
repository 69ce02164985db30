using OrleansStore.Placement.Keyspaces;

namespace OrleansStore.Placement.Tests;

/// <summary>The places of the buckets that come from splits.</summary>
[Trait("Category", "Unit")]
public sealed class SpreadTests
{
    private static readonly KeyspaceId Orders = new(1);
    private static readonly TopologyDraft Five = Topologies.Draft(64, 3, 1, 1, 1, 1, 1);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(16)]
    public void GrownKeyspace_HasThePlacesOfOneThatWasCreatedWithItsCount(int founding)
    {
        var doublings = (byte)int.Log2(64 / founding);
        var grown = MapOf(Topology.Create(Five).Add("orders", new BucketCount(founding)), Orders, new(doublings, doublings, 0, 0) { Spreads = true });
        var created = PlacementMap.Create(Topology.Create(Five).Add("orders", new BucketCount(64))).In(Orders)!;

        Assert.Equal(ListPlaces(created), ListPlaces(grown));
    }

    [Fact]
    public void GrownDefaultKeyspace_HasThePlacesOfTheRing()
    {
        var grown = MapOf(Topology.Create(Five with { DefaultGrows = true }), KeyspaceId.Default, new(6, 6, 0, 0) { Grows = true, Spreads = true });

        Assert.Equal(ListPlaces(PlacementMap.Create(Topology.Create(Five))), ListPlaces(grown));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Parent_NeverMoves_AndItsChildStaysWithItUntilTheDoublingCloses(uint keyspace)
    {
        var (id, topology) = (new KeyspaceId(keyspace), Topology.Create(Five with { DefaultGrows = true }).Add("orders", new BucketCount(1)));
        for (byte done = 0; done < 9; done++)
        {
            var open = MapOf(topology, id, new(done, (byte)(done + 1), 0, 0) { Grows = true, Spreads = done > 0 });
            var closed = MapOf(topology, id, new((byte)(done + 1), (byte)(done + 1), 0, 0) { Grows = true, Spreads = true });
            foreach (var parent in open.Buckets)
            {
                var child = parent with { Number = open.RangeOf(parent).Child.Number };

                Assert.Equal(open.DatacentersOf(parent), closed.DatacentersOf(parent));
                Assert.Equal(open.DatacentersOf(parent), open.DatacentersOf(child));
                Assert.True(done < 6 || closed.DatacentersOf(child).SequenceEqual(closed.DatacentersOf(parent)));
            }
        }
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 3)]
    public void Children_OfNamedDatacenters_TakeTurnsAsPrimaries_OnlyIfTheySpread(bool spreads, int primaries)
    {
        var layout = new KeyspaceLayout([new(1), new(2), new(3)], []);
        var topology = Topology.Create(Five).AddKeyspace("orders", new BucketCount(2), static each => ReplicaId.Create(each.Value, 9), layout: layout);
        var map = MapOf(topology, Orders, new(3, 3, 0, 0) { Spreads = spreads });

        Assert.Equal(primaries, map.Buckets.Select(map.PrimaryOf).Distinct().Count());
    }

    [Fact, Trait("Category", "Durability")]
    public void Flags_HaveASectionOfTheirOwn()
    {
        var topology = Topology.Create(Five with { DefaultGrows = true }).Add("orders", new BucketCount(2))
            .AmendWithPlan(Orders, new(1, 1, 0, 0) { Spreads = true });
        var bytes = topology.Encode();

        Assert.EndsWith("0f00" + "0a000000" + "0000000001" + "0100000002", Convert.ToHexStringLower(bytes)[..^8], StringComparison.Ordinal);
        Assert.Equal(topology.KeyspaceSet.Splits.ToDictionary(), Topology.Decode(bytes).KeyspaceSet.Splits.ToDictionary());
    }

    private static PlacementMap MapOf(Topology topology, KeyspaceId id, SplitPlan plan) => PlacementMap.Create(topology.AmendWithPlan(id, plan)).In(id)!;

    /// <summary>Lists the datacenters of the buckets in the order of their hashes.</summary>
    private static List<DatacenterId[]> ListPlaces(PlacementMap map) =>
        [.. map.Buckets.OrderBy(bucket => map.RangeOf(bucket).Position).Select(bucket => map.DatacentersOf(bucket).ToArray())];
}
