using System.Text;
using OrleansStore.Storage.Tables;
using OrleansStore.Storage.Testing;
using OrleansStore.Storage.Tests.Encryption;

namespace OrleansStore.Storage.Tests.Tables;

public sealed class SeparatedValueTests
{
    private const int ValueBytes = 1000;

    private readonly Prng _random = new(1);
    private readonly TableRig _rig = new(
        options: new StorageOptions { ZeroAheadBytes = 0, MinReserveBytes = 0, Tables = new(MinSourceBytes: 20 * ValueBytes) }, separates: true);

    private TableStatistics Statistics => _rig.Bucket.Store.Statistics;

    [Fact]
    public void Merges_CopyNoValueThatIsInUse()
    {
        for (var first = 0; first < 1000; first += 50)
        {
            Put(Enumerable.Range(first, 50));
        }

        Assert.InRange(_rig.Bucket.ChainLength, 1, 4);
        Assert.InRange(Statistics.WrittenBytes, 1000 * ValueBytes, 1200 * ValueBytes);
        RestartAndVerify();
    }

    [Fact]
    public void Flush_SharesAValue_WithItsOwnEntriesAndWithItsBasis()
    {
        var (stored, flushed) = (_random.NextBytes(100 * ValueBytes), _random.NextBytes(100 * ValueBytes));
        _rig.Save([("ra", stored)]);
        _rig.Save([("ra", flushed), ("rb", _rig.Bucket.EndWith([1], "ra", stored)), ("rc", _rig.Bucket.EndWith([2], "ra", flushed))]);
        _rig.Maintain();

        Assert.InRange(Statistics.WrittenBytes, 200 * ValueBytes, 202 * ValueBytes);
        RestartAndVerify();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(500)]
    public void Flush_WritesAValue_ThatDiffersFromItsOriginInOneByte(int position)
    {
        var stored = _random.NextBytes(ValueBytes);
        byte[] other = [.. stored];
        other[position]++;
        _rig.Save([("ra", stored)]);
        _rig.Save([("rb", _rig.Bucket.EndWith([1], "ra", other))]);

        Assert.InRange(Statistics.WrittenBytes, 2 * ValueBytes, 3 * ValueBytes);
        RestartAndVerify();
    }

    [Fact]
    public void RandomOverwrites_KeepTheDiskBounded_AndRewriteLittle()
    {
        Put(Enumerable.Range(0, 1000));
        var before = Statistics.WrittenBytes;
        for (var flush = 0; flush < 80; flush++)
        {
            Put(Enumerable.Range(0, 50).Select(_ => _random.Next(1000)));
            Assert.InRange(Statistics.DiskBytes, 1000 * ValueBytes, 2000 * ValueBytes);
        }

        Assert.InRange(Statistics.WrittenBytes - before, 3800 * ValueBytes, 2.3 * 4000 * ValueBytes);
        RestartAndVerify();
    }

