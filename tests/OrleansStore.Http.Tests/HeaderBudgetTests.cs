using OrleansStore.Http.Listening;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

[Trait("Category", "Integration")]
public sealed class HeaderBudgetTests
{
    private const string Small = "GET /v1/status HTTP/1.1";

    private static readonly string Large = $"{Small}\r\nPadding: {new string('p', 20_000)}";

    [Fact]
    public async Task LargeHeaders_HoldTheirMemory_UntilTheNextRequestOrTheEndOfTheConnection()
    {
        var budget = new HeaderBudget(100_000);
        await using var host = await StartAsync(budget);
        using (var connection = await host.ConnectAsync())
        {
            foreach (var request in new[] { Large, Large, Small, Large })
            {
                Assert.Equal(200, (await connection.ExchangeAsync(request)).Status);
                Assert.Equal(request == Small, Fits(budget, 100_000));
                Assert.True(Fits(budget, 60_000));
            }
        }

        await Until.TrueAsync("the headers are released", () => Task.FromResult(Fits(budget, 100_000)));
    }

    [Fact]
    public async Task UnfinishedHeaders_EndTheirConnection_IfTheyDoNotFit()
    {
        await using var host = await StartAsync(new HeaderBudget(0));
        using var connection = await host.ConnectAsync();

        await connection.SendAsync(Large);

        Assert.True(await connection.EndsAsync());
        await Until.TrueAsync("it is logged", () => Task.FromResult(host.Complaints.Any(static line => line.Contains("headers", StringComparison.Ordinal))));
    }

    [Fact]
    public async Task LongTarget_Gets503_IfItDoesNotFit()
    {
        await using var host = await StartAsync(new HeaderBudget(0));

        (await host.GetAsync("/v1/kv/" + string.Concat(Enumerable.Repeat("%20", 1000)))).AssertProblem(503, "unavailable");
    }

    [Theory]
    [InlineData("/v1/kv/a")]
    [InlineData("/unknown")]
    public async Task Bodies_DoNotCountAsHeaders_WhetherOrNotTheyAreRead(string path)
    {
        await using var host = await StartAsync(new HeaderBudget(0));
        using var connection = await host.ConnectAsync();

        await connection.SendAsync($"PUT {path} HTTP/1.1\r\nHost: localhost\r\nContent-Length: 20000\r\n\r\n{new string('b', 20_000)}");

        Assert.InRange((await connection.ReadAsync()).Status, 201, 404);
        Assert.Equal(200, (await connection.ExchangeAsync(Small)).Status);
    }

    private static bool Fits(HeaderBudget budget, long bytes)
    {
        var reserved = 0L;
        var fits = budget.TryResize(ref reserved, bytes);
        budget.Release(ref reserved);
        return fits;
    }

    private static Task<TestHost> StartAsync(HeaderBudget budget) =>
        TestHost.StartAsync(limit: loggers => new ConnectionLimit("http", int.MaxValue, TimeProvider.System, loggers) { Headers = budget });
}
