using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Hosting;
using OrleansStore.Service.Replicas;
using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.Grains.Tests.Harness;

/// <summary>Three datacenters of two silos each, in this process: each a cluster of its own on a PostgreSQL server of its own.</summary>
public sealed class SiloPairs : IAsyncDisposable
{
    public const int Datacenters = 3;
    public const int Silos = 2;
    public const int Buckets = 16;

    private readonly PostgresServer[] _servers = new PostgresServer[Datacenters];
    private readonly string[] _databases = new string[Datacenters];
    private readonly MemoryMembership[] _memberships = [.. Enumerable.Range(0, Datacenters).Select(_ => new MemoryMembership())];
    private readonly int _siloPort = FreePorts.Take(Datacenters * Silos);
    private readonly int _gatewayPort = FreePorts.Take(Datacenters * Silos);
    private readonly OrleansDatacenter?[] _silos = new OrleansDatacenter?[Datacenters * Silos];
    private readonly SiloOptions _buckets;
    private readonly Func<string, PeerSecurityOptions> _security;
    private Func<int, int, BlockOptions>? _blocks;

    private SiloPairs(SiloOptions buckets, Func<string, PeerSecurityOptions> security) => (_buckets, _security) = (buckets, security);

    /// <param name="buckets">When idle buckets sleep and leave memory; by default they do neither while a test runs.</param>
    /// <param name="security">How the silos of a datacenter prove who they are; by default they do not.</param>
    /// <param name="blocks">The disks of a silo, by its datacenter and number; by default it has none.</param>
    public static async Task<SiloPairs> StartAsync(
        SiloOptions? buckets = null, Func<string, PeerSecurityOptions>? security = null, Func<int, int, BlockOptions>? blocks = null)
    {
        var pairs = new SiloPairs(buckets ?? new SiloOptions { HibernateAfter = TimeSpan.FromMinutes(1) }, security ?? (static _ => new PeerSecurityOptions()));
        pairs._blocks = blocks;
        await Task.WhenAll(Enumerable.Range(0, Datacenters).Select(async datacenter =>
        {
            pairs._servers[datacenter] = await PostgresServer.StartAsync();
            pairs._databases[datacenter] = await pairs._servers[datacenter].CreateStoreAsync();
        }));
        await Task.WhenAll(All().Select(each => pairs.StartSiloAsync(each.Datacenter, each.Silo)));
        await pairs.ReadyAsync();

        // A new store is ready a moment before it has the newest level.
        var newest = (await pairs.Engine(0, 0).Store.GetVersionAsync()).NewestLevel;
        await Until.TrueAsync(
            "all silos use the newest feature level",
            () => All().All(each => pairs.Engine(each.Datacenter, each.Silo).Datacenter.Buckets.ClusterView.FeatureFloor == newest), seconds: 60);
        return pairs;
    }

    public static IEnumerable<(int Datacenter, int Silo)> All() =>
        Enumerable.Range(0, Datacenters).SelectMany(datacenter => Enumerable.Range(0, Silos).Select(silo => (datacenter, silo)));

    /// <summary>The count in the settings of the silos that start from now on.</summary>
    public int? BucketSetting { get; set; } = Buckets;

    /// <summary>What all silos say.</summary>
    internal MessageLog Log { get; } = new();

    /// <summary>The database server of a datacenter.</summary>
    public PostgresServer Server(int datacenter) => _servers[datacenter];

    /// <summary>The store as grains of a silo have it.</summary>
    public IStore Store(int datacenter, int silo) =>
        new GrainStore(Service<IStoreRouter>(datacenter, silo), new GrainStoreOptions { Timeout = TimeSpan.FromSeconds(20) }, TimeProvider.System);

