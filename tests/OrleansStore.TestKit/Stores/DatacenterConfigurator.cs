using System.Globalization;
using System.Net;
using Orleans.Configuration;
using Orleans.TestingHost;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains;
using OrleansStore.Grains.Hosting;

namespace OrleansStore.TestKit.Stores;

/// <summary>Adds the store to the silos of a test cluster; what differs from cluster to cluster comes through their configuration.</summary>
internal sealed class DatacenterConfigurator : ISiloConfigurator
{
    public const string Datacenter = "store:datacenter";
    public const string Folder = "store:folder";
    public const string Remotes = "store:remotes";
    public const string HibernateAfterMs = "store:hibernate";
    public const string GatewayListenPort = "store:listen";

    public const string HasPatientLinks = "store:patient";
    public const int Buckets = 16;

    public void Configure(ISiloBuilder silo)
    {
        var configuration = silo.Configuration;
        if (configuration[GatewayListenPort] is { } port)
        {
            // Clients know a silo by the port that it tells, so what stands between has to be there.
            silo.Configure<EndpointOptions>(
                endpoint => endpoint.GatewayListeningEndpoint = new IPEndPoint(IPAddress.Loopback, int.Parse(port, CultureInfo.InvariantCulture)));
        }

        silo.AddOrleansStore(store =>
        {
            (store.Datacenter, store.DataDirectory, store.BucketCount) = (configuration[Datacenter]!, configuration[Folder]!, Buckets);
            store.Buckets = new Service.Replicas.SiloOptions
            {
                HibernateAfter = TimeSpan.FromMilliseconds(int.Parse(configuration[HibernateAfterMs]!, CultureInfo.InvariantCulture)),
                UnloadAfter = TimeSpan.Zero,
            };
            if (configuration[HasPatientLinks] == bool.TrueString)
            {
                store.Links = new() { SilenceTimeout = TimeSpan.FromSeconds(15), BulkStallTimeout = TimeSpan.FromSeconds(15) };
            }

            foreach (var remote in configuration[Remotes]!.Split(',', StringSplitOptions.RemoveEmptyEntries))
            {
                var (name, port) = (remote.Split(':')[0], int.Parse(remote.Split(':')[1], CultureInfo.InvariantCulture));
                store.Remotes[name] = [new PeerEndpoint("127.0.0.1", port)];
            }
        });
    }
}
