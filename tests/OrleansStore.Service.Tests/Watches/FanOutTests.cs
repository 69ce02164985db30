using OrleansStore.Service.Tests.Routing;
using OrleansStore.Service.Watches;

namespace OrleansStore.Service.Tests.Watches;

[Trait("Category", "Unit")]
public sealed class FanOutTests
{
    [Fact]
    public void OtherWork_RunsBeforeMostWatchesAreWoken_AndAllAreWokenInEachRound() => new VirtualTime().Run(async () =>
    {
        var (fanOut, feed) = (new FanOut(), new BucketFeed(new BucketId(0)));
        var watches = Enumerable.Range(0, 20 * FanOut.Step)
            .Select(_ => new Watch(new KeyRange(NamespaceId.Default), new StoreId(1), [new(feed)], static child => new(child)) { UsesTimedTokens = () => true })
            .ToList();
        for (var round = 0; round < 2; round++)
        {
            var waits = watches.ConvertAll(static watch => watch.WaitAsync(CancellationToken.None).AsTask());

            watches.ForEach(watch => watch.Call(0, fanOut));
            await Task.Yield();

            Assert.InRange(waits.Count(static wait => wait.IsCompleted), 0, FanOut.Step);
            await Task.WhenAll(waits);
            Assert.All(watches, static watch => Assert.True(watch.TryTake(out _)));
        }
    });
}
