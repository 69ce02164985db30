using System.Net;
using Orleans.Configuration;
using OrleansStore.Datacenters.Access;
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

    /// <summary>Creates the settings for several clusters in this process, on loopback.</summary>
    /// <param name="names">Their names, in the order of their ports.</param>
    /// <param name="silos">The number of silos in each. The first silos of all clusters have the first ports.</param>
    /// <param name="firstHttp">The first HTTP port; 0 for any free ones.</param>
    public List<DatacenterSettings> BindAll(IReadOnlyList<string> names, int silos, int firstHttp)
    {
        if (silos > 1 && facts.Postgres is not null)
        {
            raw.Errors.Add($"{raw.Find(SettingDefinitions.Silos)} applies only to silos with their own disks, but the storage is postgres.");
        }

        var count = names.Count * silos;
        var gateway = _values.FirstPort(SettingDefinitions.GatewayPort, count, min: 1) ?? DefaultGatewayPort;
        var silo = _values.FirstPort(SettingDefinitions.SiloPort, count, min: 1) ?? SiloPortBeside(firstHttp, gateway, count);
        RequireApart(count, ("HTTP", firstHttp), ("silo", silo), ("gateway", gateway));
        var gateways = names.Select((name, i) => KeyValuePair.Create(name, new PeerEndpoint(IPAddress.Loopback.ToString(), gateway + i))).ToList();
        List<OrleansSettings> all =
        [
            .. Enumerable.Repeat(names, silos).SelectMany(static each => each).Select((name, i) => Create(
                name,
                new IPEndPoint(IPAddress.Loopback, firstHttp == 0 ? 0 : firstHttp + i),
                IPAddress.Loopback,
                silo + i,
                gateway + i,
                gateways.Where(other => other.Key != name).ToDictionary(other => other.Key, IReadOnlyList<PeerEndpoint> (other) => [other.Value]),
                ClusteringKind.Localhost)),
        ];
        for (var i = names.Count; i < count; i++)
        {
            MakeSibling(all[i].Engine.Store, (i / names.Count) + 1, gateways[i % names.Count].Value);
        }

        return [.. all];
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
        if (clustering == ClusteringKind.Postgres && raw.Find(SettingDefinitions.Postgres) is null)
        {
            raw.Errors.Add($"{raw.Find(SettingDefinitions.Clustering)} needs {SettingDefinitions.Postgres.Flag} {SettingDefinitions.Postgres.Placeholder}.");
        }
        else if (facts.Postgres is null && raw.Find(SettingDefinitions.Postgres) is { Text: { } text } postgres
            && PostgresConnectionText.FindMistake(PostgresConnectionText.For(text, name)) is { } mistake)
        {
            // The engine checks only a connection string that it uses for storage.
            raw.Errors.Add($"{postgres.Source} is not a valid connection string: {mistake}.");
        }

        var settings = Create(
            name,
            http,
            _values.IpAddress(SettingDefinitions.Advertise) ?? IPAddress.Loopback,
            silo,
            gateway,
            _values.Gateways(SettingDefinitions.Remotes),
            clustering);
        settings.Engine.Store.SiblingWait = OrleansStoreOptions.DefaultSiblingWait;
        settings.Engine.Store.NewStoreFile = _values.Text(SettingDefinitions.NewStoreFile);
        return settings;
    }

    /// <summary>Gives a further silo of a datacenter its name, its seed and its own folders. All silos of the process share the root token.</summary>
    private static void MakeSibling(OrleansStoreOptions store, int number, PeerEndpoint seed)
    {
        var name = $"{store.Datacenter}-{number}";
        var rootToken = store.Access.RootTokenFile ?? Path.Join(store.DataDirectory, AccessControlOptions.DefaultRootTokenFile);
        var disks = store.Blocks.Directories.Select(folder => folder.Replace(PostgresConnectionText.DatacenterPlaceholder, name, StringComparison.Ordinal));
        (store.Silo, store.Seeds, store.DataDirectory) = (name, [seed], Path.Join(store.DataDirectory, name));
        (store.Access, store.Blocks) = (store.Access with { RootTokenFile = rootToken }, store.Blocks with { Directories = [.. disks] });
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
                ?? OrleansDatacenterOptions.DefaultSiloTimeout(facts.Postgres is not null),
            Store = new OrleansStoreOptions
            {
                Datacenter = name,
                Remotes = remotes.ToDictionary(),
                Seeds = _values.Endpoints(SettingDefinitions.Seed) ?? [],
                Silo = _values.Text(SettingDefinitions.Silo),
                PublicGateway = _values.Endpoint(SettingDefinitions.PublicGateway),
                DataDirectory = facts.DataDirectory,
                Postgres = facts.Postgres,
                Buckets = facts.Buckets,
                BucketCount = facts.BucketCount,
                Primary = facts.Primary,
                Join = _values.Text(SettingDefinitions.Join),
                Security = facts.Security,
                Access = facts.Access.ListeningOn(new PeerEndpoint($"{address}", gateway)),
                Storage = facts.Storage,
                Blocks = facts.Blocks,
                Backup = facts.Backup,
                Router = facts.Router,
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
        clustering == ClusteringKind.Localhost || raw.Find(SettingDefinitions.Postgres)?.Text is not { } postgres ? null : silo =>
        silo.UseAdoNetClustering((AdoNetClusteringSiloOptions options) =>
            (options.Invariant, options.ConnectionString) = ("Npgsql", PostgresConnectionText.ForOrleans(PostgresConnectionText.For(postgres, name))));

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
