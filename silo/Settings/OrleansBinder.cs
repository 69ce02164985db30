using System.Net;
using Orleans.Configuration;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Hosting;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Silo.Settings;

/// <summary>Converts raw values into the settings of the Orleans engine.</summary>
/// <param name="raw">The raw values. Errors are added to this object.</param>
/// <param name="facts">The settings that all datacenters share.</param>
internal sealed class OrleansBinder(RawSettings raw, StoreFacts facts)
{
    private const int DefaultSiloPort = 5301;
    private const int DefaultGatewayPort = 5201;
    private const int PortStep = 100;

    private readonly ValueReader _values = new(raw);

    /// <summary>Creates the settings for several single-silo clusters in this process, on loopback.</summary>
    /// <param name="names">Their names, in the order of their ports.</param>
    /// <param name="firstHttp">The first HTTP port; 0 for any free ones.</param>
    public List<DatacenterSettings> BindAll(IReadOnlyList<string> names, int firstHttp)
    {
        var gateway = _values.FirstPort(SettingDefinitions.GatewayPort, names.Count, min: 1) ?? DefaultGatewayPort;
        var silo = _values.FirstPort(SettingDefinitions.SiloPort, names.Count, min: 1) ?? SiloPortBeside(firstHttp, gateway, names.Count);
        RequireApart(names.Count, ("HTTP", firstHttp), ("silo", silo), ("gateway", gateway));
        var gateways = names.Select((name, i) => KeyValuePair.Create(name, new PeerEndpoint(IPAddress.Loopback.ToString(), gateway + i))).ToList();
        return
        [
            .. names.Select((name, i) => Create(
                name,
                new IPEndPoint(IPAddress.Loopback, firstHttp == 0 ? 0 : firstHttp + i),
                IPAddress.Loopback,
                silo + i,
                gateway + i,
                gateways.Where(other => other.Key != name).ToDictionary(other => other.Key, IReadOnlyList<PeerEndpoint> (other) => [other.Value]),
                ClusteringKind.Localhost)),
        ];
    }

    /// <summary>Creates the settings for one silo of one cluster.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="http">Where it serves HTTP.</param>
    public DatacenterSettings BindOne(string name, IPEndPoint http)
    {
        var silo = _values.FirstPort(SettingDefinitions.SiloPort, 1, min: 1) ?? DefaultSiloPort;
        var gateway = _values.FirstPort(SettingDefinitions.GatewayPort, 1, min: 1) ?? DefaultGatewayPort;
        RequireApart(1, ("HTTP", http.Port), ("silo", silo));
        RequireApart(1, ("HTTP", http.Port), ("gateway", gateway));
        var clustering = _values.OneOf<ClusteringKind>(SettingDefinitions.Clustering) ?? ClusteringKind.Localhost;
        if (clustering == ClusteringKind.Postgres && facts.Postgres is null)
        {
            raw.Errors.Add(
                $"{raw.Find(SettingDefinitions.Clustering)} needs {SettingDefinitions.Storage.Flag} postgres, because several silos can share a database but " +
                $"not a data folder.");
        }

        if (clustering != ClusteringKind.Postgres && raw.Find(SettingDefinitions.SiloTimeout) is { } unused)
        {
            raw.Errors.Add($"{unused} applies only with {SettingDefinitions.Clustering.Flag} postgres.");
        }

        return Create(
            name,
            http,
            _values.IpAddress(SettingDefinitions.Advertise) ?? IPAddress.Loopback,
            silo,
            gateway,
            _values.Gateways(SettingDefinitions.Remotes),
            clustering);
    }

    private OrleansSettings Create(
        string name, IPEndPoint http, IPAddress address, int silo, int gateway,
        IReadOnlyDictionary<string, IReadOnlyList<PeerEndpoint>> remotes, ClusteringKind clustering)
    {
        var options = new OrleansDatacenterOptions
        {
            Address = address,
            SiloPort = silo,
            GatewayPort = gateway,
            Clustering = ClusteringOf(name, clustering),
            SiloTimeout = _values.Duration(SettingDefinitions.SiloTimeout, OrleansDatacenterOptions.MinSiloTimeout, OrleansDatacenterOptions.MaxSiloTimeout)
                ?? OrleansDatacenterOptions.MinSiloTimeout,
            Store = new OrleansStoreOptions
            {
                Datacenter = name,
                Remotes = remotes.ToDictionary(),
                DataDirectory = facts.DataDirectory,
                Postgres = facts.Postgres,
                Buckets = facts.Buckets,
                BucketCount = facts.BucketCount,
                Primary = facts.Primary,
                Join = _values.Text(SettingDefinitions.Join),
                Security = facts.Security,
                Access = facts.Access,
                Storage = facts.Storage,
                Blocks = facts.Blocks,
                Backup = facts.Backup,
                Encryption = facts.Encryption,
            },
        };

        // The engine checks its own rules; its messages are passed on.
        foreach (var error in options.Validate().Where(error => !raw.Errors.Contains(error)))
        {
            raw.Errors.Add(error);
        }

        return new OrleansSettings(options, http);
    }

    private Action<ISiloBuilder>? ClusteringOf(string name, ClusteringKind clustering) =>
        clustering == ClusteringKind.Localhost || facts.Postgres is not { } postgres ? null : silo =>
        silo.UseAdoNetClustering((AdoNetClusteringSiloOptions options) =>
            (options.Invariant, options.ConnectionString) = ("Npgsql", PostgresConnectionText.For(postgres, name)));

    // No client depends on this port, so its default moves if it collides with another port.
    private static int SiloPortBeside(int http, int gateway, int count)
    {
        var port = DefaultSiloPort;
        while (Math.Abs(port - http) < count || Math.Abs(port - gateway) < count)
        {
            port += PortStep;
        }

        return port;
    }

    private void RequireApart(int count, params ReadOnlySpan<(string Name, int First)> ranges)
    {
        for (var i = 0; i < ranges.Length; i++)
        {
            for (var j = i + 1; j < ranges.Length; j++)
            {
                var (one, other) = (ranges[i], ranges[j]);
                if (one.First > 0 && other.First > 0 && Math.Abs(one.First - other.First) < count)
                {
                    raw.Errors.Add(count == 1
                        ? $"The {one.Name} port and the {other.Name} port are both {one.First}."
                        : $"The {one.Name} ports {one.First} to {one.First + count - 1} and the {other.Name} ports {other.First} to " +
                            $"{other.First + count - 1} overlap.");
                }
            }
        }
    }
}
