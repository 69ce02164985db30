using OrleansStore.Placement.Keyspaces;

namespace OrleansStore.Placement.Tests;

public sealed class KeyspaceTests
{
    private static readonly BucketCount One = new(1);
    private static readonly BucketCount Sixteen = new(16);

    // As KeyspaceCodec draws it: 'orders' with 16 buckets, led by dc2, created by epoch 2; 'x' with one, created by 3, closed by 4.
    [Fact, Trait("Category", "Durability")]
    public void Encode_GivesTheGoldenBytes_WithKeyspaces()
    {
        var founding = Topologies.Create(64, 3, 1, 1, 1);
        var topology = founding.Add("orders", Sixteen, new DatacenterId(2)).Add("x", One).CloseKeyspace("x");
        var bytes = topology.Encode();

        // Incarnation 9 of the datacenters 1, 2 and 3.
        const string founders = "03" + "0900000000000100" + "0900000000000200" + "0900000000000300";
        Assert.EndsWith(
            "0100" + "0300" + "67000000" + "02000000"
            + "01000000" + "04" + "01" + "0200" + "0200" + "0000" + "0200000000000000" + "06" + "6f7264657273" + founders
            + "02000000" + "00" + "02" + "0000" + "0000" + "0000" + "0400000000000000" + "01" + "78" + founders,
            Convert.ToHexStringLower(bytes)[..^8],
            StringComparison.Ordinal);
        Assert.Equal(topology, Topology.Decode(bytes));
        Assert.Equal(topology.Keyspaces[0].Founders.AsEnumerable(), Topology.Decode(bytes).Keyspaces[0].Founders);

        // Who never had one is understood by releases that know none.
        Assert.EndsWith("0000", Convert.ToHexStringLower(founding.Renew().Encode())[..^8], StringComparison.Ordinal);
    }

    // The first members of buckets follow from this: another answer would found second groups.
    [Theory, Trait("Category", "Durability")]
    [InlineData(1, 1, 0, 64, 39)]
    [InlineData(2, 1, 0, 64, 15)]
    [InlineData(3, 16, 0, 64, 54)]
    [InlineData(3, 16, 5, 64, 10)]
    [InlineData(4, 256, 200, 64, 38)]
    [InlineData(7, 4, 3, 1, 0)]
    public void CompanionOf_NeverChangesItsAnswer(uint keyspace, int own, uint bucket, int companions, int expected) =>
        Assert.Equal(expected, KeyspacePlacement.CompanionOf(new KeyspaceId(keyspace), new BucketCount(own), bucket, new BucketCount(companions)));

    [Fact, Trait("Category", "Unit")]
    public void Map_PlacesKeysInTheBucketsOfTheirKeyspace()
    {
        var map = PlacementMap.Create(Topologies.Create(8, 3, 1, 1, 1, 1, 1).Add("orders", Sixteen).Add("one", One));
        var orders = map.In(new KeyspaceId(1))!;

        Assert.Equal(8 + 16 + 1, map.AllBuckets.Length);
        Assert.Equal(map.AllBuckets, map.AllBuckets.Order());
        Assert.All(map.AllBuckets, bucket => Assert.Equal(3, map.DatacentersOf(bucket).ToArray().Distinct().Count()));
        Assert.Equal(map.BucketOf(default, "a"u8).Number, orders.BucketOf(default, "a"u8).Number / 2);
        Assert.Equal(new KeyspaceId(1), orders.BucketOf(default, "a"u8).Keyspace);
        Assert.Equal(new BucketId(0) { Keyspace = new KeyspaceId(2) }, map.In(new KeyspaceId(2))!.BucketOf(default, "anything"u8));
        Assert.Null(map.In(new KeyspaceId(3)));
        Assert.False(map.Contains(new BucketId(1) { Keyspace = new KeyspaceId(2) }));
    }

    [Fact, Trait("Category", "Unit")]
    public void Keyspaces_AreSpreadOverAllDatacenters()
    {
        var topology = Topologies.Create(64, 3, 1, 1, 1, 1);
        for (var i = 0; i < 64; i++)
        {
            topology = topology.Add($"k{i}", i % 2 == 0 ? One : Sixteen);
        }

        var map = PlacementMap.Create(topology);
        foreach (var (size, share) in (ReadOnlySpan<(int, double)>)[(1, 8), (16, 128)])
        {
            var buckets = map.AllBuckets.Where(bucket => bucket.Keyspace != KeyspaceId.Default && map.In(bucket.Keyspace)!.BucketCount.Value == size);
            Assert.All(buckets.GroupBy(bucket => map.PrimaryOf(bucket)), primary => Assert.InRange(primary.Count(), share / 2, share * 2));
        }
    }

