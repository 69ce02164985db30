using System.Net;
using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Access;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Storage;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Silo.Settings;

/// <summary>Converts raw values into options and collects all errors.</summary>
internal sealed class SettingsBinder
{
    private const string DefaultData = "data";
    private const int DefaultHttpPort = 5101;
    private const int DefaultPeerPort = 5201;
    private const int MaxSilos = 4;
    private static readonly string[] DefaultNames = ["dc1", "dc2", "dc3"];

    private static readonly SettingDefinition[] OnlyForOne =
        [SettingDefinitions.Http, SettingDefinitions.PublicHttp, SettingDefinitions.Peer, SettingDefinitions.Peers,
        SettingDefinitions.Join, SettingDefinitions.Advertise, SettingDefinitions.Remotes, SettingDefinitions.Clustering, SettingDefinitions.SiloTimeout,
        SettingDefinitions.Seed, SettingDefinitions.Silo, SettingDefinitions.PublicGateway, SettingDefinitions.NewStoreFile];

    private static readonly SettingDefinition[] OnlyForThree = [SettingDefinitions.HttpPort, SettingDefinitions.PeerPort, SettingDefinitions.Silos];
    private static readonly SettingDefinition[] OnlyForEmbedded = [SettingDefinitions.Peer, SettingDefinitions.Peers, SettingDefinitions.PeerPort];

    private static readonly SettingDefinition[] OnlyForOrleans =
        [SettingDefinitions.SiloPort, SettingDefinitions.GatewayPort, SettingDefinitions.Advertise, SettingDefinitions.Remotes, SettingDefinitions.Clustering,
        SettingDefinitions.SiloTimeout, SettingDefinitions.Seed, SettingDefinitions.Silo, SettingDefinitions.PublicGateway, SettingDefinitions.Silos,
        SettingDefinitions.NewStoreFile];

    private readonly RawSettings _raw;
    private readonly ValueReader _values;
    private readonly bool _isInsecureHttp;
    private readonly int _silos;
    private readonly StoreFacts _facts;

    /// <summary>Reads the settings that all datacenters of the process share.</summary>
    /// <param name="raw">The raw values. Errors are added to this object.</param>
    public SettingsBinder(RawSettings raw)
    {
        _raw = raw;
        _values = new ValueReader(raw);
        _isInsecureHttp = _values.Switch(SettingDefinitions.InsecureHttp);
        _silos = _values.Count(SettingDefinitions.Silos, MaxSilos) ?? 1;
        _facts = new StoreFacts(
            _values.Text(SettingDefinitions.Data) ?? DefaultData,
            _values.Text(SettingDefinitions.Buckets) == "auto" ? null : _values.Number(SettingDefinitions.Buckets),
            _values.Text(SettingDefinitions.Primary),
            new PeerSecurityOptions
            {
                CertificatePath = _values.Text(SettingDefinitions.PeerCertificate),
                KeyPath = _values.Text(SettingDefinitions.PeerKey),
                AuthorityPath = _values.Text(SettingDefinitions.PeerAuthority),
                InsecurePeers = _values.Switch(SettingDefinitions.InsecurePeers),
            },
            ReadPostgres(),
            _values.Reserve(SettingDefinitions.DiskReserve) ?? new StorageOptions(),
            new SiloOptions
            {
                MemoryLimitBytes = _values.Size(SettingDefinitions.MemoryLimit),
                Tables = new()
                {
                    SilosInProcess = raw.Find(SettingDefinitions.Datacenter) is null ? DefaultNames.Length * _silos : 1,
                    WriteBufferBytes = _values.Size(SettingDefinitions.WriteBuffer, minKiB: 64),
                },
                CapacityBytes = _values.Size(SettingDefinitions.Capacity),
                SiloAbsence = _values.Duration(SettingDefinitions.SiloAbsence, TimeSpan.FromSeconds(5), TimeSpan.FromDays(30)) ?? new SiloOptions().SiloAbsence,
                CopyBytesPerSecond = _values.Size(SettingDefinitions.CopyRate),
                ScrubInterval = _values.Duration(SettingDefinitions.RecordScrubInterval, TimeSpan.FromDays(30)) ?? new SiloOptions().ScrubInterval,
            })
        {
            Access = AccessBinder.Bind(raw) with { Http = AccessBinder.ExposureOfFronts(raw, IsEncrypted) },
            Blocks = BlocksBinder.Bind(raw),
            Backup = BackupBinder.Bind(raw),
            Router = new() { CountsQueues = true, AllowsTestTime = _values.Switch(SettingDefinitions.AllowTestTime) },
            Encryption = new EncryptionOptions
            {
                KeyFile = _values.Text(SettingDefinitions.EncryptionKeyFile),
                KeyCommand = _values.Text(SettingDefinitions.EncryptionKeyCommand),
                AllowsPlaintext = _values.Switch(SettingDefinitions.AllowPlaintext),
            },
        };
    }

