using OrleansStore.Datacenters.Identity;
using static OrleansStore.Embedded.Tests.Harness.Identities;

namespace OrleansStore.Embedded.Tests.Identity;

[Trait("Category", "Unit")]
public sealed class RestoreHistoryTests
{
    // Worked out apart from the code, from its drawing: incarnation 0x65; starts 1 (id 0xA1, mark 1) and 2 (id 0xB2, mark 0); dc2, incarnation 0x66, start 7
    // (id 0xC3, mark 4). It does not change.
    private const string Golden =
        "4F53485301000000660000006500000000000000010000000000000002000100" +
        "A1000000000000000100000000000000" + "B2000000000000000000000000000000" +
        "0200660000000000000007000000000000" + "00C3000000000000000400000000000000";

    private static readonly RestoreHistory Sample = RestoreHistory.Create(0x65, 0xA1).Advance().Begin(0xB2).Remember(
        new RememberedMarker(Dc(2), 0x66, new HistoryMark(7, 0xC3, 4)));

    [Fact]
    public void History_HasItsGoldenBytes_AndIsReadFromThem()
    {
        var bytes = Sample.Encode();
        Assert.Equal(Golden, Convert.ToHexString(bytes.AsSpan(0, bytes.Length - 4)));
        Assert.Equal(bytes, RestoreHistory.Decode("x", bytes).Encode());
        Assert.True(RestoreHistory.Decode("x", Sample.ToOutdated().Encode()).IsOutdated);
        Assert.True(RestoreHistory.Decode("x", Sample.ToClosed().Encode()).IsClosed);
        Assert.False(Sample.ToClosed().Begin(1).IsClosed);
    }

    [Fact]
    public void History_IsRefused_WhenAnyBitIsFlipped()
    {
        var bytes = Sample.Encode();
        for (var bit = 0; bit < bytes.Length * 8; bit++)
        {
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Throws<CorruptionException>(() => RestoreHistory.Decode("x", bytes));
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
        }
    }

    [Fact]
    public void History_HoldsItsOwnMarks_AndNoOthers()
    {
        var mark = Sample.Last;
        Assert.True(Sample.Holds(HistoryMark.None));
        Assert.True(Sample.Holds(mark));
        Assert.True(Sample.Holds(new HistoryMark(1, 0xA1, 0)));
        Assert.False(Sample.Holds(new HistoryMark(1, 0xA1, 2)));
        Assert.False(Sample.Holds(mark with { StartId = 0xB3 }));
        Assert.False(Sample.Holds(mark with { Start = 3 }));
        Assert.False(Sample.Holds(HistoryMark.Unreachable));
        Assert.True(Sample.Advance().Holds(mark));
    }

    [Fact]
    public void History_IsBounded_AndTrustsWhatIsOlderThanItself()
    {
        var history = Sample;
        for (var start = 0UL; start < 2 * RestoreHistory.MaxStarts; start++)
        {
            history = history.Begin(start);
        }

        Assert.InRange(history.Encode().Length, 1, RestoreHistory.MaxBytes);
        Assert.True(history.Holds(new HistoryMark(1, 0xDEAD, 9)));
        Assert.False(history.Holds(history.Last with { StartId = 0xDEAD }));
    }

    [Theory]
    [InlineData(3, 3, 2, true)]
    [InlineData(3, 3, 1, false)]
    [InlineData(5, 3, 4, true)]
    [InlineData(5, 3, 3, false)]
    [InlineData(5, 5, 3, true)]
    [InlineData(5, 5, 2, false)]
    public void Datacenter_JoinsAnew_OnlyWhereEveryBucketHasAMajorityOfOthers(int datacenters, int replicas, int intact, bool canJoin)
    {
        var topology = Placement.Topology.Create(new Placement.TopologyDraft
        {
            Datacenters = [.. Enumerable.Range(1, datacenters).Select(number => new Placement.Datacenter(Dc(number), $"dc{number}"))],
            ReplicationFactor = replicas,
        });
        var heard = Enumerable.Range(2, datacenters - 1).ToDictionary(Dc, number => Member(number, datacenters));
        var told = heard.Keys.Take(intact).ToDictionary(
            id => id, _ => new PeerHistory(new HistoryMark(1, 1, 0), default, default, ulong.MaxValue, IsSilent: false));
        Assert.Equal(canJoin, HistoryComparison.CanJoinAnew(Dc(1), topology, heard, told));

        // One that has not compared its history with the others' may yet turn out to be outdated, too.
        told[Dc(2)] = told[Dc(2)] with { Compared = 0 };
        Assert.False(HistoryComparison.CanJoinAnew(Dc(1), topology, heard, told));
    }
}
