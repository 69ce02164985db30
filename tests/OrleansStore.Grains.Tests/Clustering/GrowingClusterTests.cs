using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Balancing;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Clustering;
using OrleansStore.Grains.Hosting;
using OrleansStore.Grains.Placement;
using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Requests;

namespace OrleansStore.Grains.Tests.Clustering;

/// <summary>A test cluster, with Orleans' own clustering provider, that grows by a silo with its own folder.</summary>
[Trait("Category", "Slow")]
public sealed class GrowingClusterTests
{
    [Fact]
    public async Task NewSilo_GetsReplicasFromTheBalancerGrain_AndServesThemThroughItsBucketGrains()
    {
        using var folder = new TestFolder();
        await using var cluster = CreateCluster(folder);
        await cluster.DeployAsync();
        var options = new GrainStoreOptions { Timeout = TimeSpan.FromSeconds(50) };
        var store = new GrainStore(cluster.Client, options);
        var keys = Enumerable.Range(0, 32).Select(i => $"key-{i}").ToList();
        await Task.WhenAll(keys.Select(async key => await store.PutTextAsync(key, key).ThrowIfNotApplied()));
        var content = new byte[3 << 20];
        new Random(1).NextBytes(content);
        await store.Files.WriteAsync("file", content);

        var added = await cluster.StartAdditionalSiloAsync();

        var (first, second) = (CallsOf(cluster.Primary!), CallsOf(added));
        await Until.TrueAsync("a request reaches a grain of the new silo", async () =>
        {
            foreach (var key in keys)
            {
                Assert.Equal(key, await store.GetTextAsync(key));
            }

            return second.Any(call => call.Interface == typeof(IBucketReplicaGrain));
        });
        Assert.All(second.Where(call => call.Interface == typeof(IBucketReplicaGrain)), call => Assert.EndsWith("+dc1-2", call.Key, StringComparison.Ordinal));
        Assert.Contains(first, call => call.Interface == typeof(IBalancerGrain));

        var near = new GrainStore(cluster.GetSiloServiceProvider(added.SiloAddress).GetRequiredService<IClusterClient>(), options);
        await using var events = near.WatchPrefixAsync("key-", CancellationToken.None).GetAsyncEnumerator();
        Assert.True(await events.MoveNextAsync());
        Assert.Equal(content, await near.Files.ReadAllBytesAsync("file"));

        // A caller cannot register an address at which no silo waits to join.
        var answer = await cluster.Client.GetGrain<ISiblingGrain>(0).AdmitAsync($"{added.GatewayAddress.Endpoint}");
        Assert.Contains("leads to another silo", answer.Refusal, StringComparison.Ordinal);

        CallLog CallsOf(SiloHandle silo) =>
            cluster.GetSiloServiceProvider(silo.SiloAddress).GetServices<IIncomingGrainCallFilter>().OfType<CallLog>().Single();
    }

    [Fact]
    public async Task Transfer_IsForwardedToTheSiloOfTheReplica_EvenAfterAFailedCall_AndIsUnavailableWithoutThatSilo()
    {
        using var folder = new TestFolder();
        await using var cluster = CreateCluster(folder);
        await cluster.DeployAsync();
        var added = await cluster.StartAdditionalSiloAsync();
        var services = cluster.GetSiloServiceProvider(cluster.Primary!.SiloAddress);
        var (grains, store) = (services.GetRequiredService<BucketGrains>(), services.GetRequiredService<IStoreService>());
        await Until.TrueAsync("buckets have moved to the new silo", () => ListMoved().Count == 4 && grains.Replicas!.Moves is { IsComplete: true });
        var (bucket, sibling) = (ListMoved()[0], grains.Replicas!.Placement.Topology.FindSilo("dc1-2")!);

        // No replica answers for a bucket that does not exist. Requests then avoid the grains of that silo for a while.
        Assert.Null(await grains.ExecuteAsync(sibling, new BucketId(1000), []));
        Assert.False(grains.CanReach(sibling));
        Assert.Equal("dc1-2", (await TransferAsync()).Leader);

        await cluster.StopSiloAsync(added);
        await Until.TrueAsync("the silo has left the cluster", () => services.GetRequiredService<SiloLocator>().Find(sibling) is null);
        var refusal = await Assert.ThrowsAsync<StoreException>(TransferAsync);
        Assert.Equal((ErrorCode.Unavailable, true), (refusal.Code, refusal.IsTransient));

        List<BucketId> ListMoved() => grains.Replicas is { Placement: var map } silo ? [.. map.Buckets.Where(each => !map.IsHeldBy(each, silo.Local))] : [];

        async Task<BucketDetails> TransferAsync() =>
            await store.ExecuteAsync(new BucketTransferRequest(bucket.Number, "dc1"), new(TimeSpan.FromSeconds(20), new()), CancellationToken.None);
    }

    private static TestCluster CreateCluster(TestFolder folder)
    {
        var builder = new TestClusterBuilder(1);
        (builder.Options.ClusterId, builder.Options.ServiceId, builder.Options.ConfigureFileLogging) = ("dc1", "orleansstore", false);
        (builder.Options.BaseSiloPort, builder.Options.BaseGatewayPort) = (FreePorts.Take(2), FreePorts.Take(2));
        builder.Options.ConnectionTransport = ConnectionTransportType.TcpSocket;
        (builder.Properties["store:folder"], builder.Properties["store:seed"]) = (folder.Path, $"{builder.Options.BaseGatewayPort}");
        return builder.AddSiloBuilderConfigurator<Configurator>().Build();
    }

    private sealed class CallLog : ConcurrentQueue<(Type Interface, string Key)>, IIncomingGrainCallFilter
    {
        public async Task Invoke(IIncomingGrainCallContext context)
        {
            await context.Invoke();
            if (context.Result is not (null or false))
            {
                Enqueue((context.Request.GetInterfaceType(), $"{context.TargetId.Key}"));
            }
        }
    }

    private sealed class Configurator : ISiloConfigurator
    {
        public void Configure(ISiloBuilder silo) => silo.AddIncomingGrainCallFilter(new CallLog()).AddOrleansStoreMetadata().AddOrleansStore(store =>
        {
            (store.DataDirectory, store.BucketCount) = (Path.Join(silo.Configuration["store:folder"], Path.GetRandomFileName()), 8);
            store.Seeds = [new PeerEndpoint("127.0.0.1", int.Parse(silo.Configuration["store:seed"]!, CultureInfo.InvariantCulture))];
            store.Links = new() { SilenceTimeout = TimeSpan.FromSeconds(15), BulkStallTimeout = TimeSpan.FromSeconds(15) };
        });
    }
}
