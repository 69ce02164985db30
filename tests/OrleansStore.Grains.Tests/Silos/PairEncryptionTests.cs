using System.Net;
using Npgsql;
using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.Grains.Tests.Silos;

/// <summary>Encryption at rest in a datacenter whose two silos are processes that share a database.</summary>
[Trait("Category", "Slow")]
public sealed class PairEncryptionTests : IAsyncLifetime, IDisposable
{
    private const string WithKey = "--encryption-key-file master.key";
    private const int Buckets = 4;

    private readonly TestFolder _folder = new();
    private readonly int _port = FreePorts.Take(6);
    private readonly SiloRun?[] _silos = new SiloRun?[2];
    private readonly StoreClient[] _clients;
    private PostgresServer? _server;
    private string _database = string.Empty;

    public PairEncryptionTests() => _clients = [.. Enumerable.Range(0, 2).Select(i => new StoreClient(new Uri($"http://127.0.0.1:{_port + i}")))];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var silo in _silos.OfType<SiloRun>())
        {
            await silo.DisposeAsync();
        }

        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    public void Dispose()
    {
        Array.ForEach(_clients, static client => client.Dispose());
        _folder.Dispose();
    }

    [PostgresFact]
    public async Task ExistingRows_GetEncrypted_AndBothSilosFollowARotation()
    {
        await StoreInPlaintextAsync();
        Assert.Equal(0, await _silos[0]!.TerminateAsync());
        await StartBothAsync();
        var load = Load.Start(_clients, "secret-key-", keys: 4);
        await load.MoreAsync(20);

        var key = await Encryption.RotateAsync(_clients[1]);

        Assert.Equal(key, await Encryption.AwaitEncryptedAsync(_clients[0]));
        await load.MoreAsync(20);
        await load.StopAsync();
        await AssertWholeAndUnreadableAsync(load);
    }

    [PostgresFact, Trait("Category", "Long")]
    public async Task Silos_AreKilledDuringRotations_AndLoseNothing()
    {
        await StoreInPlaintextAsync();

        // A silo without the key would keep writing plaintext.
        Assert.Equal(2, await (await StartAsync(1, WithKey)).ExitAsync());
        Assert.Equal(0, await _silos[0]!.TerminateAsync());
        await StartBothAsync();
        var load = Load.Start(_clients, "secret-key-", keys: 4);
        var key = 0;
        for (var round = 0; round < 4; round++)
        {
            key = await Encryption.RotateAsync(_clients[round % 2]);
            await load.MoreAsync(1 + (round * 30));
            await (await StartAsync(round / 2, WithKey)).ReadyAsync(1);
        }

        Assert.Equal(key, await Encryption.AwaitEncryptedAsync(_clients[0]));
        await load.StopAsync();
        Assert.Equal(0, await _silos[1]!.TerminateAsync());
        Assert.Equal(2, await (await StartAsync(1, string.Empty)).ExitAsync());
        await (await StartAsync(1, WithKey)).ReadyAsync(1);
        await AssertWholeAndUnreadableAsync(load);
    }

    private async Task StoreInPlaintextAsync()
    {
        Encryption.WriteKey(_folder.Child("master.key"));
        _server = await PostgresServer.StartAsync();
        _database = await _server.CreateStoreAsync();
        await (await StartAsync(0, string.Empty)).ReadyAsync(1);
        for (var i = 0; i < 20; i++)
        {
            Assert.Equal(HttpStatusCode.Created, (await _clients[0].SendAsync("PUT", $"/v1/kv/secret-old-{i}", $"secret-value-{i}")).Status);
        }

        Assert.Equal(HttpStatusCode.OK, (await _clients[0].SendAsync("POST", "/v1/buckets/0/snapshot")).Status);
        Assert.Equal(["log_entry", "snapshot_chunk"], await FindTablesWithSecretsAsync());
    }

    private async Task StartBothAsync()
    {
        await (await StartAsync(0, WithKey)).ReadyAsync(1);
        await (await StartAsync(1, WithKey)).ReadyAsync(1);
    }

    /// <summary>Starts a silo. If it is still running, it is killed first.</summary>
    private async Task<SiloRun> StartAsync(int silo, string flags)
    {
        await (_silos[silo]?.DisposeAsync() ?? ValueTask.CompletedTask);
        return _silos[silo] = new SiloRun(
            _folder.Path,
            $"--engine orleans --datacenter dc1 --http 127.0.0.1:{_port + silo} --silo-port {_port + 2 + silo} --gateway-port {_port + 4 + silo} "
            + $"--clustering postgres --silo-timeout 15s --storage postgres --buckets {Buckets} {flags}",
            ("ORLEANSSTORE__POSTGRES", _database));
    }

    private async Task AssertWholeAndUnreadableAsync(Load load)
    {
        Assert.Empty(await FindTablesWithSecretsAsync());
        await load.VerifyAsync(_clients);
        for (var i = 0; i < 20; i++)
        {
            Assert.Equal($"secret-value-{i}", (await _clients[i % 2].SendAsync("GET", $"/v1/kv/secret-old-{i}")).Body);
        }
    }

    /// <summary>Searches the text form of every row of every table, in which bytes appear in hexadecimal.</summary>
    private async Task<List<string>> FindTablesWithSecretsAsync()
    {
        var name = new NpgsqlConnectionStringBuilder(_database).Database!;
        var tables = (string)(await _server!.ExecuteAsync(
            name, "SELECT string_agg(tablename::text, ',' ORDER BY tablename) FROM pg_tables WHERE schemaname = 'orleansstore'"))!;
        List<string> found = [];
        foreach (var table in tables.Split(','))
        {
            var query = $"SELECT count(*) FROM orleansstore.{table} t WHERE t::text ~ 'secret-|{Convert.ToHexStringLower("secret-"u8)}'";
            if ((long)(await _server.ExecuteAsync(name, query))! > 0)
            {
                found.Add(table);
            }
        }

        return found;
    }
}
