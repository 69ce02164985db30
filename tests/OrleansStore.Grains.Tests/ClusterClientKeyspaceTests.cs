using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Service.Status;

namespace OrleansStore.Grains.Tests;

/// <summary>The same as <see cref="ClusterClientTests"/> in a keyspace.</summary>
[Collection(SharedClustersCollection.Name), Trait("Category", "Slow")]
public sealed class ClusterClientKeyspaceTests(SharedClusters shared) : SpanningBehaviour
{
    protected override IStore Store { get; } = ((GrainStore)shared.Clusters.Client(0)).InKeyspace(SharedClusters.Keyspace);

    [Fact]
    public async Task Watch_Fails_WhenItsKeyspaceIsDeleted()
    {
        const string Name = "watched";
        using var guard = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var service = shared.Clusters.Engine(0).Store;
        await service.PutKeyspaceAsync(new KeyspaceWish(Name) { Buckets = 1 }, guard.Token);
        var keyspace = ((GrainStore)shared.Clusters.Client(0)).InKeyspace(Name);
        await using var events = keyspace.WatchAsync(WatchRequest.ForRange(NamespaceId.Default), guard.Token).GetAsyncEnumerator(guard.Token);
        Assert.True(await events.MoveNextAsync());

        await service.DeleteKeyspaceAsync(Name, guard.Token);

        var failure = await Assert.ThrowsAsync<StoreException>(async () =>
        {
            while (await events.MoveNextAsync())
            {
                Assert.Equal(WatchEventKind.Progress, events.Current.Kind);
            }
        });
        Assert.Equal(ErrorCode.KeyspaceNotFound, failure.Code);
    }
}
