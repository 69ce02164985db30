using System.Globalization;
using System.Text.Json;
using Xunit.Abstractions;

namespace OrleansStore.Client.Tests;

/// <summary>What a lock that nobody else wants costs, beside a put: both against three datacenters in memory.</summary>
public sealed class LockCostTests(LockCostTests.Store real, ITestOutputHelper output) : IClassFixture<LockCostTests.Store>
{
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

    // A third request or a third write would show. The margin is for retries and for the commands of leaders.
    [Theory, Trait("Category", "Slow"), Trait("Category", "Long")]
    [InlineData(1, 3000)]
    [InlineData(64, 300)]
    public async Task Lock_CostsAsMuchAsTwoPuts_WhenNobodyElseWantsIt(int callers, int rounds)
    {
        using var store = real.Connect();
        var id = TestKeys.Unique();

        var puts = await CountAsync(async key => (await store.PutAsync(key, "value")).ThrowIfNotApplied());
        var locks = await CountAsync(async key => await (await store.AcquireLockAsync(key)).DisposeAsync());

        output.WriteLine($"Requests and commands of {callers} callers: {puts} for puts, and {locks} for locks.");
        Assert.InRange((double)locks.Requests / puts.Requests, 1.5, 2.5);
        Assert.InRange((double)locks.Commands / puts.Commands, 1.5, 2.5);

        async Task<(long Requests, long Commands)> CountAsync(Func<string, Task> operation)
        {
            var (requests, commands) = (await CountRequestsAsync(), await CountCommandsAsync());
            await Task.WhenAll(Enumerable.Range(0, callers).Select(async caller =>
            {
                for (var round = 0; round < rounds; round++)
                {
                    await operation($"{{{id}{caller}}}");
                }
            }));
            return (await CountRequestsAsync() - requests, await CountCommandsAsync() - commands);
        }
    }

    private async Task<long> CountRequestsAsync()
    {
        using var http = new HttpClient();
        var pages = await Task.WhenAll(real.Addresses.Select(address => http.GetStringAsync(new Uri(address, "metrics"))));
        return pages.SelectMany(static page => page.Split('\n'))
            .Where(static line => line.StartsWith("orleansstore_http_requests_total{", StringComparison.Ordinal))
            .Sum(static line => long.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));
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

    /// <summary>Its datacenters have names of their own, because those of one name in a process share their metrics.</summary>
    public sealed class Store : StoreFixture
    {
        public Store() => Names = ["cost1", "cost2", "cost3"];
    }
}
