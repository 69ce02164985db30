using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Client;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded;
using OrleansStore.Etcd.Calls;
using OrleansStore.Http;
using OrleansStore.Http.Hosting;
using OrleansStore.Http.Listening;
using OrleansStore.Service;

namespace OrleansStore.Etcd.Tests.Support;

/// <summary>A real store of one datacenter in this process, with its HTTP API. Each test starts the etcd fronts that it needs.</summary>
public class EtcdStore : IAsyncLifetime, IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly List<WebApplication> _servers = [];
    private readonly List<EmbeddedDatacenter> _others = [];
    private EmbeddedDatacenter _datacenter = null!;
    private int _names;

    internal string RootToken { get; } = AccessTokens.Create();

    internal IStoreService Store => _datacenter.Store;

    internal Uri HttpEndpoint { get; private set; } = null!;

    /// <summary>A client of the HTTP API with the root token.</summary>
    internal HttpStore Administrator { get; private set; } = null!;

    /// <summary>The address of a front for the keyspace <c>etcd</c>.</summary>
    internal Uri Endpoint { get; private set; } = null!;

    protected virtual AccessMode Mode => AccessMode.Off;

    protected virtual IReadOnlyList<string> OtherDatacenters => [];

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(_folder.Child("root"), $"{TokenHash.Of(RootToken)}\n");
        string[] names = ["one", .. OtherDatacenters];
        var peers = names.ToDictionary(static name => name, static _ => new PeerEndpoint("127.0.0.1", FreePorts.Take()));
        var options = names.Select(name => new EmbeddedOptions
        {
            Datacenter = name,
            Peers = peers,
            DataDirectory = _folder.Path,
            BucketCount = 1,
            Access = new() { Mode = Mode, RootTokenFile = _folder.Child("root"), AuditLogFile = _folder.Child($"audit-{name}.log") },
        });
        var started = await Task.WhenAll(options.Select(static each => EmbeddedDatacenter.StartAsync(each, NullLoggerFactory.Instance, TimeProvider.System)));
        _datacenter = started[0];
        _others.AddRange(started.Skip(1));
        var http = await StartAsync(server => server.Listen(IPAddress.Loopback, 0), _ => { }, app => app.MapOrleansStore(Store, new(), TimeProvider.System));
        HttpEndpoint = new Uri(http.Urls.First());
        Endpoint = new Uri((await ServeAsync(OptionsFor("etcd"))).Urls.First());
        Administrator = new HttpStore(new StoreClientOptions { Endpoints = [HttpEndpoint], Token = RootToken, LearnsEndpoints = false });
        await Until.TrueAsync("the store is ready", () => Store.NotReadyReason is null);
        await Until.TrueAsync("the store has the newest feature level", async () => !(await Store.GetVersionAsync()).IsPending);
    }

    public async Task DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await server.StopAsync();
            await server.DisposeAsync();
        }

        await StopOtherDatacentersAsync();
        await _datacenter.DisposeAsync();
    }

    public void Dispose()
    {
        Administrator.Dispose();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    internal static EtcdOptions OptionsFor(string keyspace) =>
        new(keyspace, new()) { Timeout = TimeSpan.FromSeconds(50), ProgressInterval = TimeSpan.FromMilliseconds(50) };

    /// <summary>Returns a name that no other test uses.</summary>
    internal string NewName() => $"test-{Interlocked.Increment(ref _names):000}";

    /// <summary>Connects to the front of <see cref="Endpoint"/>, with a new key prefix.</summary>
    internal Connection Connect(string? token = null) => new(Endpoint, $"{NewName()}/", token);

    internal Task<WebApplication> ServeAsync(EtcdOptions options, ServerTls? tls = null) => StartAsync(
        server => server.ListenForEtcd(new(IPAddress.Loopback, 0), tls), services => services.AddEtcd(Store, options, TimeProvider.System), EtcdServer.MapEtcd);

    internal async Task StopOtherDatacentersAsync()
    {
        await Task.WhenAll(_others.Select(static other => other.DisposeAsync().AsTask()));
        _others.Clear();
    }

    internal async Task<string> ReadAuditLogAsync()
    {
        using var reader = new StreamReader(new FileStream(_folder.Child("audit-one.log"), FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return await reader.ReadToEndAsync();
    }

    private async Task<WebApplication> StartAsync(Action<KestrelServerOptions> listen, Action<IServiceCollection> addServices, Action<WebApplication> map)
    {
        var builder = StoreHttpServer.CreateBuilder(NullLoggerFactory.Instance);
        addServices(builder.Services);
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

/// <summary>The same store with access control on.</summary>
public sealed class GuardedEtcdStore : EtcdStore
{
    protected override AccessMode Mode => AccessMode.On;
}

/// <summary>The same store with two more datacenters.</summary>
public sealed class ReplicatedEtcdStore : EtcdStore
{
    protected override IReadOnlyList<string> OtherDatacenters => ["two", "three"];
}

/// <summary>The tests that share one <see cref="EtcdStore"/>. They run one at a time, so each sees only its own revisions.</summary>
[CollectionDefinition(Name)]
public sealed class SharedStore : ICollectionFixture<EtcdStore>
{
    public const string Name = "etcd store";
}
