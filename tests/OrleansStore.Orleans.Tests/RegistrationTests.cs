using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.GrainDirectory;
using Orleans.Serialization;
using Orleans.Storage;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Orleans.Tests.Support;
using OrleansStore.Orleans.TestSilo;

namespace OrleansStore.Orleans.Tests;

[Collection(StoreSilo.Collection), Trait("Category", "Integration")]
public sealed class RegistrationTests(StoreSilo store)
{
    [Fact]
    public async Task Grain_KeepsStateAndReminders_InTheStoreOfItsOwnSilo()
    {
        var key = StoreSilo.NewName();
        var ledger = store.Services.GetRequiredService<IGrainFactory>().GetGrain<ILedgerGrain>(key);

        await ledger.AppendAsync("tea");
        await ledger.StartReminderAsync();

        await Until.TrueAsync("the reminder has ticked", async () => (await ledger.ReadAsync()).Ticks > 0);
        await ledger.StopReminderAsync();
        Assert.Equal(["tea"], (await ledger.ReadAsync()).Entries);
        Assert.Equal(2, (await store.ListKeysAsync($"orleans/state/default/Default/ledger/{key}/")).Count);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Silo_UsesTheStoreOfAnotherSiloOfItsCluster()
    {
        var (port, grain) = (FreePorts.Take(2), Entries.NewGrain());
        var builder = Host.CreateEmptyApplicationBuilder(null).UseOrleans(silo => silo
            .UseLocalhostClustering(port, port + 1, new IPEndPoint(IPAddress.Loopback, store.SiloPort))
            .AddOrleansStoreGrainStorageAsDefault(options => options.Keyspace = "default")
            .AddOrleansStoreGrainDirectory("named")
            .UseOrleansStoreReminders());
        builder.Services.AddOrleansStoreClient(client => client.Timeout = TimeSpan.FromMinutes(1));
        using var host = builder.Build();
        await host.StartAsync();
        var remaining = store.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        var (read, address) = (Cart.State(), new GrainAddress { GrainId = grain, SiloAddress = remaining, ActivationId = ActivationId.NewId() });

        await host.Services.GetRequiredService<IGrainStorage>().WriteStateAsync("s", grain, Cart.State("tea"));
        await host.Services.GetRequiredKeyedService<IGrainDirectory>("named").Register(address);

        await host.StopAsync();
        await store.Services.GetRequiredService<IGrainStorage>().ReadStateAsync("s", grain, read);
        Assert.Equal("tea", read.State!.Text);
        Assert.Equal(address, await store.Services.GetRequiredKeyedService<IGrainDirectory>("named").Lookup(grain));
    }

    [Fact]
    public async Task Failure_ReachesAClusterClient_WithItsCode()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        using var client = builder.UseOrleansClient(orleans => orleans.UseLocalhostClustering(store.GatewayPort)).Build();
        await client.StartAsync();
        var ledger = client.Services.GetRequiredService<IGrainFactory>().GetGrain<ILedgerGrain>(StoreSilo.NewName());
        await ledger.AppendAsync("tea");
        var key = (await store.ListKeysAsync("orleans/state/")).Single(each => each.Contains(ledger.GetPrimaryKeyString(), StringComparison.Ordinal));
        await store.Http.PutTextAsync(key, "not a state").ThrowIfNotApplied();

        var error = await Assert.ThrowsAsync<OrleansException>(ledger.ReadAsync);

        Assert.Equal(ErrorCode.UnsupportedFormat, error.GetStoreErrorCode());
        await client.StopAsync();
    }

    [Fact]
    public async Task Options_SelectTheSerializer_AndReachTheClient()
    {
        var (options, handlers) = (store.ClientOptions(), 0);
        options.ConfigureHandler = _ => handlers++;
        var serializer = new OrleansGrainStorageSerializer(store.Services.GetRequiredService<Serializer>());
        using var host = Build(silo => silo.AddOrleansStoreGrainStorage("binary", own => (own.Client, own.GrainStorageSerializer) = (options, serializer)));

        await host.Services.GetRequiredKeyedService<IGrainStorage>("binary").WriteStateAsync("s", GrainId.Create("cart", "1"), new GrainState<int>(42));

        Assert.Equal(serializer.Serialize(42).ToArray(), (await store.Http.GetAsync("orleans/state/default/binary/cart/1/s"))!.Value.ToArray());
        Assert.Equal(1, handlers);
    }

    [Theory]
    [InlineData("no store", "No store is configured for OrleansStore reminders")]
    [InlineData("no endpoints", "Endpoints is empty")]
    [InlineData("bad keyspace", "The options of OrleansStore reminders are invalid")]
    [InlineData("clustering over grains", "cannot work before OrleansStore clustering")]
    [InlineData("directory over grains", "cannot work before OrleansStore grain directory")]
    public async Task Start_ExplainsAWrongConfiguration(string mistake, string expected)
    {
        using var host = Build(silo => _ = mistake switch
        {
            "no store" => silo.UseOrleansStoreReminders(),
            "no endpoints" => silo.UseOrleansStoreReminders(options => options.Client = new()),
            "bad keyspace" => silo.UseOrleansStoreReminders(options => (options.Client, options.Keyspace) = (store.ClientOptions(), "a/b")),
            "clustering over grains" => silo.UseOrleansStoreClustering().ConfigureServices(services => services.AddOrleansStoreClient()),
            _ => silo.UseOrleansStoreGrainDirectoryAsDefault().ConfigureServices(services => services.AddOrleansStoreClient()),
        });

        var error = await Assert.ThrowsAsync<OrleansConfigurationException>(() => host.StartAsync());

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    private static IHost Build(Action<ISiloBuilder> configure)
    {
        var port = FreePorts.Take(2);
        return Host.CreateEmptyApplicationBuilder(null).UseOrleans(silo => configure(silo.UseLocalhostClustering(port, port + 1))).Build();
    }
}
