using Microsoft.Extensions.Time.Testing;
using OrleansStore.Http.Listening;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

/// <summary>Clients that leak connections must not take the descriptors of log and snapshots (etcd-io/etcd#2477, hashicorp/consul#3886).</summary>
// Its meters are of the whole process, and so in what other tests read.
[Collection(nameof(AloneCollection)), Trait("Category", "Integration")]
public sealed class ConnectionLimitTests
{
    private const string Status = "GET /v1/status HTTP/1.1";

    private static readonly TimeSpan LongerThanGrace = ConnectionLimit.FirstRequestGrace + TimeSpan.FromMilliseconds(300);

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
        await using var host = await TestHost.StartAsync(store, limit: loggers => limit = new ConnectionLimit("busy", 2, TimeProvider.System, loggers));
        using var first = await host.ConnectAsync();
        using var second = await host.ConnectAsync();
        var answers = (Task<TestReply>[])[first.ExchangeAsync("GET /v1/kv/a HTTP/1.1"), second.ExchangeAsync("GET /v1/kv/a HTTP/1.1")];
        await entered.WaitAsync();
        await entered.WaitAsync();
        await Task.Delay(LongerThanGrace);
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
    public async Task LeakedConnections_MakeRoom_AndThoseInUseStay()
    {
        ConnectionLimit? limit = null;
        await using var host = await TestHost.StartAsync(limit: loggers => limit = new ConnectionLimit("leaky", 3, TimeProvider.System, loggers));
        using var used = await host.ConnectAsync();
        Assert.Equal(200, (await used.ExchangeAsync(Status)).Status);
        using var leaked = await host.ConnectAsync();
        using var leakedToo = await host.ConnectAsync();
        await Task.Delay(LongerThanGrace);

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
        await using var host = await TestHost.StartAsync(limit: loggers => limit = new ConnectionLimit("half", capacity, TimeProvider.System, loggers));
        var halves = new List<RawClient>();
        var (most, watch) = (0, System.Diagnostics.Stopwatch.StartNew());
        while (limit!.ClosedIdle < 2)
        {
            Assert.True(watch.Elapsed < TimeSpan.FromMinutes(1), "They do not make room.");
            var half = await host.ConnectAsync();
            halves.Add(half);
            await half.SendAsync("GET / HT");
            most = Math.Max(most, limit.Count);
            await Task.Delay(TimeSpan.FromMilliseconds(20));
        }

        Assert.InRange(most, capacity, capacity + 1);
        halves.ForEach(static half => half.Dispose());
        limit.Dispose();
    }

    [Fact]
    public async Task IdleConnections_MakeRoom_WhenTheProcessNeedsDescriptors_ThoughNobodyConnects()
    {
        ConnectionLimit? limit = null;
        await using var host = await TestHost.StartAsync(limit: loggers => limit = new ConnectionLimit("needed", 100, TimeProvider.System, loggers));
        using var used = await host.ConnectAsync();
        Assert.Equal(200, (await used.ExchangeAsync(Status)).Status);
        using var leaked = await host.ConnectAsync();
        await Task.Delay(LongerThanGrace);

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
            await TestHost.StartAsync(limit: loggers => limit = new ConnectionLimit("high", 100, new FakeTimeProvider(), loggers) { HighestDescriptor = 1 });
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