    /// <summary>Which silo of a datacenter holds its links; -1 for none, as far as its silos know.</summary>
    public int HolderOf(int datacenter) => Enumerable.Range(0, Silos).FirstOrDefault(
        silo =>
            _silos[Index(datacenter, silo)] is not null && Engine(datacenter, silo).Datacenter.Switch!.Holder == Service<ISiloCluster>(datacenter, silo).Self,
        -1);

    public async Task StartSiloAsync(int datacenter, int silo) =>
        _silos[Index(datacenter, silo)] = await OrleansDatacenter.StartAsync(Options(datacenter, silo), Log.Loggers);

    /// <summary>Ends a silo in good order.</summary>
    public Task StopSiloAsync(int datacenter, int silo) => Take(datacenter, silo).StopAsync();

    /// <summary>Ends a silo without handing anything over; its claim is released all the same, as only a killed process would not.</summary>
    public ValueTask AbortSiloAsync(int datacenter, int silo) => Take(datacenter, silo).DisposeAsync();

    /// <summary>Ends both silos of a datacenter and starts them on an empty database.</summary>
    public async Task WipeAsync(int datacenter, bool refusesEntries = false)
    {
        await Task.WhenAll(Enumerable.Range(0, Silos).Select(silo => AbortSiloAsync(datacenter, silo).AsTask()));
        _databases[datacenter] = await _servers[datacenter].CreateStoreAsync();
        await (refusesEntries ? RefuseRecordsAsync(datacenter, "disk_full", "log_entry") : Task.CompletedTask);
        await Task.WhenAll(Enumerable.Range(0, Silos).Select(silo => StartSiloAsync(datacenter, silo)));
    }

    /// <summary>Replaces the database of a datacenter with a copy, as a dump and restore does. Its silos must be stopped.</summary>
    public async Task MoveToCopyAsync(int datacenter)
    {
        var database = new NpgsqlConnectionStringBuilder(_databases[datacenter]);
        await _servers[datacenter].ExecuteAsync("postgres", $"CREATE DATABASE {database.Database}_copy TEMPLATE {database.Database}");
        database.Database += "_copy";
        _databases[datacenter] = database.ConnectionString;
    }

    /// <summary>Counts the log entries, snapshots and replicas with state that a datacenter stores outside the default keyspace.</summary>
    public async Task<long> CountKeyspaceRowsAsync(int datacenter) => (long)(await ExecuteAsync(datacenter, """
        SELECT count(*) FROM (
            SELECT bucket FROM orleansstore.log_entry
            UNION ALL SELECT bucket FROM orleansstore.snapshot
            UNION ALL SELECT bucket FROM orleansstore.replica WHERE term > 0) stored
        WHERE bucket >> 40 > 0
        """))!;

    /// <summary>The formation record of a datacenter, as text.</summary>
    public async Task<string> ReadRecordAsync(int datacenter) =>
        (string)(await ExecuteAsync(datacenter, "SELECT encode(record, 'hex') FROM orleansstore.home"))!;

    /// <summary>From now on no formation record can be written; everything else can.</summary>
    /// <param name="datacenter">Whose database refuses them.</param>
    /// <param name="error">The condition that the server names, such as <c>disk_full</c>.</param>
    /// <param name="table">Another table than that of the formation records.</param>
    public async Task RefuseRecordsAsync(int datacenter, string error, string table = "home")
    {
        await ExecuteAsync(
            datacenter,
            $"CREATE FUNCTION public.refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE EXCEPTION 'refused' USING ERRCODE = '{error}'; END $$");
        await ExecuteAsync(datacenter, $"CREATE TRIGGER refuse BEFORE INSERT OR UPDATE ON orleansstore.{table} FOR EACH ROW EXECUTE FUNCTION public.refuse()");
    }

    /// <summary>The refused rows can be written again.</summary>
    public Task TakeRecordsAsync(int datacenter) => ExecuteAsync(datacenter, "DROP FUNCTION public.refuse CASCADE");

