using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using OrleansStore.Client;

namespace OrleansStore.Extensions.Tests;

/// <summary>Most HTTP clients here send nothing. Their handler answers with the URL that service discovery has chosen.</summary>
[Trait("Category", "Integration")]
public sealed class ServiceDiscoveryTests : StoreTest
{
    private StoreServices Registry => ((HttpStore)Client).Services;

    [Fact]
    public async Task Requests_AreSpreadByWeight_AndFollowTheHealthOfTheInstances()
    {
        var http = CreateClients(Patient).CreateClient();
        await Registry.RegisterAsync(new("orders", "a", 81) { Address = "127.0.0.1", Weight = 200, Tags = ["blue"] });
        await using var second = await Registry.KeepRegisteredAsync(
            new("orders", "b", 82) { Address = "::1", Weight = 100, TimeToLive = TimeSpan.FromHours(1) });
        Assert.Equal(["http://127.0.0.1:81/x", "http://127.0.0.1:81/x", "http://[::1]:82/x"], await SendAsync(http, "http://orders/x", 3));
        Assert.Equal(["http://127.0.0.1:81/", "http://127.0.0.1:81/"], await SendAsync(http, "http://_blue.orders/", 2));

        // Aspire's issue 16400: a change during a refresh was lost.
        for (var i = 0; i < 21; i++)
        {
            await second.ReportAsync(i % 2 == 0 ? ServiceHealth.Critical : ServiceHealth.Passing);
        }

        await Until.TrueAsync("only a is used", async () => (await SendAsync(http, "http://orders/", 3)).All(static url => url == "http://127.0.0.1:81/"));
        await Registry.RegisterAsync(new("orders", "a", 83) { Address = "localhost", Metadata = new Dictionary<string, string> { ["scheme"] = "http" } });
        await Until.TrueAsync("a has moved", async () => await SendAsync(http, "https+http://orders/", 1) is ["http://localhost:83/"]);
    }

    [Fact]
    public async Task Request_ReachesARealServer_AndFailsWithoutAnInstance()
    {
        await Registry.RegisterAsync(new("orders", "a", Store.Address.Port));
        var http = Services(Patient, static services => services.AddOrleansStoreServiceDiscovery().AddHttpClient("orders").AddServiceDiscovery())
            .GetRequiredService<IHttpClientFactory>().CreateClient("orders");

        Assert.Contains("orders", await http.GetStringAsync(new Uri("http://orders/v1/services")));
        await Assert.ThrowsAsync<InvalidOperationException>(() => http.GetStringAsync(new Uri("http://billing/")));
    }

    [Fact]
    public async Task LastList_IsUsedWhileTheStoreIsAway_AlsoByANewHandler()
    {
        var clients = CreateClients(Patient);
        await Registry.RegisterAsync(new("orders", "a", 81) { Address = "127.0.0.1" });
        await SendAsync(clients.CreateClient("first"), "http://orders/", 1);

        Store.Disconnect();
        Assert.Equal(["http://127.0.0.1:81/"], await SendAsync(clients.CreateClient("second"), "http://orders/", 1));
        Assert.Equal(["http://localhost:1/"], await SendAsync(clients.CreateClient("second"), "http://localhost:1/", 1));
        await Assert.ThrowsAsync<StoreException>(() => SendAsync(CreateClients(Impatient).CreateClient(), "http://orders/", 1));

        Store.Reconnect();
        await Registry.RegisterAsync(new("orders", "a", 82) { Address = "127.0.0.1" });
        await Until.TrueAsync("a has moved", async () => await SendAsync(clients.CreateClient("first"), "http://orders/", 1) is ["http://127.0.0.1:82/"]);
    }

    [Fact]
    public async Task LiveRegistration_ComesBackWithItsStatus_AndGoesWhenItIsDisposedOf()
    {
        // The time to live is also the timeout of a heartbeat, so it is long, and the test skips to the next heartbeat.
        var clock = new SkippingClock();
        using var owner = new HttpStore(new StoreClientOptions { Endpoints = [Store.Address], Timeout = TimeSpan.FromMinutes(1) }, clock);
        var live = await owner.Services.KeepRegisteredAsync(new("orders", "a/1?", 81) { TimeToLive = TimeSpan.FromSeconds(45) });
        await live.ReportAsync(ServiceHealth.Warning, "slow");
        Assert.True(await Registry.DeregisterAsync("orders", "a/1?"));
        clock.Advance(TimeSpan.FromSeconds(15), movesDate: false);

        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var back = await Registry.WatchAsync("orders", timeout.Token).FirstAsync(static service => service.Instances is [{ Status: ServiceHealth.Warning }]);
        Assert.Equal(("127.0.0.1", "slow"), (back.Instances[0].Address, back.Instances[0].Checks[0].Output));

        await live.DisposeAsync();
        Assert.Empty(await Registry.ListAsync());
    }

    private static async Task<string[]> SendAsync(HttpClient http, string url, int count) =>
        [.. (await Task.WhenAll(Enumerable.Range(0, count).Select(_ => http.GetStringAsync(new Uri(url))))).Order(StringComparer.Ordinal)];

    private IHttpClientFactory CreateClients(string connectionString) => Services(connectionString, static services => services
        .AddSingleton<IConfiguration>(new ConfigurationBuilder().Build())
        .AddServiceDiscovery()
        .AddOrleansStoreServiceDiscovery()
        .ConfigureHttpClientDefaults(static http => http.AddServiceDiscovery().ConfigurePrimaryHttpMessageHandler(static () => new EchoHandler())))
        .GetRequiredService<IHttpClientFactory>();

    private sealed class EchoHandler : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage { Content = new StringContent(request.RequestUri!.AbsoluteUri) });
    }
}
