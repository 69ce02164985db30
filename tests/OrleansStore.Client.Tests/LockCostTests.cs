using System.Diagnostics;
using System.Text.Json;
using Xunit.Abstractions;

namespace OrleansStore.Client.Tests;

/// <summary>What a lock that nobody else wants costs, beside a put: both against three datacenters in memory.</summary>
public sealed class LockCostTests(ReplicatedStoreFixture real, ITestOutputHelper output) : IClassFixture<ReplicatedStoreFixture>
{
    private const int WarmUp = 100;

    [Fact]
    public async Task Lock_IsTwoCommands_WhenNobodyElseWantsIt()
    {
        const int Locks = 200;
        using var store = real.Connect();
        var name = TestKeys.Unique();
        var before = await CountCommandsAsync();
        for (var i = 0; i < Locks; i++)
        {
            await using var held = await store.AcquireLockAsync(name);
        }

        // A few are those of leaders: elections, levels, ends of what other tests have left.
        Assert.InRange(await CountCommandsAsync() - before, 2 * Locks, (2 * Locks) + (Locks / 2));
    }

    /// <remarks>Each caller puts and locks in turn, and medians are compared: so whatever else the machine does slows down both.</remarks>
    [Theory, Trait("Category", "Slow"), Trait("Category", "Long")]
    [InlineData(1, 3000)]
    [InlineData(64, 300)]
    public async Task Lock_TakesAsLongAsTwoPuts_WhenNobodyElseWantsIt(int callers, int rounds)
    {
        using var store = real.Connect();
        var id = TestKeys.Unique();

        // The partition key gives the record and the lock the same leader.
        var times = await Task.WhenAll(Enumerable.Range(0, callers).Select(caller => MeasureAsync(store, $"{{{id}{caller}}}", rounds)));
        var put = MedianOf(times.SelectMany(static each => each.Puts));
        var locked = MedianOf(times.SelectMany(static each => each.Locks));
        output.WriteLine($"{callers} callers: a put takes {put:F2} ms, a lock that is taken and released {locked:F2} ms: {locked / put:F2} puts");

        // A third write would show.
        Assert.InRange(locked / put, 1, 3);
    }

    private static async Task<(List<double> Puts, List<double> Locks)> MeasureAsync(HttpStore store, string key, int rounds)
    {
        var (puts, locks) = (new List<double>(), new List<double>());
        for (var round = 0; round < WarmUp + rounds; round++)
        {
            var started = Stopwatch.GetTimestamp();
            (await store.PutAsync(key, "value")).ThrowIfNotApplied();
            puts.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
            started = Stopwatch.GetTimestamp();
            await (await store.AcquireLockAsync(key)).DisposeAsync();
            locks.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
        }

        return (puts[WarmUp..], locks[WarmUp..]);
    }

    private static double MedianOf(IEnumerable<double> times)
    {
        var sorted = times.Order().ToArray();
        return sorted[sorted.Length / 2];
    }

    /// <returns>How many commands are committed in all buckets together.</returns>
    private async Task<long> CountCommandsAsync()
    {
        using var http = new HttpClient();
        var most = new Dictionary<int, long>();
        foreach (var address in real.Addresses)
        {
            using var status = JsonDocument.Parse(await http.GetStringAsync(new Uri(address, "v1/status")));
            foreach (var bucket in status.RootElement.GetProperty("buckets").EnumerateArray())
            {
                var id = bucket.GetProperty("id").GetInt32();
                most[id] = Math.Max(most.GetValueOrDefault(id), bucket.GetProperty("commit").GetInt64());
            }
        }

        return most.Values.Sum();
    }
}
