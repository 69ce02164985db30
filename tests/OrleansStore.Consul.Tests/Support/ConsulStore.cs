using System.Globalization;
using System.Net;
using System.Text;
using Consul;
using DnsClient;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Client;
using OrleansStore.Datacenters.Links;
using OrleansStore.Discovery;
using OrleansStore.Embedded;
using OrleansStore.Http;
using OrleansStore.Http.Hosting;
using OrleansStore.Http.Listening;

namespace OrleansStore.Consul.Tests.Support;

/// <summary>A real store of one datacenter in this process, with its HTTP API, the Consul front and DNS. Access control is on.</summary>
public sealed class ConsulStore : IAsyncLifetime, IDisposable
{
    /// <summary>DNS may read the services whose names begin with this.</summary>
    internal const string PublicPrefix = "public-";

    private readonly TestFolder _folder = new();
    private readonly List<WebApplication> _servers = [];
    private EmbeddedDatacenter _datacenter = null!;
    private ServiceRegistry _registry = null!;
    private string _httpEndpoint = "";

    internal string RootToken { get; } = AccessTokens.Create();

    internal string Endpoint { get; private set; } = "";

    internal IPEndPoint DnsEndpoint { get; } = new(IPAddress.Loopback, FreePorts.Take());

    /// <summary>A client with the root token.</summary>
    internal ConsulClient Client { get; private set; } = null!;

    /// <summary>A client with the root token, for requests that no library would send. Its paths are relative to <c>/v1/</c>.</summary>
    internal HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromMinutes(5) };

    /// <summary>A client of the store's own API with the root token.</summary>
    internal HttpStore Administrator { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(_folder.Child("root"), $"{TokenHash.Of(RootToken)}\n");
        var options = new EmbeddedOptions
        {
            Datacenter = "one",
            Peers = new Dictionary<string, PeerEndpoint> { ["one"] = new("127.0.0.1", FreePorts.Take()) },
            DataDirectory = _folder.Path,
            BucketCount = 2,
            Access = new() { Mode = AccessMode.On, RootTokenFile = _folder.Child("root") },
        };
        _datacenter = await EmbeddedDatacenter.StartAsync(options, NullLoggerFactory.Instance, TimeProvider.System);
        var (store, time) = (_datacenter.Store, TimeProvider.System);
        _registry = new ServiceRegistry(store, new RegistryOptions { CheckNetworks = [IPNetwork.Parse("127.0.0.1/32")] }, time, NullLoggerFactory.Instance);
        _httpEndpoint = (await ServeAsync(server => server.Listen(IPAddress.Loopback, 0), app => app.MapOrleansStore(store, new(), time))).Urls.First();
        Endpoint = (await ServeConsulAsync(new() { MaxAuthenticationFailures = 1000 })).Urls.First();
        await ServeAsync(server => server.ListenForConsulDns(DnsEndpoint), static _ => { }, services => services.AddConsulDns(store, _registry, time));
        Client = Connect(RootToken);
        (Http.BaseAddress, Http.DefaultRequestHeaders.Authorization) = (new Uri($"{Endpoint}/v1/"), new("Bearer", RootToken));
        Administrator = new HttpStore(new StoreClientOptions { Endpoints = [new(_httpEndpoint)], Token = RootToken, LearnsEndpoints = false });
        await Until.TrueAsync("the store is ready", () => store.NotReadyReason is null);
        await Until.TrueAsync("the keyspace exists", async () => (await SendAsync("GET", "kv/none")).Status == 404);
        await Administrator.Access.PutRoleAsync(new("dns") { Rules = [new("consul", Utf8($"_services/{PublicPrefix}"), KeyRights.Read)] });
        await Administrator.Access.GrantRolesAsync(AccessUser.AnonymousName, ["dns"]);
    }

    public async Task DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await server.StopAsync();
            await server.DisposeAsync();
        }

        await _registry.DisposeAsync();
        await _datacenter.DisposeAsync();
    }

    public void Dispose()
    {
        Client.Dispose();
        Administrator.Dispose();
        Http.Dispose();
        _folder.Dispose();
    }

    internal static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    internal ConsulClient Connect(string token) => new(config => (config.Address, config.Token) = (new Uri(Endpoint), token), null, h => h.UseProxy = false);

    internal LookupClient ConnectDns(bool useTcp = false, int udpBytes = 4096) => new(new LookupClientOptions(DnsEndpoint)
    {
        UseCache = false,
        UseTcpOnly = useTcp,
        ExtendedDnsBufferSize = udpBytes,
        AutoResolveNameServers = false,
        Timeout = TimeSpan.FromSeconds(30),
    });

    internal async Task<(int Status, string Body)> SendAsync(string method, string path, string? body = null)
    {
        using var request = new HttpRequestMessage(new(method), path) { Content = body is null ? null : new StringContent(body) };
        using var response = await Http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Creates a user who may write the keys with a prefix, and returns its token.</summary>
    internal async Task<string> CreateUserAsync(string name, string prefix)
    {
        await Administrator.Access.PutRoleAsync(new(name) { Rules = [new("consul", Utf8(prefix), KeyRights.Write)] });
        await Administrator.Access.PutUserAsync(name, [name]);
        return (await Administrator.Access.CreateCredentialAsync(name)).Token!;
    }

    /// <summary>Returns the sum of the series of a metric, as <c>/metrics</c> reports it.</summary>
    internal async Task<long> ReadMetricAsync(string name) => (await Http.GetStringAsync($"{_httpEndpoint}/metrics")).Split('\n')
        .Where(line => line.StartsWith($"orleansstore_consul_{name}", StringComparison.Ordinal))
        .Sum(static line => (long)double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));

    internal Task WaitForBlockedAsync(int count) =>
        Until.TrueAsync($"{count} queries wait", async () => await ReadMetricAsync("blocked") == count, seconds: 240);

    /// <summary>Starts another front.</summary>
    internal Task<WebApplication> ServeConsulAsync(HttpFacadeOptions limits, ServerTls? tls = null) => ServeAsync(
        server => server.Listen(IPAddress.Loopback, 0, endpoint => tls?.Protect(endpoint)),
        app => app.MapConsul(_datacenter.Store, _registry, limits, TimeProvider.System));

    private async Task<WebApplication> ServeAsync(Action<KestrelServerOptions> listen, Action<WebApplication> map, Action<IServiceCollection>? add = null)
    {
        var builder = StoreHttpServer.CreateBuilder(NullLoggerFactory.Instance);
        add?.Invoke(builder.Services);
        builder.WebHost.ConfigureKestrel(server =>
        {
            server.ConfigureOrleansStore();
            listen(server);
        });
        var app = builder.Build();
        _servers.Add(app);
        map(app);
        await app.StartAsync();
        return app;
    }
}

/// <summary>The tests that share one <see cref="ConsulStore"/>.</summary>
[CollectionDefinition(Name)]
public sealed class SharedStore : ICollectionFixture<ConsulStore>
{
    public const string Name = "Consul store";
}
