using System.Globalization;
using System.Net;
using System.Text;
using Consul;
using DnsClient;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Discovery;
using OrleansStore.Http;
using OrleansStore.Http.Listening;

namespace OrleansStore.Consul.Tests.Support;

/// <summary>A store with the Consul front and DNS. Access control is on.</summary>
public sealed class ConsulFixture : StoreFixture
{
    /// <summary>DNS may read the services whose names begin with this.</summary>
    internal const string PublicPrefix = "public-";

    private ServiceRegistry _registry = null!;

    public ConsulFixture() => (Names, BucketCount, Mode, ServesHttp) = (["one"], 2, AccessMode.On, false);

    internal string Endpoint { get; private set; } = "";

    internal IPEndPoint DnsEndpoint { get; } = new(IPAddress.Loopback, FreePorts.Take());

    /// <summary>A client with the root token.</summary>
    internal ConsulClient Client { get; private set; } = null!;

    /// <summary>A client with the root token, for requests that no library would send. Its paths are relative to <c>/v1/</c>.</summary>
    internal HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromMinutes(5) };

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        _registry = new ServiceRegistry(Store, new RegistryOptions { CheckNetworks = [IPNetwork.Parse("127.0.0.1/32")] }, Clock, NullLoggerFactory.Instance);

        // By default the HTTP API has a registry of its own, which allows no network and would compete for the checks.
        await Datacenters[0].ServeHttpAsync(new() { Registry = _registry });
        Endpoint = (await ServeConsulAsync(new() { MaxAuthenticationFailures = 1000, DefaultTimeout = RequestTimeout })).Urls.First();
        await Datacenters[0].ServeAsync(server => server.ListenForConsulDns(DnsEndpoint), _ => { }, services => services.AddConsulDns(Store, _registry, Clock));
        Client = Connect(RootToken);
        (Http.BaseAddress, Http.DefaultRequestHeaders.Authorization) = (new Uri($"{Endpoint}/v1/"), new("Bearer", RootToken));
        await Until.TrueAsync("the keyspace exists", async () => (await SendAsync("GET", "kv/none")).Status == 404);
        await Administrator.Access.PutRoleAsync(new("dns") { Rules = [new("consul", Utf8($"_services/{PublicPrefix}"), KeyRights.Read)] });
        await Administrator.Access.GrantRolesAsync(AccessUser.AnonymousName, ["dns"]);
    }

    public override async Task DisposeAsync()
    {
        Client.Dispose();
        Http.Dispose();
        await Datacenters[0].StopServersAsync();
        await _registry.DisposeAsync();
        await base.DisposeAsync();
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
    internal async Task<long> ReadMetricAsync(string name) => (await Http.GetStringAsync($"{Addresses[0]}metrics")).Split('\n')
        .Where(line => line.StartsWith($"orleansstore_consul_{name}", StringComparison.Ordinal))
        .Sum(static line => (long)double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));

    internal Task WaitForBlockedAsync(int count) =>
        Until.TrueAsync($"{count} queries wait", async () => await ReadMetricAsync("blocked") == count, seconds: 240);

    /// <summary>Starts another front.</summary>
    internal Task<WebApplication> ServeConsulAsync(HttpFacadeOptions limits, ServerTls? tls = null) => Datacenters[0].ServeAsync(
        server => server.Listen(IPAddress.Loopback, 0, endpoint => tls?.Protect(endpoint)), app => app.MapConsul(Store, _registry, limits, Clock));

    /// <summary>Starts another front, to which every caller appears to come from the given address, and returns its endpoint.</summary>
    internal async Task<string> ServeMachineAsync(string address)
    {
        var front = await Datacenters[0].ServeAsync(server => server.Listen(IPAddress.Loopback, 0), app =>
        {
            app.Use((http, next) =>
            {
                http.Connection.RemoteIpAddress = IPAddress.Parse(address);
                return next(http);
            });
            app.MapConsul(Store, _registry, new() { DefaultTimeout = RequestTimeout }, Clock);
        });
        return front.Urls.First();
    }
}