    [Fact]
    public void SparseSources_AreEmptiedInSteps()
    {
        for (var first = 0; first < 1000; first += 50)
        {
            Put(Enumerable.Range(first, 50));
        }

        _rig.Save(Enumerable.Range(0, 500).Select(static number => (ModelBucket.KeyOf(2 * number), (byte[]?)null)));
        _rig.Maintain();

        Assert.InRange(Statistics.DiskBytes, 500 * ValueBytes, 700 * ValueBytes);
        Assert.All(_rig.Files, file => Assert.InRange(_rig.Disk.Content(file).Length, 1, 250 * ValueBytes));
        RestartAndVerify();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    public void Removals_FreeTheirValues_WithoutFurtherWrites(int keptOfHundred)
    {
        Put(Enumerable.Range(0, 500));
        Put(Enumerable.Range(500, 500));
        _rig.Save(Enumerable.Range(0, 1000).Where(number => number % 100 >= keptOfHundred).Select(number => (ModelBucket.KeyOf(number), (byte[]?)null)));
        _rig.Maintain();

        Assert.InRange(Statistics.DiskBytes, 10 * keptOfHundred * ValueBytes, 11 * keptOfHundred * ValueBytes);
        Assert.InRange(_rig.Files.Count, 1, 2);
        RestartAndVerify();
    }

    [Theory]
    [InlineData(10)]
    [InlineData(ValueBytes)]
    public void DeletedValue_LeavesTheDisk_AfterEnoughWritesToOtherKeys(int length)
    {
        byte[] secret = [.. "secret"u8, .. _random.NextBytes(length)];
        _rig.Save([("rsecret", secret), .. ModelBucket.Numbered(0, 100, _random.NextBytes(ValueBytes))]);
        _rig.Save([("rsecret", null)]);
        Assert.True(HasSecret());

        for (var flush = 0; flush < 100; flush++)
        {
            Put(Enumerable.Range(100, 30));
        }

        Assert.False(HasSecret());
        RestartAndVerify();
    }

    [Fact]
    public void SmallFlushes_DoNotLeaveAFileEach()
    {
        for (var number = 0; number < 200; number++)
        {
            Put([number]);
        }

        Assert.InRange(_rig.Files.Count, 1, 14);
        RestartAndVerify();
    }

    [Fact]
    public void FullDisk_EmptiesTheSparseSourcesOneByOne()
    {
        for (var first = 0; first < 1000; first += 100)
        {
            Put(Enumerable.Range(first, 100));
        }

        _rig.Save(Enumerable.Range(0, 1000).Where(static number => number % 3 == 0).Select(number => (ModelBucket.KeyOf(number), (byte[]?)null)));
        _rig.Disk.CapacityBytes = _rig.Disk.UsedBytes + (450 * ValueBytes);
        _rig.Maintain();

        Assert.InRange(Statistics.DiskBytes, 666 * ValueBytes, 780 * ValueBytes);
        RestartAndVerify();
    }

    [Fact]
    public void PinnedSet_KeepsItsSources_UntilItIsReleased()
    {
        Put(Enumerable.Range(0, 100));
        Put(Enumerable.Range(100, 100));
        var (pin, content) = (_rig.Bucket.Set.TryPin()!, _rig.Bucket.Content);
        _rig.Save(ModelBucket.Numbered(0, 200, value: null));
        _rig.Maintain();
        _rig.Bucket.Verify(pin.Tables, content);

        pin.Dispose();
        _rig.Maintain();
        Assert.InRange(Statistics.DiskBytes, 0, ValueBytes);
    }

    [Fact]
    public void Flush_KeepsASource_ThatAMergeHasEmptiedMeanwhile()
    {
        Put(Enumerable.Range(0, 100));
        _rig.Save(ModelBucket.Numbered(1, 99, value: null));

        // The bucket does not follow these merges, so its next flush finds the former address.
        while (_rig.Host.Pump.Run(() => _rig.Bucket.Store.MaintainAsync(CancellationToken.None)))
        {
            Assert.NotNull(_rig.Bucket.Set);
        }

        var key = ModelBucket.KeyOf(0);
        _rig.Save([("rz", _rig.Bucket.EndWith([1], key, _rig.Bucket.Content[key]))]);
        RestartAndVerify();
        _rig.Maintain();
        Assert.InRange(Statistics.DiskBytes, 0, 4 * ValueBytes);
        RestartAndVerify();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void LostSource_IsReportedAsDamage_AndNothingIsDeleted(bool isMissing)
    {
        Put(Enumerable.Range(0, 100));
        var source = Assert.Single(_rig.Files);
        Put(Enumerable.Range(100, 100));
        Assert.Equal((1, 3), (_rig.Bucket.ChainLength, _rig.Files.Count));
        if (isMissing)
        {
            _rig.Disk.Remove(source);
        }
        else
        {
            _rig.Disk.FlipBit(source, 8 * 50 * ValueBytes);
        }

        Assert.Single(_rig.Scrub());
        var files = _rig.Files;
        _rig.Restart(CrashLoss.Nothing);
        Assert.Throws<CorruptionException>(() =>
        {
            _rig.Load();
            _rig.Bucket.Verify();
        });
        _rig.Maintain();
        Assert.Equal(files, _rig.Files);
    }

    [Fact]
    public void Chain_IsNotSound_OnceASourceIsGone()
    {
        Put(Enumerable.Range(0, 100));
        Put(Enumerable.Range(100, 100));
        var chain = ((TableSet)_rig.Bucket.Set).Chain;
        Assert.True(BucketTables.IsSound(chain));

        chain[0].Siblings = chain[0].Siblings.Where(static each => each.Key != 1).ToDictionary();

        Assert.False(BucketTables.IsSound(chain));
    }

    [Fact]
    public void Encryption_RewritesTheSources()
    {
        var secret = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("secret", 200)));
        foreach (var first in (int[])[0, 100, 200])
        {
            _rig.Save(ModelBucket.Numbered(first, 100, secret));
            _rig.Maintain();
        }

        Assert.True(HasSecret());
        Assert.True(_rig.Bucket.NeededTables > _rig.Bucket.ChainLength);
        _rig.Keys = TestKeys.Of(1);
        _rig.Restart();
        Assert.True(_rig.Host.Pump.Run(_rig.Host.Storage.Encryption!.RunAsync).IsComplete);

        _rig.Disk.Crash(CrashLoss.All);
        Assert.False(HasSecret());
        _rig.Restart();
        _rig.Load();
        _rig.Bucket.Verify();
    }

    [Fact]
    public void Scan_ReadsAheadInEachSource_InBothDirections()
    {
        for (var source = 0; source < 4; source++)
        {
            Put(Enumerable.Range(0, 500).Select(number => (4 * number) + source));
        }

        _rig.Bucket.Store.CacheBytes = 0;
        var before = Statistics.BlockReads;
        Assert.Equal(2000, ModelBucket.Scan(_rig.Bucket.Set, "r").Count());
        Assert.Equal(2000, ModelBucket.Scan(_rig.Bucket.Set, "rz", isDescending: true).Count());
        Assert.InRange(Statistics.BlockReads - before, 1, 150);
    }

    private bool HasSecret() => _rig.Files.Exists(file => _rig.Disk.Content(file).AsSpan().IndexOf("secret"u8) >= 0);

    private void Put(IEnumerable<int> numbers)
    {
        _rig.Save([.. numbers.Select(number => (ModelBucket.KeyOf(number), (byte[]?)_random.NextBytes(ValueBytes)))]);
        _rig.Maintain();
    }

    private void RestartAndVerify()
    {
        _rig.Bucket.Verify();
        _rig.Restart();
        _rig.Load();
        _rig.Bucket.Verify();
        Assert.Empty(_rig.Scrub());
    }
}
