using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service.Silos;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>The balancers of three datacenters give their silos the same sets of buckets.</summary>
[Trait("Category", "Property")]
public sealed class SiloAlignmentTests
{
    private const long Gibibyte = 1L << 30;

    private readonly Dictionary<DatacenterId, long> _capacities = [];
    private Topology _topology = Topology.Create(new TopologyDraft { Datacenters = [new(new(1), "a"), new(new(2), "b"), new(new(3), "c")] });
    private SplitMix64 _random = new(1);
    private int _moves;
    private (long FreeBytes, double Filled) _space = (1_000 * Gibibyte, 0.5);

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 12)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void SilosThatJoinInAnyOrder_FormThreeGroups_WithEvenLeaders(int seed)
    {
        _random = new SplitMix64((ulong)seed);
        Grow();

        var map = PlacementMap.Create(_topology);
        Assert.Equal(3, CountGroups());
        Assert.All(map.AllBuckets.CountBy(map.PrimaryOf), static leader => Assert.InRange(leader.Value, 5, 9));

        // Silos that join one after the other need 160 moves even without alignment.
        Assert.InRange(_moves, 1, 175);
    }

    [Fact]
    public void SuccessorOfALostSilo_GetsAboutTheSameBuckets()
    {
        Grow();
        _moves = 0;
        _topology = _topology.PutSilos(_topology.Silos[0] with { State = SiloState.Lost });
        Settle();
        var rebuilt = _moves;
        Add(home: 1);
        Settle();

        Assert.Equal(3, CountGroups());
        Assert.InRange(_moves, rebuilt, (2 * rebuilt) + 6);
    }

    [Fact]
    public void UnequalCapacities_TakePrecedence()
    {
        _capacities[new DatacenterId(3)] = 4;
        Grow();
        Assert.All(CreatePlanner(home: 3).Shares, static share => Assert.InRange(share.Ratio.X, 0.85, 1.15));
    }

    [Fact]
    public void EvenStoreOfAnEarlierRelease_IsNotCopiedAgain()
    {
        Grow();
        var buckets = PlacementMap.Create(_topology).AllBuckets;
        _topology = _topology.Assign([.. Enumerable.Range(1, 3).SelectMany(home => buckets.OrderBy(_ => _random.NextUInt64())
            .Select((bucket, i) => (bucket, _topology.SilosIn(VirtualCluster.IdOf(home))[i % 3].Id)))]);
        _moves = 0;
        Settle();
        Assert.InRange(_moves, 0, 10);
    }

    [Theory]
    [InlineData(20, 0.5, 8)]
    [InlineData(20, 0.83, 0)]
    [InlineData(5, 0.1, 0)]
    public void Alignment_BeginsOnlyWithRoomForAllItsMoves(long freeGibibytes, double filled, int expectedMoves)
    {
        Grow();
        var shares = CreatePlanner(home: 3).Shares;
        _topology = _topology.Assign([.. Enumerable.Range(0, 8).Select(i => (shares[i % 2].Replicas[i].Bucket, shares[1 - (i % 2)].Silo.Id))]);
        _space = (freeGibibytes * Gibibyte, filled);
        Assert.Equal(expectedMoves, RunRound(home: 3));
    }

    [Fact]
    public void LargerDatacenters_ScatterTheirBuckets_SoThatRebuildsStayFast()
    {
        Grow();
        Grow();
        Assert.InRange(CountGroups(), 15, 64);
    }

    private int CountGroups()
    {
        var map = PlacementMap.Create(_topology);
        return map.AllBuckets.DistinctBy(bucket => string.Join(' ', map.SilosOf(bucket).ToArray().Order())).Count();
    }

    private void Grow()
    {
        foreach (var number in Enumerable.Range(0, 6).OrderBy(_ => _random.NextUInt64()))
        {
            Add(home: 1 + (number % 3));
            for (var rounds = _random.Next(8); rounds > 0; rounds--)
            {
                RunRound(home: 1 + _random.Next(3));
            }
        }

        Settle();
    }

    private void Add(int home)
    {
        var id = VirtualCluster.IdOf(_topology.Silos.Length + 1);
        _topology = _topology.PutSilos(new StoreSilo(id, VirtualCluster.IdOf(home), $"silo-{id.Value}"));
    }

    private void Settle()
    {
        for (var round = 0; Enumerable.Range(1, 3).OrderBy(_ => _random.NextUInt64()).Sum(RunRound) > 0; round++)
        {
            Assert.InRange(round, 0, 30);
        }
    }

    private int RunRound(int home)
    {
        var moves = CreatePlanner(home).Plan();
        (_topology, _moves) = (moves.Count > 0 ? _topology.Assign(moves) : _topology, _moves + moves.Count);
        return moves.Count;
    }

    private SiloPlanner CreatePlanner(int home)
    {
        var map = PlacementMap.Create(_topology);
        return new SiloPlanner(map, VirtualCluster.IdOf(home), _topology.Silos.ToDictionary(static silo => silo.Id, Report), static _ => true);

        SiloLoad Report(StoreSilo silo) => new(_topology.Epoch, _capacities.GetValueOrDefault(silo.Id, 1), _space.FreeBytes, _space.Filled,
            [.. map.AllBuckets.Where(each => map.IsHeldBy(each, silo.Id)).Select(each => new ReplicaLoad(each.Packed, Gibibyte + (each.Number << 20), 0))]);
    }
}
