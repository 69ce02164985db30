using System.Runtime.CompilerServices;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Tests.Calls;

/// <summary>How a watch through grains reacts to the ways in which a router can fail.</summary>
[Trait("Category", "Unit")]
public sealed class GrainWatchTests
{
    private static readonly WatchRequest Request = WatchRequest.ForKey(StoreKey.FromText("a"));
    private static readonly RouterAnswer<WatchEvent> Open = Answer(WatchEventKind.Open, "t0");
    private static readonly RouterAnswer<WatchEvent> Heartbeat = Answer(WatchEventKind.Progress, "t0");
    private static readonly RouterAnswer<WatchEvent> Progress = Answer(WatchEventKind.Progress, "t1");

    // Timeouts of this clock expire at once, and it adds up their lengths.
    private readonly SteppedTime _time = new();
    private readonly List<string?> _tokens = [];

    [Fact]
    public async Task Watch_MovesWithinTenSeconds_WhenItsSiloFreezes()
    {
        // The second attempt lands on the frozen silo again.
        var events = await Watch(Request, [Open, Heartbeat], [], [Open, Heartbeat, Progress]).Take(2).ToListAsync();

        Assert.Equal(["t0", "t1"], events.Select(each => each.Token));
        Assert.Equal([null, "t0", "t0"], _tokens);
        Assert.InRange(_time.Elapsed.TotalSeconds, 5, 10);
    }

    [Fact]
    public async Task Watch_Fails_WhenTheRouterEndsItForGood()
    {
        var refusal = new RouterAnswer<WatchEvent> { Refusal = ErrorCode.KeyspaceNotFound, Detail = "deleted" };
        var failure = await Assert.ThrowsAsync<StoreException>(async () => await Watch(Request, [Open, refusal]).ToListAsync());
        Assert.Equal((ErrorCode.KeyspaceNotFound, "deleted"), (failure.Code, failure.Message));
    }

    [Fact]
    public async Task Watch_ReportsAnOutageOnce_OnRequest()
    {
        var events = await Watch(Request with { ReportOutages = true }, [Open, Heartbeat], [], [], [], [], [], [Open]).Take(3).ToListAsync();
        Assert.Equal([WatchEventKind.Open, WatchEventKind.Unavailable, WatchEventKind.Progress], events.Select(each => each.Kind));
    }

    private static RouterAnswer<WatchEvent> Answer(WatchEventKind kind, string token) => new() { Result = new WatchEvent(kind) { Token = token } };

    private static async IAsyncEnumerable<RouterAnswer<WatchEvent>> AnswerAndFreezeAsync(
        RouterAnswer<WatchEvent>[] answers, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var answer in answers)
        {
            yield return answer;
        }

        await Task.Delay(Timeout.Infinite, cancellationToken);
    }

    private IAsyncEnumerable<WatchEvent> Watch(WatchRequest request, params RouterAnswer<WatchEvent>[][] connections)
    {
        var router = new ScriptedRouter
        {
            Watch = (resumed, cancellationToken) =>
            {
                _tokens.Add(resumed.From);
                return AnswerAndFreezeAsync(connections[_tokens.Count - 1], cancellationToken);
            },
        };
        return new GrainStore(router, new GrainStoreOptions(), _time).WatchAsync(request);
    }
}
