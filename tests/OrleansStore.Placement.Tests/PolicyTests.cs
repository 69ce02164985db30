namespace OrleansStore.Placement.Tests;

/// <summary>Regions, and keyspaces that name their datacenters.</summary>
[Trait("Category", "Unit")]
public sealed class PolicyTests
{
    private static readonly BucketId First = new(0) { Keyspace = new KeyspaceId(1) };

    [Theory]
    [InlineData("a a b b c c", 3)]
    [InlineData("a a a a b -", 3)]
    [InlineData("a a a b b", 2)]
    [InlineData("a a a a", 1)]
    public void Copies_AreInAsManyRegionsAsThereCanBe(string regions, int expected)
    {
        var topology = InRegions(regions).Add("orders", new BucketCount(64), primary: new DatacenterId(2));
        var map = PlacementMap.Create(Topology.Decode(topology.Encode()));

        Assert.All(map.AllBuckets, bucket =>
        {
            var holders = map.DatacentersOf(bucket).ToArray();
            Assert.Equal((3, expected), (holders.Distinct().Count(), holders.Select(id => map.Topology.Find(id)!.Region).Distinct().Count()));
        });
    }

    [Fact]
    public void Regions_KeepTheLoadEven_AndLeaveFoundersAndPrimaries()
    {
        var (before, after) = (PlacementMap.Create(InRegions("- - - - - -")), PlacementMap.Create(InRegions("a a b b c c")));

        Assert.All(after.AllBuckets.SelectMany(bucket => after.DatacentersOf(bucket).ToArray()).CountBy(static id => id),
            held => Assert.InRange(held.Value, 460, 564));
        Assert.All(after.AllBuckets, bucket => Assert.Equal(before.DatacentersOf(bucket), after.FoundersOf(bucket)));
        Assert.Equal(0, PlacementMovement.Between(before, after).Primaries);
        Assert.False(InRegions("a b c d").HasChanged);
    }

    [Fact]
    public void Founders_StayThoseOfTheFirstLayout()
    {
        var map = PlacementMap.Create(Topology.Decode(Changed().Encode()));

        Assert.Equal(Ids(2, 1, 3), map.FoundersOf(First).ToArray());
        Assert.Equal(Ids(4), map.DatacentersOf(First).ToArray());
        Assert.Equal(Ids(1, 5), map.LearnersOf(First).ToArray());
        Assert.Equal(Changed().Keyspaces[0].Rules, map.KeyspaceOf(First)!.Rules);
        Assert.Equal(1, map.Topology.ChangeKeyspace("orders", default, KeyspaceLayout.Ring, null).Keyspaces[0].FewestVoters);
    }

    // Both are stored, or decide who the first members of a bucket are: no later release may compute them otherwise.
    [Fact]
    public void StoredForm_AndSpreadOverRegions_NeverChange()
    {
        var map = PlacementMap.Create(Changed());

        Assert.Equal(
            "f260963a863726dd 7ef7aea0f249cd4b",
            $"{map.Topology.Hash:x16} " +
            $"{map.AllBuckets.SelectMany(bucket => map.DatacentersOf(bucket).ToArray())
                .Aggregate(0UL, static (hash, id) => unchecked((hash * 31) + id.Value)):x16}");
    }

    private static Topology Changed() => InRegions("a a b b c c")
        .AddKeyspace(
            "orders", new BucketCount(2), static id => ReplicaId.Create(id.Value, 1), layout: new KeyspaceLayout([.. Ids(1, 2)], [], new DatacenterId(3)))
        .ChangeKeyspace("orders", default, new KeyspaceLayout([.. Ids(4)], [.. Ids(1, 5)]), new KeyspaceRules
        {
            FollowsCallers = true,
            DefaultTimeToLive = TimeSpan.FromSeconds(1),
            HistoryAge = TimeSpan.FromHours(2),
            HistoryBytes = 3,
            QuotaBytes = 4,
            QuotaRequests = 5,
        });

    private static DatacenterId[] Ids(params ushort[] numbers) => [.. numbers.Select(static number => new DatacenterId(number))];

    private static Topology InRegions(string regions)
    {
        var names = regions.Split(' ');
        var first = Topologies.Create(1024, 3, [.. names.Select(static _ => 1)]);
        return first.Replace(first.ToDraft()
            with { Datacenters = [.. first.Datacenters.Zip(names, static (datacenter, name) => datacenter with { Region = name == "-" ? null : name })] });
    }
}
