using OrleansStore.Storage.Tables.Reading;
using OrleansStore.Storage.Testing;
using static OrleansStore.Storage.Tests.Tables.ModelBucket;

namespace OrleansStore.Storage.Tests.Tables;

[Trait("Category", "Property")]
public sealed class EntryCacheTests
{
    private const int CacheBytes = 256 << 10;

    private readonly TableRig _rig = new(options: new StorageOptions { ZeroAheadBytes = 0 });

    [Fact]
    public void HotRecords_NeedNoDataBlocks_AlsoAfterAFlushAndAMerge()
    {
        _rig.Save(Numbered(0, 6000, new byte[200]));
        _rig.Bucket.Store.CacheBytes = CacheBytes;
        Assert.InRange(ReadHot(length: 200), 300, 310);
        ReadHot(length: 200);
        Assert.Equal(0, ReadHot(length: 200));

        // Only the index blocks of each new table are read.
        _rig.Save(Numbered(0, 6000, new byte[190]));
        Assert.InRange(ReadHot(length: 190), 1, 10);
        _rig.Maintain();
        Assert.Single(_rig.Files);
        Assert.InRange(ReadHot(length: 190), 1, 10);

        long ReadHot(int length)
        {
            var before = _rig.Bucket.Store.Statistics.BlockReads;
            Assert.All(Enumerable.Range(0, 300), i => Assert.Equal(length, Find(_rig.Bucket.Set, KeyOf(20 * i))!.Length));
            return _rig.Bucket.Store.Statistics.BlockReads - before;
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void OldAndNewSets_KeepTheirValues_ThroughRemovalsAndAbandonedFlushes(ulong seed)
    {
        var (bucket, random) = (_rig.Bucket, new Prng(seed));
        _rig.Save(Numbered(0, 500, new byte[600]));
        for (var round = 0; round < 20; round++)
        {
            bucket.Store.CacheBytes = CacheBytes >> random.Next(3);
            var (old, oldContent) = (bucket.Set, bucket.Content);
            using var pin = old.TryPin();
            var changes = Enumerable.Range(0, 100).Select(_ => (KeyOf(random.Next(500)), random.Chance(20) ? null : random.NextBytes(random.Next(1100))));
            _rig.Run(() => random.Chance(75) ? bucket.SaveAsync(changes) : bucket.FlushAsync(changes));
            bucket.MoveTo(null);
            _rig.Load();
            _rig.Maintain();
            foreach (var key in Enumerable.Range(0, 500).Select(_ => KeyOf(random.Next(500))))
            {
                Assert.Equal(bucket.Content.GetValueOrDefault(key), Find(bucket.Set, key));
                Assert.Equal(oldContent.GetValueOrDefault(key), Find(old, key));
            }

            Assert.InRange(bucket.Store.Statistics.CachedBytes, 1, bucket.Store.CacheBytes);
        }
    }

    [Fact]
    public void KeyWithTheSameHash_IsAMiss()
    {
        var cache = new EntryCache();
        cache.Put(table: 1, hash: 7, "a"u8, "1"u8);
        Assert.True(cache.TryFind(table: 1, hash: 7, "a"u8, out _));
        Assert.False(cache.TryFind(table: 1, hash: 7, "b"u8, out _));
    }
}