    /// <summary>Whether clients are served over TLS, or the operator has stated that a proxy provides it.</summary>
    private bool IsEncrypted => _isInsecureHttp || _raw.Find(SettingDefinitions.HttpCertificate) is not null;

    /// <summary>Reads the remaining settings.</summary>
    /// <returns>To be used only if no mistakes were added.</returns>
    public SiloSettings Bind()
    {
        var isOrleans = IsOrleans();
        var level = _values.OneOf<LogLevel>(SettingDefinitions.LogLevel) ?? LogLevel.Information;
        var format = _values.OneOf<LogFormat>(SettingDefinitions.LogFormat) ?? LogFormat.Text;
        Refuse(
            isOrleans ? OnlyForEmbedded : OnlyForOrleans,
            $"applies only to the {(isOrleans ? "embedded" : "Orleans")} engine, but the engine is {(isOrleans ? "orleans" : "embedded")}");
        var datacenters = _raw.Find(SettingDefinitions.Datacenter) is { } name
            ? BindOne(name, isOrleans)
            : BindThree(isOrleans).ConvertAll(static each => each with { SharesProcess = true });
        if (HttpTlsBinder.Bind(_raw) is { } tls)
        {
            datacenters = [.. datacenters.Select(datacenter => datacenter with { Tls = tls })];
        }

        datacenters = EtcdBinder.Bind(_raw, datacenters);
        datacenters = S3Binder.Bind(_raw, datacenters);
        datacenters = FrontPorts.Bind(_raw, SettingDefinitions.Consul, datacenters, static (each, address) => each with { Consul = address });
        datacenters = FrontPorts.Bind(_raw, SettingDefinitions.ConsulDns, datacenters, static (each, address) => each with { ConsulDns = address });
        if (datacenters[0] is EmbeddedSettings embedded)
        {
            CheckTogether(embedded.Engine);
        }

        return new SiloSettings(datacenters, level, _facts.Buckets.MemoryLimitBytes)
        {
            LogFormat = format,
            DataDirectory = _facts.Postgres is null ? _facts.DataDirectory : null,
            CorsOrigins = _values.WebOrigins(SettingDefinitions.CorsOrigins) ?? [],
            AllowedHosts = _values.HostNames(SettingDefinitions.AllowedHosts) ?? [],
            CheckNetworks = _values.Networks(SettingDefinitions.CheckNetworks) ?? [],
            OpenId = OpenIdBinder.Bind(_raw),
        };
    }

    /// <summary>Reads where the data are kept.</summary>
    /// <returns>The connection string; null for files.</returns>
    private string? ReadPostgres()
    {
        var isPostgres = _values.OneOf<StorageKind>(SettingDefinitions.Storage) == StorageKind.Postgres;
        var text = _values.Text(SettingDefinitions.Postgres);
        if (isPostgres && text is null)
        {
            _raw.Errors.Add($"{_raw.Find(SettingDefinitions.Storage)} needs {SettingDefinitions.Postgres.Flag} {SettingDefinitions.Postgres.Placeholder}.");
        }
        else if (!isPostgres && text is not null && !"postgres".Equals(_raw.Find(SettingDefinitions.Clustering)?.Text, StringComparison.OrdinalIgnoreCase))
        {
            // Do not print the value, because it may contain a password.
            _raw.Errors.Add($"{_raw.Find(SettingDefinitions.Postgres)?.Source} applies only with {SettingDefinitions.Storage.Flag} postgres.");
        }

        return isPostgres ? text : null;
    }

    /// <summary>Selects the engine. Without <c>--engine</c> it is Orleans, unless there is a setting that only the embedded engine has.</summary>
    private bool IsOrleans()
    {
        if (_raw.Find(SettingDefinitions.Engine) is not { } value)
        {
            if (Array.Find(OnlyForEmbedded, definition => _raw.Find(definition) is not null) is not { } selector)
            {
                return true;
            }

            _raw.Warnings.Add($"{selector.Flag} selects the embedded engine, which runs without Orleans. Add --engine embedded to confirm that.");
            return false;
        }

        if (value.Text is "embedded" or "orleans")
        {
            return value.Text == "orleans";
        }

        _raw.Errors.Add($"{value} is not valid: it must be embedded or orleans.");
        return false;
    }

