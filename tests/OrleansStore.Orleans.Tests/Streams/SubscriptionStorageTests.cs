using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.Storage;
using Orleans.Streams;
using OrleansStore.Client;
using OrleansStore.Orleans.State;
using OrleansStore.Orleans.Tests.Support;

namespace OrleansStore.Orleans.Tests.Streams;

[Collection(StoreSilo.Collection), Trait("Category", "Integration")]
public sealed class SubscriptionStorageTests(StoreSilo store)
{
    private readonly string _service = StoreSilo.NewName();

    [Theory]
    [InlineData("PubSubStore")]
    [InlineData("events")]
    public async Task Subscriptions_AreFoundAndKept_InTheStorageThatHadThem(string earlier)
    {
        using var before = Build(silo => silo.AddOrleansStoreGrainStorage(earlier));
        await before.Services.GetRequiredKeyedService<IGrainStorage>(earlier).WriteStateAsync("s", IdOf("old"), Cart.State("subscribed"));
        using var after = Build(silo => silo.AddOrleansStoreStreams("events").AddOrleansStoreGrainStorage("PubSubStore"));
        var (storage, state) = (after.Services.GetRequiredKeyedService<IGrainStorage>("events"), Cart.State());

        foreach (var (stream, expected) in new[] { ("old", "subscribed"), ("new", null) })
        {
            await storage.ReadStateAsync("s", IdOf(stream), state);
            Assert.Equal(expected, state.State!.Text);
            await storage.WriteStateAsync("s", IdOf(stream), state);
            await storage.ClearStateAsync("s", IdOf(stream), state);
            await storage.WriteStateAsync("s", IdOf(stream), state);
        }

        Assert.Equal(2, (await store.ListKeysAsync($"orleans/state/{_service}/{earlier}/")).Count);
    }

    [Fact]
    public void PubSubStoreInMemory_IsNotUsed()
    {
        using var host = Build(silo => silo.AddOrleansStoreStreams("events").AddMemoryGrainStorage("PubSubStore"));

        Assert.IsType<GrainStorage>(host.Services.GetRequiredKeyedService<IGrainStorage>("events"));
    }

    [Fact]
    public void ConfiguratorOfOrleans_TurnsStoredSubscriptionsOff()
    {
        using var host = Build(silo => silo.AddOrleansStoreStreams("events", null, orleans => orleans.ConfigureStreamPubSub(StreamPubSubType.ImplicitOnly)));

        Assert.Equal(StreamPubSubType.ImplicitOnly, host.Services.GetOptionsByName<StreamPubSubOptions>("events").PubSubType);
    }

    private static GrainId IdOf(string stream) => GrainId.Create("pubsubrendezvous", $"events/{stream}");

    private IHost Build(Action<ISiloBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<IStore>(store.Http).Configure<ClusterOptions>(cluster => cluster.ServiceId = _service);
        return builder.UseOrleans(silo => configure(silo.UseOrleansStoreClustering())).Build();
    }
}
