using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Messaging;
using Orleans.Metadata;
using OrleansStore.Client.Connections;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Links;
using OrleansStore.Service.Peers;

namespace OrleansStore.Grains.Hosting;

/// <summary>Creates the clients for the gateways of other silos.</summary>
internal sealed class ClusterClients(OrleansStoreOptions options, GrainManifest manifest, ILoggerFactory loggers)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RefreshPeriod = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = loggers.CreateLogger<ClusterClients>();
    private readonly HostDialer _dialer = new(TimeProvider.System);

    // One set of credentials for all clients; it lives as long as the process.
    private readonly PeerCredentials? _credentials = options.Security.Load(options.Datacenter);

    /// <summary>Creates the client for one silo of a datacenter, without connecting it.</summary>
    public RemoteGateway Connect(string silo, string datacenter, IReadOnlyList<PeerEndpoint> endpoints, LinkClass linkClass)
    {
        var gateways = new NamedGateways(endpoints, RefreshPeriod, options.Time ?? TimeProvider.System, _dialer);
        return new RemoteGateway(silo, gateways, () => Build(datacenter, linkClass, gateways), _logger);
    }

    /// <summary>Begins to connect to a silo of this datacenter that is known only by its address.</summary>
    public RemoteGateway DialSibling(PeerEndpoint endpoint) => Dial(options.Datacenter, [endpoint]);

    /// <summary>Begins to connect to an address that another silo has named. Returns null if the security settings do not allow it.</summary>
    public RemoteGateway? TryDial(string datacenter, IReadOnlyList<PeerEndpoint> endpoints) =>
        endpoints.Count > 0 && options.Security.FindErrors(endpoints).Count == 0 ? Dial(datacenter, endpoints) : null;

    private RemoteGateway Dial(string datacenter, IReadOnlyList<PeerEndpoint> endpoints)
    {
        var gateway = Connect(string.Join(',', endpoints), datacenter, endpoints, LinkClass.Control);
        gateway.Start();
        return gateway;
    }

    private IHost Build(string datacenter, LinkClass linkClass, NamedGateways gateways)
    {
        var builder = new HostApplicationBuilder(
            new HostApplicationBuilderSettings { DisableDefaults = true, ApplicationName = $"{options.Datacenter} to {datacenter}, {linkClass}" });
        builder.Services.Replace(ServiceDescriptor.Singleton(loggers));
        builder.UseOrleansClient(client =>
        {
            client.Services.AddSingleton<IGatewayListProvider>(gateways);
            client.Services.Configure<ClusterOptions>(cluster => (cluster.ClusterId, cluster.ServiceId) = (datacenter, options.ServiceId));
            client.AddOutgoingGrainCallFilter(new LocalManifestFilter(manifest));
            client.Services.Configure<GatewayOptions>(gateway => gateway.GatewayListRefreshPeriod = RefreshPeriod);
            client.Services.Configure<ConnectionOptions>(connection =>
                (connection.OpenConnectionTimeout, connection.ConnectionRetryDelay) = (ConnectTimeout, RetryDelay));
            client.AddGatewayCountChangedHandler((_, change) =>
            {
                if (change.NumberOfConnectedGateways < change.PreviousNumberOfConnectedGateways)
                {
                    gateways.Reconsider();
                }
            });
            client.UseConnectionRetryFilter(async (reason, cancellationToken) =>
            {
                gateways.ConnectError = reason.GetBaseException().Message;
                gateways.Reconsider();

                // Keep retrying indefinitely, because the datacenter may start much later.
                await Task.Delay(RetryDelay, cancellationToken);
                return true;
            });
            if (_credentials is { } credentials)
            {
                client.UseTls(credentials, datacenter, () => gateways.IsOtherCluster = true);
            }
        });
        return builder.Build();
    }
}
