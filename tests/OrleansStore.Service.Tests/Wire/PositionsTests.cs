using OrleansStore.Service.Availability;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Tests.Wire;

/// <summary>What datacenters tell each other of their replicas.</summary>
[Trait("Category", "Unit")]
public sealed class PositionsTests
{
    private const string Header = " 01 0000000000000000 0700000000000000 ";

    [Fact]
    public void QuestionAndAnswer_HaveGoldenBytes()
    {
        Assert.Equal(Bytes("08" + Header + "8202"), Payloads.EncodeQuestion(GoldenPayloads.Epoch, 0x0102));
        ReplicaPosition[] positions = [new(new BucketId(3), true, new LogIndex(300), new LogIndex(299)),
            new(new BucketId(300), false, new LogIndex(1), new LogIndex(1))];
        Assert.Equal(
            Bytes("09" + Header + "8202 02 01 01 02  03 01 AC02 01  AC02 00 01 00"),
                Payloads.Encode(GoldenPayloads.Epoch, new PositionsPart(0x0102, 2, 1, true, [.. positions])));
        positions = [positions[0] with { Voters = 0x102, IsSettled = true }];
        Assert.Equal(Bytes("09" + Header + "8202 01 00 00 01  03 07 8202 AC02 01"),
            Payloads.Encode(GoldenPayloads.Epoch, new PositionsPart(0x0102, 1, 0, false, [.. positions])));
        Assert.Equal(Bytes("09" + Header + "8202 00"), Payloads.Encode(GoldenPayloads.Epoch, PositionsPart.Unknown(0x0102)));
    }

    [Fact]
    public void Positions_AreUnchanged_WhenSent() => WireRandom.ForEachSeed(2000, random =>
    {
        var part = Payloads.RandomPositions(random);
        var payload = Payloads.Encode(GoldenPayloads.Epoch, part);
        var decoded = PositionsCodec.Decode(payload);
        Assert.Equal(part with { Positions = [] }, decoded with { Positions = [], Epoch = Epoch.None });
        Assert.Equal(part.Positions.AsEnumerable(), decoded.Positions);
        Assert.Equal(part.CorrelationId, PositionsCodec.ReadCorrelationId(payload));
    });

    [Fact]
    public void LongestPart_FitsBesideHeartbeats()
    {
        var positions = Enumerable.Range(0, PositionsCodec.MaxPositions).Select(number =>
            new ReplicaPosition(new BucketId(uint.MaxValue - (uint)(PositionsCodec.MaxPositions - number), 255), true, new LogIndex(ulong.MaxValue),
            LogIndex.None) { Voters = ulong.MaxValue });
        Assert.InRange(Payloads.Encode(GoldenPayloads.Epoch, new PositionsPart(ulong.MaxValue, PositionsCodec.MaxParts, 0, true, [.. positions])).Length, 1,
            WireLimits.MaxControlForwardBytes);
    }

    private static byte[] Bytes(string hex) => Convert.FromHexString(hex.Replace(" ", string.Empty, StringComparison.Ordinal));
}
