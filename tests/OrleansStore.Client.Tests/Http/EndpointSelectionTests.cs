using OrleansStore.Client.Http.Endpoints.Orders;
using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Http;

/// <summary>Which of several healthy endpoints gets a request.</summary>
[Trait("Category", "Integration")]
public sealed class EndpointSelectionTests : IAsyncDisposable
{
    private readonly SteppedTime _time = new();
    private readonly int[] _milliseconds = [100, 30, 10];
    private readonly List<ScriptedServer> _servers;

    public EndpointSelectionTests() => _servers = [.. _milliseconds.Select((_, place) => new ScriptedServer(_ =>
    {
        _time.Advance(TimeSpan.FromMilliseconds(_milliseconds[place]));
        return ScriptedReply.Value("x");
    }))];

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    [Fact]
    public async Task RoundRobin_GivesEachTheSame() => Assert.All(await ReadAsync(EndpointSelection.RoundRobin, 15), count => Assert.Equal(5, count));

    [Fact]
    public async Task Random_GivesEachSome() => Assert.All(await ReadAsync(EndpointSelection.Random, 90), count => Assert.InRange(count, 5, 80));

    [Fact]
    public async Task LeastResponseTime_PrefersTheFastest_AndNoticesWhenItIsAnotherOne()
    {
        using var store = Connect(EndpointSelection.LeastResponseTime);
        Assert.InRange((await ReadAsync(store, 160))[2], 145, 158);

        _milliseconds[2] = 500;
        Assert.InRange((await ReadAsync(store, 160))[1], 130, 158);
    }

    [Fact]
    public async Task RoundRobin_LeavesOut_WhoFails()
    {
        await using var other = ScriptedServer.Answering(ScriptedReply.Value("x"));
        using var store = Scripted.Connect([Scripted.Nobody(), other.Address], options => options.Selection = EndpointSelection.RoundRobin, _time);
        for (var i = 0; i < 10; i++)
        {
            await store.GetAsync(Scripted.Key);
        }

        Assert.Equal(10, other.Requests.Count);
    }

    [Fact]
    public async Task Nearest_AsksAllAndPrefersTheShortestWay_AndAsksAgainAfterAWhile()
    {
        var order = new NearestOrder(3, _time, AskAsync);
        order.Next();
        await order.Measuring;
        Assert.Equal([2, 1, 0], order.Next().AsEnumerable());

        _milliseconds[0] = 1;
        Assert.Equal([2, 1, 0], order.Next().AsEnumerable());
        _time.Advance(NearestOrder.Interval);
        order.Next();
        await order.Measuring;
        Assert.Equal([0, 2, 1], order.Next().AsEnumerable());
    }

    [Fact]
    public async Task Nearest_KeepsTheGivenOrder_OfNeighbours_AndPutsWhoIsAwayLast()
    {
        (_milliseconds[0], _milliseconds[1], _milliseconds[2]) = (-1, 11, 10);
        var order = new NearestOrder(3, _time, AskAsync);
        order.Next();
        await order.Measuring;
        Assert.Equal([1, 2, 0], order.Next().AsEnumerable());
    }

    [Fact]
    public async Task Nearest_MeasuresOverHttp()
    {
        using var store = Connect(EndpointSelection.Nearest);
        await Until.TrueAsync("the nearest one is used", async () =>
        {
            var before = _servers[2].Requests.Count(IsRead);
            await store.GetAsync(Scripted.Key);
            return _servers[2].Requests.Count(IsRead) > before;
        });
    }

    private static bool IsRead(ScriptedRequest request) => request.Target.StartsWith("/v1/", StringComparison.Ordinal);

    private ValueTask<bool> AskAsync(int place, CancellationToken cancellationToken)
    {
        _time.Advance(TimeSpan.FromMilliseconds(Math.Max(_milliseconds[place], 0)));
        return ValueTask.FromResult(_milliseconds[place] >= 0);
    }

    private HttpStore Connect(EndpointSelection selection) =>
        Scripted.Connect(_servers.Select(server => server.Address), options => options.Selection = selection, _time);

    private async Task<int[]> ReadAsync(EndpointSelection selection, int reads)
    {
        using var store = Connect(selection);
        return await ReadAsync(store, reads);
    }

    private async Task<int[]> ReadAsync(HttpStore store, int reads)
    {
        var before = _servers.Select(server => server.Requests.Count).ToList();
        for (var i = 0; i < reads; i++)
        {
            await store.GetAsync(Scripted.Key);
        }

        return [.. _servers.Select((server, place) => server.Requests.Count - before[place])];
    }
}
