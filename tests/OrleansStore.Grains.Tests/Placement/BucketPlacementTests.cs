using Orleans.TestingHost;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Hosting;
using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.Grains.Tests.Placement;

[Trait("Category", "Slow")]
public sealed class BucketPlacementTests
{
    [PostgresFact]
    public async Task Grains_AreSpreadEvenly_OverTheSilosOfACluster_AndEachHasOnePlace()
    {
        await using var server = await PostgresServer.StartAsync();
        var database = await server.CreateStoreAsync();
        var builder = new InProcessTestClusterBuilder(2);
        builder.ConfigureSilo((_, silo) => silo.AddOrleansStore(store => (store.Datacenter, store.Postgres) = ("dc1", database)));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();

        var places = new List<string>();
        for (var bucket = 0; bucket < 64; bucket++)
        {
            var grain = cluster.Client.GetGrain<IBucketGrain>(bucket);
            var place = await grain.LocateAsync();
            Assert.Equal(place, await grain.LocateAsync());
            places.Add(place);
        }

        Assert.Equal([32, 32], places.GroupBy(place => place).Select(group => group.Count()));
        await cluster.StopAllSilosAsync();
    }
}
