using System.Text;
using OrleansStore.Storage.Tables.Format;
using OrleansStore.Storage.Testing;
using static OrleansStore.Storage.Tests.Tables.ModelBucket;

namespace OrleansStore.Storage.Tests.Tables;

[Trait("Category", "Property")]
public sealed class TableCompressionTests
{
    // 22 bytes: the literals "ab", a match of 15 bytes at distance 2, and the literals "12345".
    private static readonly byte[] Stored = Convert.FromHexString("16002B61620200503132333435");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Text_TakesLessThanHalfTheSpace_ButIsPlannedAtItsFullSize(bool isEncrypted)
    {
        var rig = CreateRig(isEncrypted, seed: 1);
        rig.Save(Enumerable.Range(0, 2000).Select(static i => (KeyOf(i), (byte[]?)Encoding.UTF8.GetBytes(
            $$"""{"order":{{i * 7919}},"state":"shipped","currency":"EUR","lines":[{"article":{{i % 97}},"quantity":{{i % 5}}}]}"""))));
        rig.Restart();
        rig.Load();

        rig.Bucket.Verify();
        var values = rig.Bucket.Content.Sum(static pair => pair.Value.Length);
        Assert.InRange(rig.Bucket.Store.Statistics.DiskBytes, 1, values / 2);
        Assert.InRange(rig.Bucket.Store.BytesOf(Id), values, values * 1.25);
    }

    [Fact]
    public void Removals_AreMergedAway_AlthoughTheTablesAreSmallerThanTheirRecords()
    {
        var rig = CreateRig(isEncrypted: false, seed: 1);
        rig.Save(Numbered(0, 200, new byte[20_000]));
        rig.Save(Numbered(0, 120, value: null));
        rig.Maintain();
        Assert.Single(rig.Files);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void BlocksOfAnySizeAndForm_SurviveMerges(ulong seed, bool isEncrypted)
    {
        var (rig, random) = (CreateRig(isEncrypted, seed), new Prng(seed));
        int[] sizes = [0, 0, 500, 4000, BlockCompression.MaxBytes - 60];
        rig.Bucket.Store.Compresses = _ => random.Chance(70);
        for (var round = 0; round < 10; round++)
        {
            rig.Save([.. Enumerable.Range(0, 40).Select(_ => (KeyOf(random.Next(200)), random.Chance(20) ? null : NextValue()))]);
            rig.Maintain();
            rig.Bucket.Verify();
        }

        Assert.Empty(rig.Scrub());

        byte[] NextValue()
        {
            var value = random.NextBytes(sizes[random.Next(sizes.Length)] + random.Next(100));
            value.AsSpan(random.Next(value.Length + 1)).Clear();
            return value;
        }
    }

    [Fact]
    public void StoredBlock_IsExpandedOnlyWhenComplete()
    {
        using var buffer = new PooledBuffer();
        Assert.True(BlockCompression.TryExpand(Stored, buffer));
        Assert.Equal("ababababababababa12345", Encoding.ASCII.GetString(buffer.Bytes));
        Assert.All(Enumerable.Range(0, Stored.Length), end => Assert.False(BlockCompression.TryExpand(Stored.AsSpan(0, end), buffer)));
    }

    [Fact]
    public void AlteredBlock_IsRefused_OrHasItsStatedLength()
    {
        using var buffer = new PooledBuffer();
        var random = new Prng(1);
        for (var i = 0; i < 5000; i++)
        {
            byte[] block = [.. Stored, .. random.NextBytes(random.Next(2) * random.Next(30))];
            block[random.Next(block.Length)] = (byte)random.Next(256);
            Assert.True(!BlockCompression.TryExpand(block, buffer) || buffer.Length == block[0] + (block[1] << 8));
        }
    }

    private static TableRig CreateRig(bool isEncrypted, ulong seed)
    {
        var rig = new TableRig(isEncrypted, seed, new StorageOptions { ZeroAheadBytes = 0 });
        rig.Bucket.Store.Compresses = static _ => true;
        return rig;
    }
}
