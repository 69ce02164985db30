using Npgsql;
using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.Grains.Tests.Harness;

/// <summary>
/// Three datacenters of two silos each, every silo a process, every datacenter with a PostgreSQL server of its own, which also holds Orleans' clustering
/// tables.
/// </summary>
internal sealed class PairProcesses : IAsyncDisposable
{
    public const int Datacenters = 3;
    public const int Silos = 2;

    private readonly TestFolder _folder = new();
    private readonly PostgresServer[] _servers = new PostgresServer[Datacenters];
    private readonly string[] _databases = new string[Datacenters];
    private readonly SiloRun?[] _runs = new SiloRun?[Datacenters * Silos];
    private readonly int _httpPort = FreePorts.Take(Datacenters * Silos);
    private readonly int _siloPort = FreePorts.Take(Datacenters * Silos);
    private readonly int _gatewayPort = FreePorts.Take(Datacenters * Silos);

    private PairProcesses() =>
        Clients = [.. Enumerable.Range(0, Datacenters * Silos).Select(i => new StoreClient(new Uri($"http://127.0.0.1:{_httpPort + i}")))];

    /// <summary>A client per silo.</summary>
    public IReadOnlyList<StoreClient> Clients { get; }

    public static int Index(int datacenter, int silo) => (datacenter * Silos) + silo;

    public static async Task<PairProcesses> StartAsync()
    {
        var processes = new PairProcesses();
        try
        {
            await Task.WhenAll(Enumerable.Range(0, Datacenters).Select(processes.StartServerAsync));
            for (var i = 0; i < processes._runs.Length; i++)
            {
                processes.Start(i);
            }

            // Six processes start at once, on as many cores as there are.
            await Until.TrueAsync("all silos are ready", processes.AreReadyAsync, seconds: 300);
            return processes;
        }
        catch
        {
            await processes.DisposeAsync();
            throw;
        }
    }

    /// <summary>The process of a silo.</summary>
    public SiloRun this[int index] => _runs[index]!;

    /// <summary>The database server of a datacenter.</summary>
    public PostgresServer Server(int datacenter) => _servers[datacenter];

    /// <summary>Runs a statement in the database of a datacenter, as its owner.</summary>
    public Task ExecuteAsync(int datacenter, string statement) =>
        _servers[datacenter].ExecuteAsync(new NpgsqlConnectionStringBuilder(_databases[datacenter]).Database!, statement);

    public void Start(int index)
    {
        var datacenter = index / Silos;
        var remotes = string.Join(
            ',',
            Enumerable.Range(0, Datacenters * Silos)
                .Where(other => other / Silos != datacenter)
                .Select(other => $"{Name(other / Silos)}=127.0.0.1:{_gatewayPort + other}"));
        _runs[index] = new SiloRun(
            _folder.Path,
            $"--engine orleans --datacenter {Name(datacenter)} --http 127.0.0.1:{_httpPort + index} --silo-port {_siloPort + index} "
            + $"--gateway-port {_gatewayPort + index} "
            + $"--clustering postgres --storage postgres --remotes {remotes} --buckets 32 --primary dc1",
            ("ORLEANSSTORE__POSTGRES", _databases[datacenter]));
    }

    /// <summary>Which silo of a datacenter said last that it holds the links.</summary>
    public int HolderOf(int datacenter) => Enumerable.Range(Index(datacenter, 0), Silos).First(
        i => _runs[i]!.Errors.Split('\n').LastOrDefault(line => line.Contains("links of its datacenter", StringComparison.Ordinal)) is { } line
            && !line.Contains("no longer holds", StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        foreach (var run in _runs.OfType<SiloRun>())
        {
            await run.DisposeAsync();
        }

        foreach (var client in Clients)
        {
            client.Dispose();
        }

        foreach (var server in _servers.OfType<PostgresServer>())
        {
            await server.DisposeAsync();
        }

        _folder.Dispose();
    }

    /// <summary>Checks whether all silos are ready. Like a supervisor, it restarts a silo that was too slow and was declared dead by its partner.</summary>
    private async Task<bool> AreReadyAsync()
    {
        for (var i = 0; i < _runs.Length; i++)
        {
            if (this[i].Errors.Contains("cannot continue and must be restarted", StringComparison.Ordinal))
            {
                await this[i].DisposeAsync();
                Start(i);
            }
        }

        return _runs.All(static run => run!.Output.Contains("ready: ", StringComparison.Ordinal));
    }

    private async Task StartServerAsync(int datacenter)
    {
        var server = _servers[datacenter] = await PostgresServer.StartAsync();
        _databases[datacenter] = await server.CreateStoreAsync();
    }

    private static string Name(int datacenter) => $"dc{datacenter + 1}";
}