    // Who wakes a bucket for the first time begins with these members: two answers for one bucket would found two groups.
    [Fact, Trait("Category", "Unit")]
    public void FoundersOf_AreTheHoldersAtCreation_WhateverHappensToDatacenters()
    {
        var before = Topologies.Create(64, 3, 1, 1, 1, 1, 1).WithAdded(2);
        var created = before.Add("orders", Sixteen, new DatacenterId(4));
        var first = PlacementMap.Create(created);
        var later = created.ChangeKeyspace("orders", new DatacenterId(5), null, null).Without(new DatacenterId(4)).WithAdded(1);

        foreach (var topology in (Topology[])[created, later, later.ForgetPastGoals(), Topology.Decode(later.Encode())])
        {
            var map = PlacementMap.Create(topology);
            foreach (var bucket in map.AllBuckets.Where(bucket => bucket.Keyspace != KeyspaceId.Default))
            {
                Assert.Equal(first.DatacentersOf(bucket).ToArray(), first.FoundersOf(bucket).ToArray());
                Assert.Equal(first.FoundersOf(bucket).ToArray(), map.FoundersOf(bucket).ToArray());
            }
        }
    }

    [Fact, Trait("Category", "Unit")]
    public void Primary_LeadsAllBuckets_AndTheRingDoesWhileItIsDrained()
    {
        var led = Topologies.Create(64, 3, 1, 1, 1, 1, 1).Add("orders", Sixteen, new DatacenterId(4));
        var moved = led.ChangeKeyspace("orders", new DatacenterId(5), null, null);
        var drained = moved.With(moved.Find(new DatacenterId(5))! with { IsDraining = true });

        Assert.Equal([new DatacenterId(4)], PrimariesOf(led));
        Assert.Equal([new DatacenterId(5)], PrimariesOf(moved));
        Assert.True(moved.HasChanged, "buckets may be elsewhere than the map says: some must move");
        Assert.Equal(4, PrimariesOf(drained).Length);
        Assert.Equal(DatacenterId.None, drained.Without(new DatacenterId(5)).Keyspaces[0].Primary);
        Assert.False(
            Topologies.Create(64, 3, 1, 1, 1).Add("a", One).ChangeKeyspace("a", new DatacenterId(2), null, null).HasChanged,
            "all hold everything: nothing moves");

        static DatacenterId[] PrimariesOf(Topology topology)
        {
            var map = PlacementMap.Create(topology);
            return [.. map.AllBuckets.Where(bucket => bucket.Keyspace != KeyspaceId.Default).Select(bucket => map.PrimaryOf(bucket)).Distinct()];
        }
    }

    [Fact, Trait("Category", "Unit")]
    public void Number_IsNeverUsedAgain()
    {
        var topology = Topologies.Create(8, 3, 1).Add("a", One);
        var gone = topology.CloseKeyspace("a").RemoveKeyspace("a");
        var again = Topology.Decode(gone.Encode()).Add("a", One);

        Assert.Empty(gone.Keyspaces);
        Assert.Equal((1U, 2U), (topology.Keyspaces[0].Id.Value, again.Keyspaces[0].Id.Value));
        Assert.Equal(8, PlacementMap.Create(topology.CloseKeyspace("a")).AllBuckets.Length);
        Assert.Throws<ArgumentException>(() => topology.RemoveKeyspace("a"));
    }

    [Fact, Trait("Category", "Unit")]
    public void AddKeyspace_RefusesWhatBreaksARule()
    {
        var topology = Topologies.Create(8, 3, 1).Add("a", One);
        foreach (var name in (string[])["", "a", "default", "ä", "-a", "a b", "a/b", new('x', 64)])
        {
            Assert.Throws<ArgumentException>(() => topology.Add(name, One));
        }

        Assert.Throws<ArgumentException>(() => topology.Add("b", One, new DatacenterId(7)));
        Assert.Contains("at most 16384", Assert.Throws<ArgumentException>(() => topology.Add("b", new BucketCount(Topology.MaxKeyspaceBuckets))).Message,
            StringComparison.Ordinal);
        for (var i = 1; i < Topology.MaxKeyspaces; i++)
        {
            topology = topology.Add($"k{i}", One);
        }

        Assert.Contains("at most 256", Assert.Throws<ArgumentException>(() => topology.Add("b", One)).Message, StringComparison.Ordinal);
    }
}
