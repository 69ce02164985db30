using System.Security.Claims;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Client;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded;
using OrleansStore.Service;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Replicas;
using OrleansStore.Testing.Memory;
using RequestContext = OrleansStore.Service.RequestContext;

namespace OrleansStore.TestKit.Stores;

/// <summary>A real store in this process, with its files in memory. It has one datacenter unless <see cref="Names"/> says otherwise.</summary>
/// <remarks>Use it as a class fixture. The suite of a protocol derives a class that adds its front and its client.</remarks>
public class StoreFixture : IAsyncLifetime, IDisposable
{
    /// <summary>A timeout that only a request that hangs reaches.</summary>
    internal static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(50);

    // A busy machine must not look like a failure. A datacenter that stops closes its sockets, which its peers notice at once.
    private static readonly LinkOptions Links = new() { SilenceTimeout = RequestTimeout, BulkStallTimeout = RequestTimeout, HandshakeTimeout = RequestTimeout };

    // The real heap also holds the data of other tests, which must not make this store refuse writes.
    private static readonly MemoryReading Memory = MemoryReading.Unlimited with { Usage = new(1 << 20, 1L << 32) };

    // The hash of the root token and the audit log are real files.
    private readonly TestFolder _folder = new();
    private HttpStore? _administrator;

    internal IReadOnlyList<string> Names { get; init; } = ["dc1"];

    internal int BucketCount { get; init; } = 16;

    /// <summary>The mode of access control; null for a store that has no root token.</summary>
    internal AccessMode? Mode { get; init; }

    /// <summary>False if the test starts the HTTP API itself.</summary>
    internal bool ServesHttp { get; init; } = true;

    /// <summary>The clock of the store and of its fronts.</summary>
    internal SkippingClock Clock { get; } = new();

    internal string RootToken { get; } = AccessTokens.Create();

    internal IReadOnlyList<HostedDatacenter> Datacenters { get; private set; } = [];

    /// <summary>The store, as the fronts of the first datacenter see it.</summary>
    internal IStoreService Store => Datacenters[0].Store;

    /// <summary>The HTTP addresses, in the order of <see cref="Names"/>.</summary>
    internal IReadOnlyList<Uri> Addresses => [.. Datacenters.Select(datacenter => datacenter.Address)];

    /// <summary>A client of the HTTP API with the root token.</summary>
    internal HttpStore Administrator => _administrator ??= Connect(options => (options.Token, options.LearnsEndpoints) = (RootToken, false));

    public virtual async Task InitializeAsync()
    {
        // The store must not run on the synchronization context of the test framework.
        await File.WriteAllTextAsync(_folder.Child("root"), $"{TokenHash.Of(RootToken)}\n").ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var peers = Names.ToDictionary(name => name, _ => new PeerEndpoint("127.0.0.1", FreePorts.Take()));
        Datacenters = await Task.WhenAll(Names.Select(name => StartDatacenterAsync(name, peers)));
        await Task.WhenAll(Datacenters.Select(datacenter => datacenter.ReadyAsync()));
        if (Names.Count == 1)
        {
            // After a start, replicas wait out the leader lease of an earlier process. Links would take the skipped time for a long round trip.
            Clock.Advance(new SiloOptions().Raft.LeaseDuration, movesDate: false);
        }
    }

    public virtual Task DisposeAsync() => Task.WhenAll(Datacenters.Select(datacenter => datacenter.DisposeAsync().AsTask()));

    public void Dispose()
    {
        _administrator?.Dispose();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Returns a new client, which the caller disposes of.</summary>
    internal HttpStore Connect(Action<StoreClientOptions>? configure = null)
    {
        var options = new StoreClientOptions { Endpoints = [.. Addresses], Timeout = RequestTimeout, ConnectTimeout = RequestTimeout };
        configure?.Invoke(options);
        return new HttpStore(options, Clock);
    }

    /// <summary>Publishes the HTTP addresses as the server program does, and waits until every datacenter reports all of them.</summary>
    internal async Task AnnounceAsync()
    {
        foreach (var datacenter in Datacenters)
        {
            await Until.TrueAsync("the address is stored", async () => await datacenter.Store.AnnounceAsync(datacenter.Address, default));
        }

        var context = new RequestContext(RequestTimeout, new ClaimsPrincipal());
        foreach (var datacenter in Datacenters)
        {
            await Until.TrueAsync(
                "all addresses are reported", async () => (await datacenter.Store.GetEndpointsAsync(context, default)).Datacenters.Length == Names.Count);
        }
    }

    /// <summary>Stops one datacenter for good.</summary>
    internal Task StopAsync(int datacenter) => Datacenters[datacenter].StopAsync();

    /// <summary>Reads the audit log of the first datacenter.</summary>
    internal async Task<string> ReadAuditLogAsync()
    {
        using var reader = new StreamReader(new FileStream(AuditLogOf(Names[0]), FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return await reader.ReadToEndAsync();
    }

    private string AuditLogOf(string datacenter) => _folder.Child($"audit-{datacenter}.log");

    private async Task<HostedDatacenter> StartDatacenterAsync(string name, Dictionary<string, PeerEndpoint> peers)
    {
        var options = new EmbeddedOptions
        {
            Datacenter = name,
            Peers = peers,
            DataDirectory = "/memory",
            BucketCount = BucketCount,
            Links = Links,
            Storage = new() { ZeroAheadBytes = 0 },
            Access = Mode is { } mode ? new() { Mode = mode, RootTokenFile = _folder.Child("root"), AuditLogFile = AuditLogOf(name) } : new(),
            AdaptEnvironment = environment => environment with { Files = new MemoryFileSystem(), ReadMemory = () => Memory },
        };
        var datacenter = new HostedDatacenter(await EmbeddedDatacenter.StartAsync(options, NullLoggerFactory.Instance, Clock), Clock);
        if (ServesHttp)
        {
            await datacenter.ServeHttpAsync();
        }

        return datacenter;
    }
}
