using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping;
using OrleansStore.Files.Keeping.Health;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Files.Keeping.Registry;
using OrleansStore.Placement;
using static OrleansStore.Files.Tests.Keeping.PlannerScene;

namespace OrleansStore.Files.Tests.Keeping;

[Trait("Category", "Unit"), Trait("Category", "Virtual")]
public sealed class BlockHealthTests
{
    // Each case has ten blocks, of which four are young.
    [Theory]
    [InlineData("11 21 31", "11 21 31", 0, 0, 0, 0)]
    [InlineData("11 21 31u", "11 21 31", 6, 0, 0, 0)]
    [InlineData("11 21 31", "11 21", 6, 6, 0, 0)]
    [InlineData("11 21 31", "21 31", 0, 6, 0, 0)]
    [InlineData("11 21a 31a", "11 21 31", 10, 6, 0, 0)]
    [InlineData("11al 12 21 31", "11 21 31", 0, 6, 0, 10)]
    [InlineData("11al 12f 21 31", "11 21 31", 0, 6, 0, 0)]
    [InlineData("11al 12 21a 31a", "11 21 31", 0, 6, 0, 10)]
    [InlineData("11al 12 21 31", "11 21! 31!", 0, 0, 10, 0)]
    public void Counts_ForTheFirstDatacenter(string disks, string copies, long atRisk, long degraded, long damaged, long restorable)
    {
        var health = new BlockHealth([new BlockGroup(KeyspaceId.Default, CopiesOf(copies), 10, 4, 1000)], ViewOf(disks));
        Assert.Equal((atRisk, degraded, damaged, restorable),
            (health.CountAtRiskWithout(Dc(1)), health.Degraded, health.Damaged, health.CountRestorableIn(Dc(1))));
    }

    [Theory]
    [InlineData("11 21", 0)]
    [InlineData("11a 21", 10)]
    public void LastCopyOnAnUnknownDisk_CountsForEachSiloThatMayHaveIt(string disks, long inFounder)
    {
        var view = ViewOf(disks, TopologyOf(2).PutSilos(new StoreSilo(Dc(3), Dc(1), "added")));
        var health = new BlockHealth([new BlockGroup(KeyspaceId.Default, CopiesOf("12"), 10, 0, 1000)], view);
        Assert.Equal((inFounder, 0, 10), (health.CountOnlyIn(Dc(1)), health.CountOnlyIn(Dc(2)), health.CountOnlyIn(Dc(3))));
    }

    [Fact]
    public void DiskRecord_HasItsGoldenBytes()
    {
        var record = new DiskRecord(new DiskId(0x0102030405060708), Dc(2), "s1", 256, DiskStatus.Draining);
        Assert.Equal("6400000102030405060708", Convert.ToHexString(DiskRecord.KeyOf(record.Id).Bytes.Span));
        Assert.Equal("0102020000010000000000007331", Convert.ToHexString(record.Encode()));
        Assert.Equal(record, DiskRecord.Decode(DiskRecord.KeyOf(record.Id).Bytes.Span, record.Encode()));
        var ofAddedSilo = record with { Owner = Dc(7) };
        Assert.Equal("02020200000100000000000007007331", Convert.ToHexString(ofAddedSilo.Encode()));
        Assert.Equal(ofAddedSilo, DiskRecord.Decode(DiskRecord.KeyOf(record.Id).Bytes.Span, ofAddedSilo.Encode()));
        Assert.All(["", "01020200", "020202000001000000000000", "010402000001000000000000"], value =>
            Assert.Throws<InvalidDataException>(() => DiskRecord.Decode(DiskRecord.KeyOf(record.Id).Bytes.Span, Convert.FromHexString(value))));
    }

    [Fact, Trait("Category", "Property")]
    public void Census_IsReadBack_AndDamagedBytesNeverThrow()
    {
        var census = new SiloCensus(
            [new BucketId(3), new BucketId(0) { Keyspace = new KeyspaceId(7) }],
            [new BlockGroup(KeyspaceId.Default, CopiesOf("11 21! 31"), 5, 2, 1L << 40), new BlockGroup(new KeyspaceId(7), CopiesOf("12"), 1, 0, 9)]);
        var (bytes, random) = (census.Encode(), new SplitMix64(1));

        Assert.Equal(census.Buckets.ToArray(), SiloCensus.TryDecode(bytes)!.Buckets.ToArray());
        Assert.Equal(census.Groups.ToArray(), SiloCensus.TryDecode(bytes)!.Groups.ToArray());
        Assert.Null(SiloCensus.TryDecode(bytes.AsMemory(..^1)));
        for (var run = 0; run < 200; run++)
        {
            var changed = bytes[..(1 + random.Next(bytes.Length))];
            changed[random.Next(changed.Length)] ^= (byte)(1 + random.Next(255));
            Assert.True(SiloCensus.TryDecode(changed) is not { } read || read.Encode().Length == changed.Length);
        }
    }
}
