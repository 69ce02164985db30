using System.Security.Claims;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Tests.Routing;

namespace OrleansStore.Service.Tests.Admission;

/// <summary>Runs the gate in virtual time, before a server that takes 0.1 ms for a small request and 20 ms for a megabyte.</summary>
[Trait("Category", "Unit")]
public sealed class FairGateTests
{
    private static readonly FlowId Busy = new("busy", 0);
    private static readonly FlowId Quiet = new("quiet", 0);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly VirtualTime _time = new();
    private FairGate _gate;
    private TimeSpan _distance;
    private MonotonicTime _serverFreeAt;

    public FairGateTests() => _gate = CreateGate(8192);

    [Theory]
    [InlineData(3000, 1, 0, 9000)]
    [InlineData(3000, 1, 80, 9000)]
    [InlineData(256, 1 << 20, 0, 30)]
    [InlineData(256, 1 << 20, 80, 30)]
    public void Flood_DelaysAQuietCallerLittle_AndKeepsTheServerBusy(int callers, int cost, int distanceMs, int minRate) => _time.Run(async () =>
    {
        _distance = TimeSpan.FromMilliseconds(distanceMs);
        var (flood, delays) = (FloodAsync(Busy, callers, cost), new List<double>());
        while (!flood.IsCompleted)
        {
            var started = _time.Now;
            Assert.True(await TryServeAsync(Quiet, 1));
            delays.Add((_time.Now - started).TotalMilliseconds);
            await Task.Delay(TimeSpan.FromMilliseconds(100), _time);
        }

        Assert.InRange(delays.Order().ElementAt(delays.Count / 2), 0, 50 + (2 * distanceMs));
        Assert.InRange(await flood, minRate, int.MaxValue);
    });

    [Theory]
    [InlineData(0, 0)]
    [InlineData(100, 4)]
    public void BackgroundWork_IsPaced_OnlyIfALightCallerIsDelayed(int delayMs, int seconds) => _time.Run(async () =>
    {
        for (var i = 0; i < 3; i++)
        {
            _serverFreeAt = _time.Now + TimeSpan.FromMilliseconds(delayMs);
            await TryServeAsync(Quiet, 1);
        }

        var started = _time.Now;
        await _gate.YieldAsync(64 << 20, default);
        Assert.Equal(seconds, (_time.Now - started).TotalSeconds, tolerance: 0.1);
    });

    [Fact]
    public void UnequalFloods_GetSimilarRates() => _time.Run(async () =>
    {
        var rates = await Task.WhenAll(FloodAsync(Busy, 500, 1), FloodAsync(Quiet, 2000, 1));
        Assert.InRange((double)rates[1] / rates[0], 1 / 1.5, 1.5);
    });

    [Fact]
    public void FullSlots_StillAdmitOtherFlowsAndKeepAlives_WithinABound() => _time.Run(async () =>
    {
        _gate = CreateGate(64);
        Assert.Equal(64 + 4, await FillAsync(Busy, WorkKind.Write));
        Assert.Equal(4, await FillAsync(Busy with { User = 1 }, WorkKind.Write));
        Assert.Equal(0, await FillAsync(Busy with { User = 2 }, WorkKind.Write));
        Assert.Equal(4, await FillAsync(Busy, WorkKind.Renewal));
        Assert.Equal(4, await FillAsync(Quiet, WorkKind.Write));
        Assert.Equal(0, await FillAsync(new("third", 0), WorkKind.Write));
        Assert.Null((await EnterAsync(Busy, WorkKind.FileStep)).Refusal);
    });

    [Fact]
    public void StuckLists_LeaveSlotsToOthers_AndTheNextIsRefusedByName() => _time.Run(async () =>
    {
        Assert.Equal(12, await FillAsync(Busy, WorkKind.Scan));
        Assert.Null((await EnterAsync(Quiet, WorkKind.Scan)).Refusal);

        var started = _time.Now;
        Assert.Contains("anonymous sends lists to the keyspace busy", (await EnterAsync(Busy, WorkKind.Scan)).Refusal, StringComparison.Ordinal);
        Assert.InRange(_time.Now - started, Timeout / 2, Timeout * 0.51);
    });

