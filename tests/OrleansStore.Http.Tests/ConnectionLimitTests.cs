using OrleansStore.Http.Listening;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

/// <summary>Clients that leak connections must not take the descriptors of log and snapshots (etcd-io/etcd#2477, hashicorp/consul#3886).</summary>
// Its meters are of the whole process, and so in what other tests read.
[Collection(nameof(AloneCollection)), Trait("Category", "Integration")]
public sealed class ConnectionLimitTests
{
    private const string Status = "GET /v1/status HTTP/1.1";

    private readonly DrainingFakeTime _time = new();

    [Fact]
    public async Task NewConnections_AreClosedAtOnce_WhereAllAreInUse_AndTheLogSaysSoOnce()
    {
        var gate = new TaskCompletionSource();
        var entered = new SemaphoreSlim(0);
        var store = new ScriptedStore
        {
            Read = async (_, _) =>
            {
                entered.Release();
                await gate.Task;
                return new ReadResult(ReadStatus.NotFound, null, default, default);
            },
        };
        ConnectionLimit? limit = null;
        await using var host = await TestHost.StartAsync(store, limit: loggers => limit = new ConnectionLimit("busy", 2, _time, loggers));
        using var first = await host.ConnectAsync();
        using var second = await host.ConnectAsync();
        var answers = (Task<TestReply>[])[first.ExchangeAsync("GET /v1/kv/a HTTP/1.1"), second.ExchangeAsync("GET /v1/kv/a HTTP/1.1")];
        await entered.WaitAsync();
        await entered.WaitAsync();
        _time.Advance(ConnectionLimit.NextRequestGrace);
        for (var i = 0; i < 5; i++)
        {
            using var third = await host.ConnectAsync();
            Assert.True(await third.EndsAsync());
        }

        Assert.Equal((2, 5, 0), (limit!.Count, limit.Refused, limit.ClosedIdle));
        Assert.Contains("new connections (busy)", Assert.Single(host.Complaints), StringComparison.Ordinal);
        gate.SetResult();
        Assert.All(await Task.WhenAll(answers), reply => Assert.Equal(404, reply.Status));
        var metrics = (await first.ExchangeAsync("GET /metrics HTTP/1.1")).Text;
        Assert.Contains("orleansstore_connections{listener=\"busy\"} 2\n", metrics, StringComparison.Ordinal);
        Assert.Contains("orleansstore_connections_refused_total{listener=\"busy\"} 5\n", metrics, StringComparison.Ordinal);
        limit.Dispose();
    }

    [Fact]
    public async Task Operators_GetOneRequestOnEachConnection_WhenApplicationsHaveTakenAllOthers()
    {
        ConnectionLimit? limit = null;
        await using var host = await TestHost.StartAsync(
            limit: loggers => limit = new ConnectionLimit("reserve", 100, _time, loggers) { MemoryCapacity = 1 }, servesOperators: true);
        using var application = await host.ConnectAsync();
        Assert.Equal(404, (await application.ExchangeAsync("GET /v1/kv/a HTTP/1.1")).Status);

        for (var i = 0; i < ConnectionLimit.ReservedConnections; i++)
        {
            Assert.Equal((200, 200, 503), (await AskAsync("/health/live"), await AskAsync("/v1/keyspaces"), await AskAsync("/v1/kv/a")));
        }

        Assert.Equal((1, ConnectionLimit.ReservedConnections), (limit!.Usage, limit.Refused));
        limit.Dispose();

        async Task<int> AskAsync(string path)
        {
            using var connection = await host.ConnectAsync();
            var reply = await connection.ExchangeAsync($"GET {path} HTTP/1.1");
            Assert.True(await connection.EndsAsync());
            return reply.Status;
        }
    }

