namespace OrleansStore.Placement.Tests;

[Trait("Category", "Property")]
public sealed class GoalHistoryTests
{
    [Theory, InlineData(1UL), InlineData(2UL), InlineData(3UL), InlineData(4UL), InlineData(5UL)]
    public void Shorten_KeepsTheFoundersOfEveryBucket(ulong seed)
    {
        var random = new SplitMix64(seed);
        var topology = Topologies.Create(16, 3, 1, 1, 1);
        var founders = new Dictionary<BucketId, DatacenterId[]>();
        for (var step = 0; step < 80; step++)
        {
            topology = Topologies.RandomChange(topology, random, maxWeight: 4);
            if (step % 4 == 0)
            {
                var primary = random.NextBool() ? topology.Datacenters[^1].Id : DatacenterId.None;
                topology = topology.Add($"k{step}", new BucketCount(1 << random.Next(0, 6)), primary);
            }

            var map = PlacementMap.Create(topology);
            foreach (var bucket in map.AllBuckets)
            {
                var present = map.FoundersOf(bucket).ToArray().Order().ToArray();
                Assert.Equal(founders.TryAdd(bucket, present) ? present : founders[bucket], present);
            }

            if (step % 10 == 8)
            {
                topology = Topology.Decode(GoalHistory.Shorten(topology, map).Encode());
                Assert.True(topology.HasChanged);
                Assert.Single(topology.PastGoals);
            }
        }
    }

    [Fact]
    public void Shorten_NeedsNoTable_WhenEveryDatacenterFoundedEveryBucket()
    {
        var topology = Topologies.Create(16, 3, 1, 1, 1).With(Topologies.Datacenter(1, 2)).With(Topologies.Datacenter(1, 3)).Add("orders", new BucketCount(4));

        var shortened = Topology.Decode(GoalHistory.Shorten(topology, PlacementMap.Create(topology)).Encode());

        Assert.Single(shortened.PastGoals);
        Assert.True(Assert.Single(shortened.Keyspaces) is { Layout.IsRing: true, FounderTable.IsEmpty: true });
    }

    [Theory, InlineData(0, 1, 9), InlineData(0, 1, 1)]
    public void Decode_RefusesAFounderTable_ThatNamesNoDistinctFounders(byte first, byte second, byte third)
    {
        var valid = Topologies.Create(16, 3, 1, 1, 1, 1).Add("orders", new BucketCount(1));
        var keyspaces = valid.KeyspaceSet with { All = [valid.Keyspaces[0] with { FounderTable = [first, second, third] }] };
        var bytes = new Topology(
            valid.Epoch, valid.BucketCount, valid.LastDatacenter, valid.Datacenters, valid.Goal, [], keyspaces, AccessMode.Off, SiloTable.Empty).Encode();

        Assert.Contains("founder table", Assert.Throws<CorruptionException>(() => Topology.Decode(bytes)).Message, StringComparison.Ordinal);
    }
}
