using System.Security.Cryptography;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Storage.Tables;
using OrleansStore.Storage.Tables.Reading;
using OrleansStore.Storage.Testing;
using OrleansStore.Storage.Tests.Durability;
using OrleansStore.Tables;
using static OrleansStore.Storage.Tests.Tables.ModelBucket;

namespace OrleansStore.Storage.Tests.Tables;

[Trait("Category", "Unit"), Trait("Category", "Quick")]
public sealed class TableStoreTests
{
    private static readonly StorageOptions FullBlocks = new() { ZeroAheadBytes = 0 };

    [Fact]
    public void Format_OfATableAndItsSnapshot_DoesNotChange()
    {
        var rig = new TableRig();
        Assert.DoesNotContain(rig.Disk.Files(), file => file.Path.Contains("snapshots", StringComparison.Ordinal));
        rig.Save(Numbered(0, 300, [1, 2, 3]));
        rig.Save([.. Numbered(0, 100, value: null), .. Numbered(299, 2, []), ("\0", [4])]);

        var files = rig.Disk.Files().Select(file => file.Path).Where(path => path.Contains("snapshots", StringComparison.Ordinal)).ToList();
        Assert.Equal(["0-1.1.table", "00000000000000000001.snap", "1-2.2.table"], files.Select(Path.GetFileName));
        Assert.Equal("9AB26E917460A0D4D022557B3034CEA2", Convert.ToHexString(SHA256.HashData([.. files.SelectMany(rig.Disk.Content)]), 0, 16));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void LongestKeysAndLargeValues_SurviveAMerge(bool isEncrypted)
    {
        var rig = new TableRig(isEncrypted, options: FullBlocks);
        int[] sizes = [0, 70_000, 70_000, 4000, 1, 5000, 65_500, 300_000];
        for (var shift = 0; shift < 3; shift++)
        {
            rig.Save(sizes.Select((size, i) => ($"{i + shift}".PadLeft(TableChange.MaxKeyBytes, 'r'), (byte[]?)RandomNumberGenerator.GetBytes(size))));
            rig.Bucket.Verify();
        }

        rig.Save([("r", new byte[10 << 20])]);
        rig.Maintain();

        Assert.Single(rig.Files);
        rig.Bucket.Verify();
    }

    [Fact]
    public void Tombstones_AreMergedAway_EvenIfTheyFreeLittleSpace()
    {
        var rig = new TableRig(options: FullBlocks);
        rig.Save([.. Numbered(0, 5000, [1]), .. Numbered(100_000, 1000, new byte[1000])]);
        var fresh = ReadsOfTheHead();

        // The queue keeps its length, so the weights of the new table add up to zero.
        rig.Save([.. Numbered(0, 5000, value: null), .. Numbered(5000, 5000, [1])]);
        Assert.True(ReadsOfTheHead() > 2 * fresh);
        rig.Maintain();
        Assert.Equal(fresh, ReadsOfTheHead());

        rig.Save(Numbered(5000, 300, value: null));
        rig.Maintain();
        Assert.Equal(2, rig.Bucket.ChainLength);

        long ReadsOfTheHead()
        {
            rig.Bucket.Store.CacheBytes = 0;
            var before = rig.Bucket.Store.Statistics.BlockReads;
            Assert.Single(Scan(rig.Bucket.Set, "r").Take(1));
            return rig.Bucket.Store.Statistics.BlockReads - before;
        }
    }

    [Fact]
    public void Reads_SkipOtherTables_ReadAhead_AndKeepTheIndexCached()
    {
        var rig = new TableRig(options: FullBlocks);
        rig.Save(Numbered(0, 1000, new byte[1000]));
        rig.Save(Numbered(1000, 1000, new byte[1000]));
        var (store, set) = (rig.Bucket.Store, rig.Bucket.Set);
        store.CacheBytes = 64 << 10;

        Assert.Equal(0, ReadsOf(() => Assert.Equal(2000, set.CountBelow("r9"u8))));
        Assert.Equal(0, ReadsOf(() => Assert.False(set.TryFindCached(Bytes(KeyOf(5)), decode: null, out _))));
        Assert.Equal(2, ReadsOf(() => Assert.Equal(KeyOf(5), Scan(set, KeyOf(5)).First().Key)));
        Assert.Equal(0, ReadsOf(() => Assert.Null(Find(set, KeyOf(50) + "x"))));
        Assert.InRange(ReadsOf(() => Assert.Equal(2000, Scan(set, "r").Count())), 30, 50);
        Assert.True(set.TryFindCached(Bytes(KeyOf(5)), decode: null, out _));
        Assert.InRange(ReadsOf(() => Assert.All(Enumerable.Range(0, 400), i => Assert.NotNull(Find(set, KeyOf(i * 20 % 2000))))), 390, 406);
        store.CacheBytes = 0;
        Assert.Equal(0, store.Statistics.CachedBytes);

        long ReadsOf(Action read)
        {
            var before = store.Statistics.BlockReads;
            read();
            return store.Statistics.BlockReads - before;
        }
    }

    [Theory]
    [InlineData(1000, 2000, false)]
    [InlineData(1000, 999, true)]
    [InlineData(1000, 0, true)]
    [InlineData(100, 2000, true)]
    public void Block_IsCached_UnlessTheCallerKeepsAnEntryThatFillsMuchOfIt(int valueBytes, int maxKeptBytes, bool isCached)
    {
        var rig = new TableRig(options: FullBlocks);
        rig.Save(Numbered(0, 1000, new byte[valueBytes]));
        var key = Bytes(KeyOf(5));

        Assert.Equal(valueBytes, rig.Bucket.Set.Find(key, Copy, maxKeptBytes)!.Length);

        Assert.Equal(isCached, rig.Bucket.Set.TryFindCached(key, Copy, out var entry));
        Assert.Equal(isCached ? valueBytes : null, entry?.Length);

        static byte[] Copy(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => value.ToArray();
    }

    [Fact]
    public void DescendingPage_ReadsAboutAsManyBlocksAsAnAscendingOne_AmongAMillionRecords()
    {
        var (rig, value) = (new TableRig(options: FullBlocks), new byte[32]);
        var (store, changes) = (rig.Bucket.Store, Enumerable.Range(0, 1_000_000).Select(number => new TableChange(Bytes(KeyOf(number)), value, 1)));
        rig.Run(async () => rig.Bucket.MoveTo(await store.FlushAsync(Id, new TableFlush(null, changes, 40_000_000, 40_000_000, []), default)));
        store.CacheBytes = 0;

        var pages = Enumerable.Range(0, 100).Select(static i => i * 9973).Append(999_990).Select(first => ReadsOf(first, 10)).ToList();
        Assert.All(pages, static reads => Assert.InRange(reads.Down, 2, 2 * reads.Up));
        var (up, down) = ReadsOf(500_000, 50_000);
        Assert.InRange(down, 2, 2 * up);

        (long Up, long Down) ReadsOf(int first, int count)
        {
            var before = store.Statistics.BlockReads;
            var keys = Scan(rig.Bucket.Set, KeyOf(first)).Take(count).Select(static pair => pair.Key).ToList();
            var between = store.Statistics.BlockReads;
            Assert.Equal(keys, Scan(rig.Bucket.Set, keys[^1] + "\0", isDescending: true).Take(count).Select(static pair => pair.Key).Reverse());
            return (between - before, store.Statistics.BlockReads - between);
        }
    }

    [Fact]
    public async Task Readers_SeeTheirOwnSet_WhileOthersEvictMergeAndDelete()
    {
        var rig = new TableRig(isEncrypted: true);
        rig.Bucket.Store.CacheBytes = 4 << 10;
        List<Task> readers = [];
        for (var round = 0; round < 12; round++)
        {
            rig.Save(round == 0 ? 600 : 60);
            var (set, content) = (rig.Bucket.Set, rig.Bucket.Content);
            var pin = set.TryPin()!;

            // Another owner releases its pin twice, which must not affect this one.
            var other = set.TryPin()!;
            other.Dispose();
            other.Dispose();
            readers.Add(Task.Run(() =>
            {
                Assert.All(content, pair => Assert.True(Find(set, pair.Key)?.SequenceEqual(pair.Value)));
                pin.Dispose();
            }));
            rig.Maintain();
        }

        await Task.WhenAll(readers);
        rig.Maintain();
        Assert.Equal(rig.Bucket.ChainLength, rig.Files.Count);
    }

    [Fact]
    public void Merge_DropsTheEntriesBelowTheNewestFloor()
    {
        var rig = new TableRig();
        foreach (var (key, floor) in new[] { ("a1", "e"), ("e1", "e"), ("e2", "e1"), ("e3", "e2") })
        {
            var flush = new TableFlush(rig.Bucket.Set, [new TableChange(Bytes(key), default, 0)], 0, 0, [Bytes(floor)]);
            rig.Bucket.MoveTo(rig.Host.Pump.Run(() => rig.Bucket.Store.FlushAsync(Id, flush, CancellationToken.None)));
        }

        rig.Run(rig.Bucket.CommitAsync);
        rig.Restart();
        rig.Load();
        rig.Maintain();

        Assert.Equal(["a1", "e2", "e3"], Scan(rig.Bucket.Set, "a").Concat(Scan(rig.Bucket.Set, "e")).Select(pair => pair.Key));
    }

    [Fact]
    public void LongChain_HoldsUpWrites_OnlyFromItsCommitToItsMerge()
    {
        var rig = new TableRig();
        FlushMany();
        Assert.False(rig.Bucket.Store.IsBehind);
        rig.Run(() => rig.Bucket.Store.MergeAsync(rig.Bucket.Set, CancellationToken.None));
        rig.Maintain();
        Assert.Single(rig.Files);

        FlushMany();
        rig.Run(rig.Bucket.CommitAsync);
        Assert.Equal((true, 1), (rig.Bucket.Store.IsBehind, rig.Bucket.Store.Statistics.PendingMerges));
        rig.Maintain();
        Assert.Equal((false, 0), (rig.Bucket.Store.IsBehind, rig.Bucket.Store.Statistics.PendingMerges));
        rig.Bucket.Verify();

        void FlushMany()
        {
            for (var i = 0; i < MergePolicy.MaxChain; i++)
            {
                rig.Run(() => rig.Bucket.FlushAsync(rig.Bucket.RandomChanges(3)));
            }
        }
    }

    [Fact]
    public void RemovedBucket_KeepsItsTablesWhilePinned_AndNeverRepeatsAMark()
    {
        var rig = new TableRig();
        rig.Save(20);
        var (set, snapshot) = (rig.Bucket.Set, rig.Bucket.Snapshot!);

        rig.Run(() => rig.Host.Storage.Snapshots.RemoveAsync(Id));
        rig.Maintain();
        rig.Bucket.Verify();
        rig.Bucket.MoveTo(null);
        rig.Maintain();

        Assert.Empty(rig.Files);
        Assert.Empty(rig.Host.Pump.Run(() => rig.Host.Disk.ListAsync($"{StorageHost.FolderPath}/snapshots")));
        Assert.Null(set.TryPin());
        Assert.Equal(ErrorCode.NotFound, Assert.Throws<StoreException>(() => rig.Host.Pump.Run(() => rig.Bucket.Store.OpenAsync(snapshot))).Code);
        rig.Save(0);
        Assert.True(rig.Bucket.Set.Mark > set.Mark);
    }

    [Fact]
    public void SnapshotWithTables_ReplacesAFullOneOfTheSameIndex_ButCannotBeReceived()
    {
        var rig = new TableRig();
        var full = rig.Host.TakeSnapshot(Id, new Revision(0), At(1), new byte[100]);
        rig.Save(5);
        var converted = rig.Bucket.Snapshot!;

        Assert.Equal((full.Metadata.Index, rig.Bucket.Set.Mark), (converted.Metadata.Index, converted.TableMark));
        Assert.Equal(ErrorCode.NotFound, Assert.Throws<StoreException>(() => rig.Host.ReadSnapshot(full)).Code);
        var bytes = rig.Disk.Content(rig.Disk.Files().Single(file => file.Path.EndsWith(".snap", StringComparison.Ordinal)).Path);
        var peer = new TableRig().Host;
        Assert.All([converted, converted with { TableMark = 0 }], announced =>
            Assert.Throws<CorruptionException>(() => peer.Pump.Run(() => StoredSnapshots.SendAsync(peer.Storage.Snapshots, (announced, bytes), 1000))));
    }

    [Theory]
    [InlineData(1.0)]
    [InlineData(0.1)]
    public void MergePolicy_BoundsChainsSpaceAndWrites_EvenIfEstimatesAreTooLow(double estimateShare)
    {
        const long live = 100_000;
        const int flushes = 1000;
        var estimate = (long)(live * estimateShare);
        List<MergePolicy.Size> chain = [new(live, estimate)];
        var (random, written) = (new Prng(1), 0L);
        for (var flush = 0; flush < flushes; flush++)
        {
            chain.Add(new(500 + random.Next(1000), estimate));
            while (MergePolicy.Choose([.. chain], firstFree: 0, TableSpace.Unlimited) is { } merge)
            {
                chain = [.. chain[..merge.First], new(merge.ExpectedBytes, estimate)];
                written += merge.ExpectedBytes;
            }

            Assert.InRange(chain.Count, 1, 12);
            Assert.InRange(chain.Sum(table => table.Bytes), live, 1.5 * live);
        }

        Assert.InRange(written / (flushes * 1000.0), 2, 5);
    }

    [Fact]
    public void ReadMeter_TurnsSlowAfterThreeSlowReads_ButNotFromOccasionalOnes()
    {
        var time = new FakeTimeProvider();
        var meter = new ReadMeter(time);
        Assert.True(meter.IsSlow);
        for (var i = 0; i < 10; i++)
        {
            Read(count: 50, microseconds: 5);
            Read(count: 1, microseconds: 50_000);
            Assert.False(meter.IsSlow);
        }

        Read(count: 2, microseconds: 200);
        Assert.True(meter.IsSlow);

        void Read(int count, int microseconds)
        {
            for (var i = 0; i < count; i++)
            {
                var startedAt = meter.Start();
                time.Advance(TimeSpan.FromMicroseconds(microseconds));
                meter.Finish(startedAt, bytes: 4096);
            }
        }
    }
}
