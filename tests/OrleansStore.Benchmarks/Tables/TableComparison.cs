using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using K4os.Compression.LZ4;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Benchmarks.Tables;

/// <summary>Compares the sorted tables with RocksDB. It measures the processor time of the whole process, so that background merges count.</summary>
internal static class TableComparison
{
    private const int Records = 1_000_000;
    private const int HotRecords = 2000;
    private const int Gets = 300_000;
    private const int Scans = 10_000;
    private const int ValueBytes = 256;

    public static async Task RunAsync()
    {
        var keys = MasterKeys.Parse(Encoding.ASCII.GetBytes(Convert.ToBase64String(RandomNumberGenerator.GetBytes(32))), "The benchmark's key");
        await RunAsync("RocksDB", static path => Task.FromResult<IEngine>(new RocksEngine(path)));
        await RunAsync("tables", static path => TableEngine.OpenAsync(path, keys: null));
        await RunAsync("tables, encrypted", path => TableEngine.OpenAsync(path, keys));
        await MeasureCompressionAsync();
    }

    private static async Task RunAsync(string name, Func<string, Task<IEngine>> open)
    {
        Console.WriteLine(name);
        var folder = Directory.CreateTempSubdirectory("orleansstore-benchmark-");
        try
        {
            await using var engine = await open(folder.FullName);
            var (random, value, key) = (new Random(1), RandomNumberGenerator.GetBytes(ValueBytes), new byte[22]);
            await MeasureAsync("insert", Records, i => engine.PutAsync([.. KeyOf(i, key)], value), engine.SettleAsync);
            await MeasureAsync("overwrite", Records * 3 / 4, _ => engine.PutAsync([.. KeyOf(random.Next(Records), key)], value), engine.SettleAsync);
            await MeasureAsync("get of any key", Gets, _ => Require(engine.Get(KeyOf(random.Next(Records), key)) is { Length: ValueBytes }));
            await MeasureAsync("get of a hot key", Gets, _ => Require(engine.Get(KeyOf(random.Next(HotRecords), key)) is { Length: ValueBytes }));
            await MeasureAsync("scan of 100 records", Scans, _ => Require(engine.Scan(KeyOf(random.Next(Records), key), 100) > ValueBytes));
            Console.WriteLine($"  {"disk",-20} {folder.EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Length) >> 20,8} MiB");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Measures the time that compressed blocks add to a get that misses the cache.</summary>
    private static async Task MeasureCompressionAsync()
    {
        var (random, block) = (new Random(1), new byte[4096]);
        var compressed = Enumerable.Range(0, 256).Select(_ => Compress(string.Concat(Enumerable.Range(0, 60).Select(_ => Document())))).ToArray();
        Console.WriteLine($"LZ4, which shrinks blocks of JSON to {compressed.Average(static bytes => bytes.Length) / block.Length:P0}");
        foreach (var name in (string[])["warm-up", "decompression"])
        {
            await MeasureAsync(name, Gets, i => Require(LZ4Codec.Decode(compressed[i % compressed.Length], block) == block.Length));
        }

        string Document() => $$"""{"id":{{random.Next()}},"email":"user{{random.Next():x}}@example.org","state":"active","visits":{{random.Next(999)}}}""";
        byte[] Compress(string text) => block[..LZ4Codec.Encode(Encoding.ASCII.GetBytes(text).AsSpan(0, block.Length), block)];
    }

    private static async Task MeasureAsync(string name, int count, Func<int, ValueTask> step, Func<ValueTask>? finish = null)
    {
        var (time, allocated) = (Environment.CpuUsage.TotalTime, GC.GetTotalAllocatedBytes());
        for (var i = 0; i < count; i++)
        {
            await step(i);
        }

        await (finish?.Invoke() ?? default);
        (time, allocated) = (Environment.CpuUsage.TotalTime - time, GC.GetTotalAllocatedBytes() - allocated);
        Console.WriteLine($"  {name,-20} {time.TotalMicroseconds / count,8:F2} µs {allocated / count,6} bytes allocated");
    }

    private static byte[] KeyOf(int number, byte[] key)
    {
        key[0] = (byte)(number % IEngine.Buckets);
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(6), (ulong)number * 0x9E3779B97F4A7C15);
        return key;
    }

    private static ValueTask Require(bool isCorrect) => isCorrect ? default : throw new InvalidOperationException("A read returned a wrong result.");
}
