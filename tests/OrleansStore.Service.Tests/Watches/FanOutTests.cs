using OrleansStore.Service.Tests.Routing;
using OrleansStore.Service.Watches;

namespace OrleansStore.Service.Tests.Watches;

[Trait("Category", "Unit")]
public sealed class FanOutTests
{
    private readonly VirtualTime _time = new();
    private readonly FanOut _fanOut;
    private readonly List<Watch> _watches;

    public FanOutTests()
    {
        var feed = new BucketFeed(new BucketId(0));
        _fanOut = new FanOut(_time);
        _watches = [.. Enumerable.Range(0, 20 * FanOut.Step).Select(_ =>
            new Watch(new KeyRange(NamespaceId.Default), new StoreId(1), [new(feed)], static child => new(child)))];
    }

    [Fact]
    public void OtherWork_RunsBeforeMostWatchesAreWoken_AndAllAreWokenInEachRound() => _time.Run(async () =>
    {
        for (var round = 0; round < 2; round++)
        {
            var waits = CallAll();
            await Task.Yield();

            Assert.InRange(waits.Count(static wait => wait.IsCompleted), 0, FanOut.Step);
            await Task.WhenAll(waits);
            Assert.All(_watches, static watch => Assert.True(watch.TryTake(out _)));
        }
    });

    [Theory, InlineData(0, 0), InlineData(5, 5), InlineData(300, 20)]
    public void NextRound_WaitsAsLongAsTheLastOneTook_UpToALimit(int roundMilliseconds, int restMilliseconds) => _time.Run(async () =>
    {
        var began = _time.Now;
        var waits = CallAll();
        await waits[0];
        Assert.Equal(began, _time.Now);
        _time.Spend(TimeSpan.FromMilliseconds(roundMilliseconds));
        await Task.WhenAll(waits);
        Assert.All(_watches, static watch => Assert.True(watch.TryTake(out _)));

        var ended = _time.Now;
        await Task.WhenAll(CallAll());

        Assert.Equal(TimeSpan.FromMilliseconds(restMilliseconds), _time.Now - ended);
    });

    private List<Task> CallAll()
    {
        var waits = _watches.ConvertAll(static watch => watch.WaitAsync(CancellationToken.None).AsTask());
        _watches.ForEach(watch => watch.Call(0, _fanOut));
        return waits;
    }
}