    /// <summary>Acts as a standby that lagged and takes over: it lacks the flushes of the silo without the links, and all connections end.</summary>
    /// <remarks>
    /// One transaction under a lock: a flush on an old connection would cover the gap, and no real change of servers leaves such a connection.
    /// </remarks>
    public Task ForgetFlushesAsync(int datacenter) => ExecuteAsync(datacenter, """
        BEGIN;
        LOCK TABLE orleansstore.replica IN EXCLUSIVE MODE;
        UPDATE orleansstore.replica SET last_flush = 0
        WHERE bucket NOT IN (SELECT bucket FROM orleansstore.holder JOIN orleansstore.link_holder USING (claim_id));
        SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
        WHERE datname = current_database() AND pid <> pg_backend_pid() AND backend_type = 'client backend';
        COMMIT
        """);

    /// <summary>Starts each silo of a datacenter anew whose data are outdated, as a supervisor does.</summary>
    public async Task RestartOutdatedAsync(int datacenter)
    {
        for (var silo = 0; silo < Silos; silo++)
        {
            if (Engine(datacenter, silo).Datacenter.Completion.Exception?.GetBaseException() is StoreException { Code: ErrorCode.DataOutdated })
            {
                await AbortSiloAsync(datacenter, silo);
                await StartSiloAsync(datacenter, silo);
            }
        }
    }

    public async Task ReadyAsync()
    {
        foreach (var silo in _silos.OfType<OrleansDatacenter>())
        {
            var reason = silo.Store.NotReadyReason;
            await Until.TrueAsync($"{silo.Name} is ready ({reason})", () => silo.Store.NotReadyReason is null, seconds: 60);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_silos.OfType<OrleansDatacenter>().Select(silo => silo.DisposeAsync().AsTask()));
        await Task.WhenAll(_servers.OfType<PostgresServer>().Select(server => server.DisposeAsync().AsTask()));
        Log.Loggers.Dispose();
    }

    internal StoreEngine Engine(int datacenter, int silo) => Service<StoreEngine>(datacenter, silo);

    internal BucketGrains Activations(int datacenter, int silo) => Service<BucketGrains>(datacenter, silo);

    internal OrleansDatacenterOptions Options(int datacenter, int silo, string? name = null) => new()
    {
        SiloPort = _siloPort + Index(datacenter, silo),
        GatewayPort = _gatewayPort + Index(datacenter, silo),
        Clustering = builder => builder.Services.AddSingleton<IMembershipTable>(_memberships[datacenter]),
        Store = new OrleansStoreOptions
        {
            Datacenter = name ?? Name(datacenter),
            Postgres = _databases[datacenter],
            Security = _security(name ?? Name(datacenter)),
            BucketCount = BucketSetting,
            Buckets = _buckets,
            Blocks = _blocks?.Invoke(datacenter, silo) ?? new BlockOptions(),
            Remotes = Enumerable.Range(0, Datacenters).Where(other => other != datacenter).ToDictionary(Name, GatewaysOf),
        },
    };

    internal Task<object?> ExecuteAsync(int datacenter, string statement) =>
        _servers[datacenter].ExecuteAsync(new NpgsqlConnectionStringBuilder(_databases[datacenter]).Database!, statement);

    internal IReadOnlyList<PeerEndpoint> GatewaysOf(int datacenter) =>
        [.. Enumerable.Range(0, Silos).Select(silo => new PeerEndpoint("127.0.0.1", _gatewayPort + Index(datacenter, silo)))];

    private OrleansDatacenter Take(int datacenter, int silo)
    {
        var taken = _silos[Index(datacenter, silo)]!;
        _silos[Index(datacenter, silo)] = null;
        return taken;
    }

    private T Service<T>(int datacenter, int silo)
        where T : notnull => _silos[Index(datacenter, silo)]!.Services.GetRequiredService<T>();

    private static int Index(int datacenter, int silo) => (datacenter * Silos) + silo;

    private static string Name(int datacenter) => $"dc{datacenter + 1}";
}
