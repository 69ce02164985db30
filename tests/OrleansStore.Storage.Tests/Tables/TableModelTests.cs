using OrleansStore.Storage.Tables;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Storage.Tests.Tables;

[Trait("Category", "Property")]
public sealed class TableModelTests
{
    [Theory]
    [InlineData(1, 1, 0, false)]
    [InlineData(2, 256, 8 << 10, false)]
    [InlineData(3, 256, 8 << 10, true)]
    [InlineData(4, 4096, 1 << 20, true)]
    [InlineData(5, 1, 0, false, true)]
    [InlineData(6, 256, 64 << 10, false, true)]
    [InlineData(7, 4096, 1 << 20, true, true)]
    public void Sets_AgreeWithASortedDictionary_ThroughMergesBranchesAndCrashes(
        ulong seed, int blockBytes, long cacheBytes, bool isEncrypted, bool separates = false)
    {
        var tables = new TableOptions(blockBytes, MaxOpenFiles: 2, MinSeparatedBytes: 8, MinSourceBytes: 256);
        var rig = new TableRig(isEncrypted, seed, new StorageOptions { ZeroAheadBytes = 0, Tables = tables }, separates: separates);
        var (bucket, random) = (rig.Bucket, new Prng(seed));
        rig.Save(1500);
        for (var round = 0; round < 4; round++)
        {
            bucket.Store.CacheBytes = cacheBytes;
            var (old, oldContent) = (bucket.Set, bucket.Content);
            var pin = old.TryPin()!;
            for (var step = 0; step < 8; step++)
            {
                rig.Run(() => bucket.FlushAsync(bucket.RandomChanges(random.Next(60))));
                if (random.Chance(70))
                {
                    rig.Run(bucket.CommitAsync);
                }
                else if (random.Chance(50))
                {
                    // The flush is abandoned, so the next one starts a branch.
                    bucket.MoveTo(null);
                    rig.Load();
                }

                rig.Maintain();
                bucket.Verify();
            }

            bucket.Verify(old, oldContent);
            pin.Dispose();
            Assert.InRange(bucket.Store.Statistics.CachedBytes, 0, cacheBytes);
            if (random.Chance(50))
            {
                rig.Restart();
                rig.Load();
            }
        }

        rig.Maintain();
        Assert.InRange(bucket.ChainLength, 1, 10);
        Assert.InRange(rig.Files.Count, 1, separates ? 40 : 10);
        Assert.Empty(bucket.Damage);
    }
}