    [Fact]
    public void StuckRequest_DoesNotCloseItsWindowForGood() => _time.Run(async () =>
    {
        await EnterAsync(Busy, WorkKind.LargeWrite, 4 << 20);
        var next = EnterAsync(Busy, WorkKind.LargeWrite, 1 << 20);
        Assert.False(next.IsCompleted);
        Assert.Null((await next).Refusal);
    });

    [Fact]
    public void CancelledWaiter_ReturnsItsSlot_AndIdleFlowsAreForgotten() => _time.Run(async () =>
    {
        _gate = CreateGate(2);
        var first = await EnterAsync(Busy, WorkKind.LargeWrite, 4 << 20);
        using var cancellation = new CancellationTokenSource(TimeSpan.FromMilliseconds(10), _time);
        var waiting = _gate.EnterAsync(Busy, new ClaimsPrincipal(), WorkKind.LargeWrite, 1, Timeout, cancellation.Token).AsTask();
        Assert.Equal(new FlowStatus("busy", "anonymous", 1, 1, 0, 0), Assert.Single(_gate.List()));

        await Task.Delay(TimeSpan.FromMilliseconds(100), _time);
        Assert.True(waiting.IsCanceled);
        _gate.Exit(first, wasServed: true);
        await Task.Delay(TimeSpan.FromMinutes(1), _time);

        Assert.Empty(_gate.List());
        Assert.Equal(2, await FillAsync(Busy, WorkKind.Write));
    });

    [Fact]
    public void Allowance_OfOneKeyspace_IsNotUsedUpByAnother()
    {
        var allowance = new WriteAllowance();
        var put = Transaction.Of(Operation.Put(StoreKey.FromText("k"), new byte[1000]));
        Assert.InRange(Enumerable.Range(0, 1000).Count(_ => allowance.TryTake(new(1), put, _time.Now)), 60, 70);
        Assert.True(allowance.TryTake(new(2), put, _time.Now));
        Assert.True(allowance.TryTake(new(1), Transaction.Of(Operation.Grant(new LeaseId(1), Timeout)), _time.Now));
        Assert.False(allowance.TryTake(new(3), Transaction.Of(Operation.Put(StoreKey.FromText("k"), new byte[20_000])), _time.Now));
    }

    private FairGate CreateGate(int slots) => new(slots, maxScans: 16, _time, () => _distance);

    private Task<Ticket> EnterAsync(FlowId flow, WorkKind kind, int cost = 1) =>
        _gate.EnterAsync(flow, new ClaimsPrincipal(), kind, cost, Timeout, default).AsTask();

    /// <summary>Starts requests that never end, until one is refused.</summary>
    private async Task<int> FillAsync(FlowId flow, WorkKind kind)
    {
        var admitted = 0;
        while ((await EnterAsync(flow, kind)).Refusal is null)
        {
            admitted++;
        }

        return admitted;
    }

    /// <summary>Floods for ten seconds, and returns the rate of the last five.</summary>
    private async Task<int> FloodAsync(FlowId flow, int callers, int cost)
    {
        var (end, served) = (_time.Now + TimeSpan.FromSeconds(10), 0);
        await Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
        {
            while (_time.Now < end)
            {
                if (await TryServeAsync(flow, cost) && (end - _time.Now).TotalSeconds is > 0 and < 5)
                {
                    served++;
                }
            }
        }));
        return served / 5;
    }

    private async Task<bool> TryServeAsync(FlowId flow, int cost)
    {
        var ticket = await EnterAsync(flow, cost > 1 ? WorkKind.LargeWrite : WorkKind.Write, cost);
        if (ticket.Refusal is not null)
        {
            return false;
        }

        _serverFreeAt = (_serverFreeAt > _time.Now ? _serverFreeAt : _time.Now) + TimeSpan.FromMilliseconds(cost > 1 ? 20 : 0.1);
        await Task.Delay(_serverFreeAt - _time.Now + _distance + TimeSpan.FromMilliseconds(2), _time);
        _gate.Exit(ticket, wasServed: true);
        return true;
    }
}
