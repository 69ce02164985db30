using System.Text;
using OrleansStore.Consensus;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Folders;
using OrleansStore.Storage.Testing;
using OrleansStore.Storage.Tests.Contract;
using RocksDbSharp;
using static OrleansStore.Storage.Tests.Tables.ModelBucket;

namespace OrleansStore.Storage.Tests.Tables;

/// <summary>Applies the same random changes to tables in a real folder and to RocksDB, and compares what both return.</summary>
[Trait("Category", "Slow")]
public sealed class RocksDbOracleTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("orleansstore-tables-").FullName;

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task GetsScansAndCounts_AgreeWithRocksDb_ThroughMergesAndRestarts(ulong seed, bool isEncrypted)
    {
        var (random, bucket) = (new Prng(seed), new ModelBucket(seed));
        using var oracle = RocksDb.Open(new DbOptions().SetCreateIfMissing(), Path.Combine(_folder, "rocksdb"));
        for (var start = 0; start < 3; start++)
        {
            await using var process = await StartAsync(isEncrypted);
            await bucket.LoadAsync(process.Storage);
            bucket.Store.CacheBytes = 256 << 10;
        bucket.Store.Compresses = static _ => true;
            for (var round = 0; round < 10; round++)
            {
                var removals = random.Next(70);
                List<(string Key, byte[]? Value)> changes =
                    [.. RandomKeys(random, random.Next(3000)).Select(key => (key, random.Chance(removals) ? null : RandomValue(random)))];
                Apply(oracle, changes);
                await bucket.SaveAsync(changes);
                await bucket.MaintainAsync();

                Assert.All(RandomKeys(random, 500), key => Assert.Equal(Text(oracle.Get(Bytes(key))), Text(Find(bucket.Set, key))));
                Assert.All(RandomKeys(random, 10), key => Assert.Equal(ScanOracle(oracle, key).Take(100), ScanTables(key).Take(100)));
                Assert.All(RandomKeys(random, 2), key => Assert.Equal(
                    ScanOracle(oracle, key[..1]).Count() - ScanOracle(oracle, key).Count(), bucket.Set.CountBelow(Bytes(key))));
            }

            Assert.All("rs", section => Assert.Equal(ScanOracle(oracle, $"{section}"), ScanTables($"{section}")));
        }

        IEnumerable<(string, string?)> ScanTables(string key) => Scan(bucket.Set, key).Select(pair => (pair.Key, Text(pair.Value)));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static string? Text(byte[]? bytes) => bytes is null ? null : Encoding.Latin1.GetString(bytes);

    private static byte[] RandomValue(Prng random) => random.NextBytes(random.Next(random.Next(1000) == 0 ? 100_000 : 300));

    private static List<string> RandomKeys(Prng random, int count) => [.. Enumerable.Range(0, count)
        .Select(_ => new Prng((ulong)random.Next(20_000))).Select(key => "rs"[key.Next(2)] + Text(key.NextBytes(key.Next(30)))).Distinct()];

    private static void Apply(RocksDb oracle, List<(string Key, byte[]? Value)> changes)
    {
        using var batch = new WriteBatch();
        foreach (var (key, value) in changes)
        {
            _ = value is null ? batch.Delete(Bytes(key)) : batch.Put(Bytes(key), value);
        }

        oracle.Write(batch);
    }

    private static IEnumerable<(string, string?)> ScanOracle(RocksDb oracle, string start)
    {
        using var iterator = oracle.NewIterator();
        for (iterator.Seek(Bytes(start)); iterator.Valid() && iterator.Key()[0] == start[0]; iterator.Next())
        {
            yield return (Text(iterator.Key())!, Text(iterator.Value()));
        }
    }

    private async Task<StorageProcess> StartAsync(bool isEncrypted)
    {
        var folder = await DataFolder.OpenAsync(new LocalFileSystem(), Path.Combine(_folder, "tables"));
        await folder.UnlockAsync(isEncrypted ? TestKeys.Of(1) : null, TimeProvider.System);
        await (folder.Identity is null ? folder.InitializeAsync(StorageHost.Identity) : default);
        var completions = new AwaitedCompletions();
        var options = new StorageOptions { ReservePercent = 0, MinReserveBytes = 0 };
        var storage = await FileReplicaStorage.OpenAsync(folder, options, TaskScheduler.Default, TimeProvider.System, completions);
        var process = new StorageProcess(storage, completions, async () =>
        {
            await storage.DisposeAsync();
            await folder.DisposeAsync();
        });
        await process.AppendAsync((await process.OpenAsync(Id)).Log, new LogAppend { HardState = new HardState(new Term(1), ReplicaId.None, LogIndex.None) });
        return process;
    }
}
