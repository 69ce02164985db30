using System.Buffers;
using System.Buffers.Binary;
using OrleansStore.Placement;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Wire;
using OrleansStore.Storage.Checksums;

namespace OrleansStore.Embedded.Tests.Growth;

public sealed class SiloPlannerTests
{
    private const long Gibibyte = 1L << 30;
    private static readonly DatacenterId Home = new(1);

    private readonly long[] _capacities = [1, 1, 1];
    private readonly float[] _rates = new float[64];
    private readonly long[] _bytes = [.. Enumerable.Repeat(Gibibyte, 64)];
    private Func<StoreSilo, SiloLoad, SiloLoad> _adjust = static (_, load) => load;
    private Topology _topology = Topology.Create(new TopologyDraft { Datacenters = [new(Home, "a")] })
        .PutSilos(new StoreSilo(new(2), Home, "b") { Address = "b:1" }, new StoreSilo(new(3), Home, "c"));

    [Theory]
    [InlineData(1UL, 1)]
    [InlineData(2UL, 1)]
    [InlineData(3UL, 2)]
    [InlineData(4UL, 6)]
    public void Sizes_FollowTheCapacities_WithFewMoves(ulong seed, long lastCapacity)
    {
        var random = new SplitMix64(seed);
        _capacities[2] = lastCapacity;
        Array.ConvertAll(_bytes, _ => Gibibyte * (5 + random.Next(10))).CopyTo(_bytes, 0);

        var moved = Balance();

        Assert.All(CreatePlanner().Shares, static share => Assert.InRange(share.Ratio.X, 0.85, 1.15));
        Assert.InRange(moved, 1, 1.2 * _bytes.Sum() * (1 - (1.0 / _capacities.Sum())));
    }

    [Fact]
    public void JoiningSilos_GetTheBucketsOfALostOne_IfNoOtherCan()
    {
        _topology = _topology.PutSilos(_topology.Silos[0] with { State = SiloState.Lost });
        _adjust = static (_, load) => load with { IsJoining = true };

        Assert.Equal(_bytes.Sum(), Balance());
    }

    [Fact]
    public void LightLoad_MovesNothing_HoweverUneven()
    {
        Balance();
        CreatePlanner().Shares[0].Replicas[..6].ForEach(replica => _rates[replica.Bucket.Number] = 4);

        Assert.Equal(0, Balance());
    }

    [Fact]
    public void HotBuckets_AreSpread_WhileSizesStayEven()
    {
        Balance();
        CreatePlanner().Shares[0].Replicas[..6].ForEach(replica => _rates[replica.Bucket.Number] = 10_000);
        Balance();

        Assert.All(CreatePlanner().Shares, share => Assert.Equal(2, share.Replicas.Count(replica => _rates[replica.Bucket.Number] > 0)));
        Assert.All(CreatePlanner().Shares, static share => Assert.InRange(share.Ratio.X, 0.85, 1.15));
    }

    [Fact]
    public void ShortMeans_NeitherStartNorUndoMovesForLoad()
    {
        Balance();
        Array.Fill(_rates, 1_000);
        _rates[0] = 40_000;
        var hasShortMeans = true;
        _adjust = (_, load) => load with { HasShortMeans = hasShortMeans };
        Assert.Equal(0, Balance());

        hasShortMeans = false;
        Assert.NotEqual(0, Balance());
        hasShortMeans = true;
        Assert.Equal(0, Balance());
    }

    [Fact]
    public void FullSilo_GetsNothing_AndTheOtherFourCopiesAtATime()
    {
        _adjust = static (silo, load) => silo.Name == "b" ? load with { FilledShare = 0.9 } : load;
        var planner = CreatePlanner();

        Assert.Equal([3, 3, 3, 3], planner.Plan().Select(static move => (int)move.Silo.Value));
        Assert.Contains("too full", planner.Shares[1].WaitsFor, StringComparison.Ordinal);
    }

    [Fact]
    public void Drain_SaysWhyItWaits_WithoutFreeSpace()
    {
        _topology = _topology.PutSilos(_topology.Silos[0] with { State = SiloState.Draining });
        _adjust = static (_, load) => load with { FreeBytes = Gibibyte };
        var planner = CreatePlanner();

        Assert.Empty(planner.Plan());
        Assert.Contains("free space", planner.Shares[0].WaitsFor, StringComparison.Ordinal);
    }

    [Fact]
    public void AlteredTopology_IsRefusedOrUsable()
    {
        Balance();
        var (random, encoded) = (new SplitMix64(1), _topology.AddKeyspace("k", new BucketCount(2), _ => ReplicaId.Create(3, 1)).Encode());
        Assert.Equal([new DatacenterId(3)], PlacementMap.Create(Topology.Decode(encoded)).FoundersOf(new BucketId(1) { Keyspace = new(1) }).ToArray());
        for (var i = 0; i < 1_000; i++)
        {
            var bytes = encoded.ToArray();
            bytes[^(5 + random.Next(120))] = (byte)random.Next(i % 2 == 0 ? 4 : 256);
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(^4), Crc32C.Compute(bytes.AsSpan(..^4)));
            Assert.True(Record.Exception(() => PlacementMap.Create(Topology.Decode(bytes))) is null or CorruptionException);
        }
    }

    [Fact]
    public void SiloMessage_IsDecodedOnlyWhenComplete()
    {
        var buffer = new ArrayBufferWriter<byte>();
        Assert.True(new SiloMessage(300, SiloTopic.Load, "body"u8.ToArray()).TryEncode(new Epoch(1), buffer));

        Assert.True(SiloMessage.Decode(buffer.WrittenSpan) is (300, SiloTopic.Load, var body) && body.Span.SequenceEqual("body"u8));
        Assert.All(Enumerable.Range(0, buffer.WrittenCount), end => Assert.Throws<CorruptionException>(() => SiloMessage.Decode(buffer.WrittenSpan[..end])));
    }

    [Fact]
    public void ReportsOfOtherDatacenters_CauseNoMove_WhileAllSiblingsServe()
    {
        Balance();
        var map = PlacementMap.Create(_topology);
        var loads = CreatePlanner().Shares.ToDictionary(static share => share.Silo.Id, static share => share.Load!);
        loads[new(9)] = loads[Home] with { Replicas = [.. loads[Home].Replicas.Select(static each => each with { Bytes = 10 * Gibibyte })] };

        Assert.Empty(new SiloPlanner(map, Home, loads, static _ => true).Plan());
    }

    /// <summary>Carries out plans until there is none, and returns the bytes that have moved.</summary>
    private long Balance()
    {
        var moved = 0L;
        for (var round = 0; CreatePlanner().Plan() is [_, ..] moves; round++)
        {
            Assert.InRange(round, 0, 30);
            moved += moves.Sum(move => _bytes[move.Bucket.Number]);
            _topology = Topology.Decode(_topology.Assign(moves).Encode());
        }

        return moved;
    }

    private SiloPlanner CreatePlanner()
    {
        var map = PlacementMap.Create(_topology);
        return new SiloPlanner(map, Home, _topology.Silos.ToDictionary(static silo => silo.Id, silo => _adjust(silo, Report(silo.Id))), static _ => true);

        SiloLoad Report(DatacenterId silo) => new(_topology.Epoch, _capacities[silo.Value - 1], 1_000 * Gibibyte, FilledShare: 0.5,
            [.. map.AllBuckets.Where(each => map.IsHeldBy(each, silo)).Select(each => new ReplicaLoad(each.Packed, _bytes[each.Number], _rates[each.Number]))]);
    }
}