    private List<DatacenterSettings> BindThree(bool isOrleans)
    {
        if (_facts.Postgres is { } postgres && !postgres.Contains(PostgresConnectionText.DatacenterPlaceholder, StringComparison.Ordinal))
        {
            _raw.Errors.Add(
                $"Each of the three datacenters in this process needs its own database: " +
                $"{SettingDefinitions.Postgres.Flag} must contain {PostgresConnectionText.DatacenterPlaceholder}, which is replaced by dc1, dc2 and dc3.");
        }

        Refuse(OnlyForOne, $"applies only with {SettingDefinitions.Datacenter.Flag}");
        var count = DefaultNames.Length;
        var http = _values.FirstPort(SettingDefinitions.HttpPort, count * _silos, min: 0) ?? DefaultHttpPort;
        if (isOrleans)
        {
            return new OrleansBinder(_raw, _facts).BindAll(DefaultNames, _silos, http);
        }

        var peer = _values.FirstPort(SettingDefinitions.PeerPort, count, min: 1) ?? DefaultPeerPort;
        if (http > 0 && Math.Abs(http - peer) < count)
        {
            _raw.Errors.Add($"The HTTP ports {http} to {http + count - 1} and the peer ports {peer} to {peer + count - 1} overlap.");
        }

        var peers = new Dictionary<string, PeerEndpoint>();
        foreach (var name in DefaultNames)
        {
            peers.Add(name, new PeerEndpoint(IPAddress.Loopback.ToString(), peer + peers.Count));
        }

        return
        [
            .. DefaultNames.Select((name, i) => Create(name, peers, listen: null, new IPEndPoint(IPAddress.Loopback, http == 0 ? 0 : http + i), _facts.Access)),
        ];
    }

    private List<DatacenterSettings> BindOne(SettingValue name, bool isOrleans)
    {
        Refuse(OnlyForThree, $"applies only to three datacenters in one process, but {name} selects a single datacenter");
        Require(SettingDefinitions.Http, name);
        var http = _values.Address(SettingDefinitions.Http) ?? new IPEndPoint(IPAddress.Loopback, 0);
        var clients = _values.Origin(SettingDefinitions.PublicHttp);
        var exposure = AccessBinder.ExposureOf(http.Address, clients, IsEncrypted);
        var facts = _facts with { Access = _facts.Access with { Http = exposure > _facts.Access.Http ? exposure : _facts.Access.Http } };
        if (isOrleans)
        {
            return [new OrleansBinder(_raw, facts).BindOne(name.Text, http) with { PublicHttp = clients }];
        }

        Require(SettingDefinitions.Peers, name);
        var peers = _values.Peers(SettingDefinitions.Peers);
        return [Create(name.Text, peers, _values.Endpoint(SettingDefinitions.Peer), http, facts.Access) with { PublicHttp = clients }];
    }

    private EmbeddedSettings Create(
        string name, IReadOnlyDictionary<string, PeerEndpoint> peers, PeerEndpoint? listen, IPEndPoint http, AccessControlOptions access)
    {
        var engine = new EmbeddedOptions
        {
            Datacenter = name,
            Peers = peers,
            Listen = listen,
            DataDirectory = _facts.DataDirectory,
            BucketCount = _facts.BucketCount,
            Primary = _facts.Primary,
            Join = _values.Text(SettingDefinitions.Join),
            Security = _facts.Security,
            Access = access,
            Postgres = _facts.Postgres,
            Storage = _facts.Storage,
            Blocks = _facts.Blocks,
            Backup = _facts.Backup,
            Encryption = _facts.Encryption,
            Buckets = _facts.Buckets,
            Router = _facts.Router,
        };
        return new EmbeddedSettings(engine, http);
    }

    // The options and the topology check their own rules; their messages are passed on.
    private void CheckTogether(EmbeddedOptions options)
    {
        if (options.Peers.Count == 0)
        {
            return;
        }

        var draft = new TopologyDraft
        {
            Datacenters = [.. options.Peers.Keys.Order(StringComparer.Ordinal).Select((name, i) => new Datacenter(new DatacenterId((ushort)(i + 1)), name))],
        };
        _raw.Errors.AddRange(options.Validate().Concat(Topology.Validate(draft)));
    }

    private void Require(SettingDefinition definition, SettingValue because)
    {
        if (_raw.Find(definition) is null)
        {
            _raw.Errors.Add($"{because} needs {definition.Flag} {definition.Placeholder}.");
        }
    }

    private void Refuse(IEnumerable<SettingDefinition> definitions, string reason)
    {
        foreach (var definition in definitions)
        {
            if (_raw.Find(definition) is { } value)
            {
                _raw.Errors.Add($"{value} {reason}.");
            }
        }
    }
}
