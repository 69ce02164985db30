using System.Reflection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Links;

namespace OrleansStore.Grains.Tests.Links;

/// <summary>The search for the link holder among three gateways. Key k leads to gateway k modulo 3.</summary>
[Trait("Category", "Unit")]
public sealed class GatewaySelectorTests
{
    private const int Gateways = 3;

    private readonly SteppedTime _time = new();
    private readonly List<long> _probed = [];
    private Func<long, ValueTask<bool>> _holdsLinks = static _ => new(false);

    [Fact]
    public void Selector_FollowsTheLinkHolder()
    {
        var selector = Create();
        foreach (var holder in (int[])[2, 0, 1, 0])
        {
            _holdsLinks = gateway => new(gateway == holder);
            Assert.Equal(holder, GatewayOf(selector.Select()));
            _time.Advance(GatewaySelector.Interval);
        }
    }

    [Fact]
    public void Selector_ChecksOncePerInterval_WhenItHasTheLinkHolder()
    {
        _holdsLinks = static _ => new(true);
        var selector = Create();

        selector.Select();
        selector.Select();
        _time.Advance(GatewaySelector.Interval);
        selector.Select();

        Assert.Equal([0L, 0L], _probed);
    }

    [Fact]
    public void Selector_SkipsGatewaysThatFail()
    {
        _holdsLinks = static gateway => gateway == 2 ? new(true) : ValueTask.FromException<bool>(new TimeoutException());

        Assert.Equal(2, GatewayOf(Create().Select()));
    }

    [Fact]
    public void Selector_KeepsItsGateway_WhileASearchWaits()
    {
        _holdsLinks = static gateway => gateway == 0 ? new(false) : new(new TaskCompletionSource<bool>().Task);
        var selector = Create();

        selector.Select();
        _time.Advance(GatewaySelector.MaxInterval);

        Assert.Equal(0, GatewayOf(selector.Select()));
        Assert.Equal([0L, 1L], _probed);
    }

    [Fact]
    public void Selector_KeepsItsGatewayAndBacksOff_WhenTheSilosLackTheMethod()
    {
        _holdsLinks = static _ => throw new TypeLoadException();
        var selector = Create();

        for (var second = 0; second < 3600; second++)
        {
            Assert.Equal(0, GatewayOf(selector.Select()));
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.InRange(_probed.Count / (Gateways + 1), 60, 65);
        Assert.Equal(GatewaySelector.KeyCount, _probed.Distinct().Count());
    }

    [Fact]
    public void Selector_MakesNoCall_WhenThereIsOneGateway()
    {
        Create(gatewayCount: 1).Select();

        Assert.Empty(_probed);
    }

    private static long GatewayOf(IPeerGatewayGrain grain) => ((FakeGrain)grain).Key % Gateways;

    private GatewaySelector Create(int gatewayCount = Gateways) => new("dc2", CreateGrain, gatewayCount, _time, NullLogger.Instance);

    private IPeerGatewayGrain CreateGrain(long key)
    {
        var grain = DispatchProxy.Create<IPeerGatewayGrain, FakeGrain>();
        ((FakeGrain)grain).Key = key;
        ((FakeGrain)grain).HoldsLinks = () =>
        {
            _probed.Add(key);
            return _holdsLinks(key % Gateways);
        };
        return grain;
    }

    /// <summary>A gateway grain for a caller that uses only <see cref="IPeerGatewayGrain.HoldsLinksAsync"/>.</summary>
    public class FakeGrain : DispatchProxy
    {
        public long Key { get; set; }

        public Func<ValueTask<bool>> HoldsLinks { get; set; } = static () => default;

#pragma warning disable CA2012 // The proxy unboxes the task, and its caller awaits it once.
        protected override object Invoke(MethodInfo? targetMethod, object?[]? args) => HoldsLinks();
#pragma warning restore CA2012
    }
}
