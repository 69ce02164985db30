using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded.Links;
using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Embedded;

/// <summary>One datacenter on the embedded engine. It connects to its peers over its own sockets, and may share its process with other datacenters.</summary>
/// <remarks>
/// Cluster bootstrap runs in the background. <see cref="Store"/> accepts calls immediately and, until it is ready, reports why it cannot serve them.
/// </remarks>
public sealed class EmbeddedDatacenter : IAsyncDisposable
{
    private readonly StoreDatacenter _datacenter;
    private readonly PeerCredentials? _credentials;

    private EmbeddedDatacenter(StoreDatacenter datacenter, PeerCredentials? credentials)
    {
        _datacenter = datacenter;
        _credentials = credentials;
    }

    /// <summary>The store, as accessed through this datacenter.</summary>
    public IStoreService Store => _datacenter.Store;

    /// <summary>The name of this datacenter.</summary>
    public string Name => _datacenter.Name;

    /// <summary>The activity of this datacenter's buckets.</summary>
    public BucketActivity Activity => _datacenter.Buckets.Activity;

    /// <summary>Completes when the datacenter has stopped. It faults if the datacenter cannot continue, in which case the process must exit.</summary>
    public Task Completion => _datacenter.Completion;

    /// <summary>
    /// Locks the data folder or acquires the ownership lease on the database, opens the peer port, and starts to bootstrap or rejoin the store.
    /// </summary>
    /// <param name="options">The settings of the datacenter.</param>
    /// <param name="loggers">The logger factory.</param>
    /// <param name="time">The clocks; in production a <see cref="Datacenters.Time.SteadyTimeProvider"/>.</param>
    /// <exception cref="ArgumentException">The options are invalid. The message lists all errors.</exception>
    /// <exception cref="StoreException">The data folder or database is in use, belongs to another datacenter, or holds a store that was created with different
    /// settings. Also thrown if the database is unreachable or unusable.</exception>
    /// <exception cref="CorruptionException">A file is damaged. The exception names the file and the offset.</exception>
    /// <exception cref="IOException">The folder cannot be used, or the peer port is taken.</exception>
    public static async Task<EmbeddedDatacenter> StartAsync(EmbeddedOptions options, ILoggerFactory loggers, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(loggers);
        ArgumentNullException.ThrowIfNull(time);
        var errors = options.Validate();
        if (errors.Count > 0)
        {
            throw new ArgumentException(string.Join(' ', errors), nameof(options));
        }

        var credentials = options.Security.Load(options.Datacenter);
        credentials?.Watch(loggers.CreateLogger($"OrleansStore.{options.Datacenter}"), time);
        try
        {
            var environment = options.AdaptEnvironment(new DatacenterEnvironment(time, loggers.CreateLogger($"OrleansStore.{options.Datacenter}")));
            var datacenter = await StoreDatacenter.StartAsync(options.ToDatacenter(), ListenAsync, new OpenGate(), environment);
            datacenter.Backups.RunSchedules();
            credentials?.ReportTo(datacenter.Store);
            return new EmbeddedDatacenter(datacenter, credentials);
        }
        catch
        {
            credentials?.Dispose();
            throw;
        }

        async Task<IPeerTransport> ListenAsync(DatacenterMap map) => await SocketPeerTransport.ListenAsync(
            options.Listen ?? options.Peers[map.Local.Name],
            map.Peers.ToDictionary(peer => peer.Id, peer => new PeerAddress(peer.Name, FindEndpoint(peer))),
            credentials,
            loggers);

        // Fall back to the address in the topology, so that a datacenter's settings need not change when another datacenter joins.
        PeerEndpoint FindEndpoint(Datacenter peer) =>
            options.Peers.TryGetValue(peer.Name, out var endpoint) || PeerEndpoint.TryParse(peer.Address, out endpoint)
                ? endpoint
                : throw new StoreException(
                    ErrorCode.BadRequest, $"The store has a datacenter {peer.Name}, but the peers do not include its address. Add it to the peers.");
    }

    /// <summary>
    /// Shuts down gracefully: rejects new requests, transfers leadership, finishes in-flight requests, and closes the log cleanly so that its end is recorded.
    /// </summary>
    /// <param name="patience">How long to wait for in-flight requests.</param>
    public async Task StopAsync(TimeSpan patience)
    {
        await _datacenter.StopAsync(patience);
        _credentials?.Dispose();
    }

    /// <summary>Shuts down immediately. In-flight requests get an unknown outcome.</summary>
    public async ValueTask DisposeAsync()
    {
        await _datacenter.DisposeAsync();
        _credentials?.Dispose();
    }
}
