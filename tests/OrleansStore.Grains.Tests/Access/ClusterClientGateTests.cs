using Microsoft.Extensions.DependencyInjection;
using Orleans.Core.Internal;
using OrleansStore.Client;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;
using OrleansStore.Grains.Buckets;
using OrleansStore.Service.Access.Audit;

namespace OrleansStore.Grains.Tests.Access;

/// <summary>A cluster client cannot bypass access control through bucket grains or the watches and transfers of other callers.</summary>
[Collection(ProtectedClusterCollection.Name), Trait("Category", "Integration")]
public sealed class ClusterClientGateTests(ProtectedCluster cluster)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Theory, InlineData(AccessMode.Off), InlineData(AccessMode.Audit)]
    public Task ReleasedBucketMethods_KeepWorking_ButTheReplicaIsClosedInEveryMode(AccessMode mode) => cluster.InModeAsync(mode, async () =>
    {
        cluster.Audit.Clear();

        Assert.NotEmpty(await cluster.Client.GetGrain<IBucketGrain>(0).LocateAsync());
        Assert.Equal(mode == AccessMode.Audit, cluster.Audit.Any(entry => entry is { Kind: AuditEventKind.WouldRefuse, Operation: "grain-call" }));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(async () => await cluster.Client.GetGrain<IBucketReplicaGrain>(0).ExecuteAsync([]));
    });

    [Fact]
    public async Task BucketGrain_CannotBeDeactivated_AndARefusedCallLeavesNoActivation()
    {
        var activations = cluster.Silo.GetRequiredService<BucketGrains>();
        var before = activations.Count;
        var unused = cluster.Client.GetGrain<IBucketGrain>((long)new BucketId(999).Packed);

        await Assert.ThrowsAsync<UnauthorizedAccessException>(async () => await unused.AsReference<IGrainManagementExtension>().DeactivateOnIdle());

        await Until.TrueAsync("the activation is gone", () => activations.Count <= before);
    }

    [Fact]
    public async Task Download_CannotBeRead_ByAnotherCaller()
    {
        await cluster.Store(isInSilo: true, cluster.Tokens["owner"]).Files.WriteAsync("a/private", "secret"u8.ToArray());
        var (key, read) = (Guid.NewGuid(), new ReadFile("a/private", Offset: 0, Version: null, new ReadTerms()));
        var own = cluster.Silo.GetRequiredService<IGrainFactory>().GetGrain<IDownloadGrain>(key);
        await own.OpenAsync(new SecretToken(cluster.Tokens["reader"]), "default", read, Patience);

        await Assert.ThrowsAsync<UnauthorizedAccessException>(async () => await cluster.Client.GetGrain<IDownloadGrain>(key).NextAsync());

        Assert.Equal("secret"u8.ToArray(), Assert.Single((await own.NextAsync()).Result!.Pieces).ToArray());
    }

    [Fact]
    public async Task Watch_CannotBeReadOrEnded_ByAnotherCaller()
    {
        var (key, token) = (Guid.NewGuid(), new SecretToken(cluster.Tokens["reader"]));
        var (request, silo) = (WatchRequest.ForKey("a/private"), cluster.Silo.GetRequiredService<IGrainFactory>());
        await using var events = silo.GetGrain<IWatchGrain>(key).WatchAsync(token, "default", request).GetAsyncEnumerator();
        Assert.True(await events.MoveNextAsync());

        var foreign = cluster.Client.GetGrain<IWatchGrain>(key);
        await Assert.ThrowsAsync<UnauthorizedAccessException>(async () => await foreign.WatchAsync(token, "default", request).FirstAsync());
        await Assert.ThrowsAsync<UnauthorizedAccessException>(async () => await foreign.AsReference<IGrainManagementExtension>().DeactivateOnIdle());
        await Assert.ThrowsAsync<UnauthorizedAccessException>(async () =>
            await foreign.AsReference<IAsyncEnumerableGrainExtension>().DisposeAsync(Guid.NewGuid()));

        // Code in a silo reaches the grain, but gets a watch of its own, by its own token.
        var second = await silo.GetGrain<IWatchGrain>(key).WatchAsync(new SecretToken("malformed"), "default", request).Take(2).ToListAsync();
        Assert.Equal(ErrorCode.Unauthenticated, Assert.Single(second).Refusal);

        (await cluster.Store(isInSilo: true, cluster.Tokens["owner"]).PutTextAsync("a/private", "1")).ThrowIfNotApplied();
        while (events.Current.Result!.Kind != WatchEventKind.Change)
        {
            Assert.True(await events.MoveNextAsync().AsTask().WaitAsync(Patience));
        }
    }
}
