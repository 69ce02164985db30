using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.GrainDirectory;
using Orleans.Messaging;
using Orleans.Storage;
using Orleans.Streams;
using OrleansStore.Orleans.Clustering;
using OrleansStore.Orleans.Directories;
using OrleansStore.Orleans.Reminders;
using OrleansStore.Orleans.Streams;
using OrleansStore.Orleans.Tests.Support;

namespace OrleansStore.Orleans.Tests;

[Collection(StoreSilo.Collection), Trait("Category", "Integration")]
public sealed class ConfigurationTests(StoreSilo store)
{
    [Fact]
    public async Task SettingsOfTheManual_SelectAllProviders()
    {
        var page = await File.ReadAllTextAsync(Repository.PathOf("infra/docs/guides/orleans.md"));
        var json = page.Split("```json")[1].Split("```")[0].Replace("http://127.0.0.1:5101", store.Address, StringComparison.Ordinal);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json)));
        using var host = builder.UseOrleans().Build();

        await host.Services.GetRequiredService<IGrainStorage>().WriteStateAsync("s", GrainId.Create("cart", "1"), Cart.State("tea"));

        Assert.Single(await store.ListKeysAsync("orleans/state/billing/Default/"));
        Assert.IsType<MembershipTable>(host.Services.GetRequiredService<IMembershipTable>());
        Assert.IsType<StreamAdapter>(host.Services.GetRequiredKeyedService<IQueueAdapterFactory>("events"));
        Assert.IsType<ReminderTable>(host.Services.GetRequiredService<IReminderTable>());
        Assert.IsType<ActivationDirectory>(host.Services.GetRequiredKeyedService<IGrainDirectory>(GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY));
    }

    [Fact]
    public async Task Client_ReadsTheGateways_FromTheConfiguredStore()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine(
        [
            $"Orleans:ClusterId={StoreSilo.NewName()}", "Orleans:Clustering:ProviderType=OrleansStore",
            $"Orleans:Clustering:ConnectionString={store.Address};Timeout=60",
        ]);
        using var host = builder.UseOrleansClient().Build();

        Assert.Empty(await Assert.IsType<GatewayList>(host.Services.GetRequiredService<IGatewayListProvider>()).GetGateways());
    }

    [Fact]
    public async Task ServiceKey_SelectsAKeyedClient()
    {
        var (builder, service) = (Host.CreateEmptyApplicationBuilder(null), StoreSilo.NewName());
        builder.Configuration.AddCommandLine(
            ["Orleans:GrainStorage:Default:ProviderType=OrleansStore", "Orleans:GrainStorage:Default:ServiceKey=archive"]);
        builder.UseOrleans(silo => silo.UseLocalhostClustering(serviceId: service)).Services.AddKeyedSingleton("archive", store.Http.Namespace("archive"));
        using var host = builder.Build();

        await host.Services.GetRequiredService<IGrainStorage>().WriteStateAsync("s", GrainId.Create("cart", "1"), Cart.State("tea"));

        Assert.Single(await store.ListKeysAsync($"~archive/orleans/state/{service}/"));
    }

    [Theory]
    [InlineData("Keyspace=own", null, "own")]
    [InlineData("ServiceKey=first", 1, "shared")]
    [InlineData("servicekey=first KEYSPACE=own", 1, "own")]
    [InlineData("ServiceKey=first ConnectionName=second", 2, null)]
    [InlineData("ConnectionName=first ConnectionString=http://127.0.0.1:3", 3, null)]
    [InlineData("ConnectionName=first ConnectionString= Keyspace=", 1, "shared")]
    public void MoreSpecificSetting_Wins(string settings, int? port, string? keyspace)
    {
        var options = Read(settings);

        Assert.Equal((port, keyspace), (options.Client?.Endpoints.Single().Port, options.Keyspace));
    }

    [Theory]
    [InlineData("Token=secret", "Orleans:Reminders:Token is unknown")]
    [InlineData("ConnectionName=third", "Set ConnectionStrings:third")]
    [InlineData("ConnectionString=Token=secret", "It has no Endpoints")]
    [InlineData("ConnectionString=http://127.0.0.1:1;Token=secret;Timeout=soon", "Timeout must be")]
    public void Mistake_IsExplained_WithoutTheToken(string settings, string expected)
    {
        var error = Assert.Throws<OrleansConfigurationException>(() => Read(settings));

        Assert.Contains("Orleans:Reminders", error.Message, StringComparison.Ordinal);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("QueueCount=many", "Orleans:Streaming:events:QueueCount is 'many'")]
    [InlineData("Queues=4", "Queues is unknown")]
    [InlineData("QueueCount=0 Retention=00:00:00 SendTimeout=01:00:00 CacheBytes=5", "QueueCount is 0.*Retention is.*SendTimeout is.*CacheBytes is 5")]
    public void StreamSettings_AreValidated(string settings, string expected)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([.. $"ProviderType=OrleansStore {settings}".Split(' ').Select(setting => $"Orleans:Streaming:events:{setting}")]);
        using var host = builder.UseOrleansClient().Build();

        var error = Assert.Throws<OrleansConfigurationException>(() => host.Services.GetRequiredKeyedService<IQueueAdapterFactory>("events"));

        Assert.Matches(expected, error.Message);
    }

    private static OrleansStoreProviderOptions Read(string settings)
    {
        var configuration = new ConfigurationBuilder()
            .AddCommandLine(["ConnectionStrings:first=http://127.0.0.1:1;Keyspace=shared", "ConnectionStrings:second=http://127.0.0.1:2"])
            .AddCommandLine([.. settings.Split(' ').Select(static setting => $"Orleans:Reminders:{setting}")])
            .Build();
        var options = new OrleansStoreProviderOptions();
        new ProviderSection(configuration, configuration.GetSection("Orleans:Reminders"), new ServiceCollection()).Apply(options);
        return options;
    }
}