    [Fact]
    public async Task LeakedConnections_MakeRoom_AndThoseInUseStay()
    {
        ConnectionLimit? limit = null;
        await using var host = await TestHost.StartAsync(limit: loggers => limit = new ConnectionLimit("leaky", 3, _time, loggers));
        using var used = await host.ConnectAsync();
        Assert.Equal(200, (await used.ExchangeAsync(Status)).Status);
        using var leaked = await host.ConnectAsync();
        await Until.TrueAsync("the server has two connections", () => limit!.Count == 2);
        _time.Advance(TimeSpan.FromMilliseconds(1));
        using var leakedToo = await host.ConnectAsync();
        await Until.TrueAsync("the server has three connections", () => limit!.Count == 3);
        _time.Advance(ConnectionLimit.FirstRequestGrace);

        // The older one is closed, even if the clock moves by more than their difference while they are compared.
        _time.AutoAdvanceAmount = TimeSpan.FromMilliseconds(2);

        using var next = await host.ConnectAsync();
        Assert.Equal(200, (await next.ExchangeAsync(Status)).Status);
        Assert.True(await leaked.IsClosedAsync());
        Assert.Equal(200, (await used.ExchangeAsync(Status)).Status);
        Assert.Equal((1, 0), (limit!.ClosedIdle, limit.Refused));
        Assert.Empty(host.Complaints);
        limit.Dispose();
    }

    // The server would wait half a minute for the rest of their heads.
    [Fact]
    public async Task HalfRequests_GetNoMoreConnectionsThanOthers_AndMakeRoom()
    {
        const int capacity = 3;
        ConnectionLimit? limit = null;
        await using var host = await TestHost.StartAsync(limit: loggers => limit = new ConnectionLimit("half", capacity, _time, loggers));
        var halves = new List<RawClient>();
        var most = 0;
        await Until.TrueAsync("two connections have made room", async () =>
        {
            var half = await host.ConnectAsync();
            halves.Add(half);
            await half.SendAsync("GET / HT");
            most = Math.Max(most, limit!.Count);
            _time.Advance(ConnectionLimit.FirstRequestGrace / 4);
            return limit.ClosedIdle >= 2 && most >= capacity;
        });

        Assert.InRange(most, capacity, capacity + 1);
        halves.ForEach(static half => half.Dispose());
        limit!.Dispose();
    }

    [Fact]
    public async Task IdleConnections_MakeRoom_WhenTheProcessNeedsDescriptors_ThoughNobodyConnects()
    {
        ConnectionLimit? limit = null;
        await using var host = await TestHost.StartAsync(limit: loggers => limit = new ConnectionLimit("needed", 100, _time, loggers));
        using var used = await host.ConnectAsync();
        Assert.Equal(200, (await used.ExchangeAsync(Status)).Status);
        using var leaked = await host.ConnectAsync();
        await Until.TrueAsync("the server has both connections", () => limit!.Count == 2);
        _time.Advance(ConnectionLimit.FirstRequestGrace);

        limit!.MakeRoom();
        Assert.True(await leaked.IsClosedAsync());
        Assert.Equal(200, (await used.ExchangeAsync(Status)).Status);
        Assert.Equal(1, limit.ClosedIdle);
        limit.Dispose();
    }

    // The process itself may have most of its descriptors open: then the number of connections says little. A few are served all the same.
    [LinuxFact]
    public async Task ConnectionsWithHighDescriptors_NeedThatOthersGo_ButForAFew()
    {
        ConnectionLimit? limit = null;
        await using var host =
            await TestHost.StartAsync(limit: loggers => limit = new ConnectionLimit("high", 100, _time, loggers) { HighestDescriptor = 1 });
        var served = new List<IDisposable>();
        for (var i = 0; i < ConnectionLimit.AlwaysServed; i++)
        {
            var few = await host.ConnectAsync();
            served.Add(few);
            Assert.Equal(200, (await few.ExchangeAsync(Status)).Status);
        }

        using var refused = await host.ConnectAsync();
        Assert.True(await refused.EndsAsync());
        Assert.Equal((ConnectionLimit.AlwaysServed, 1), (limit!.Count, limit.Refused));
        served.ForEach(static connection => connection.Dispose());
        limit.Dispose();
    }
}
