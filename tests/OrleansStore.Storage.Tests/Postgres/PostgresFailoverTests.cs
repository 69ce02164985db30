using System.Diagnostics;
using System.Text;
using Npgsql;
using OrleansStore.Consensus;
using OrleansStore.Storage.Databases;
using OrleansStore.Storage.Testing.Postgres;
using OrleansStore.Storage.Tests.Contract;
using static OrleansStore.Storage.Tests.Postgres.Polling;

namespace OrleansStore.Storage.Tests.Postgres;

/// <summary>The pooled connections of a storage follow the primary, count for its health, and stay within their limit.</summary>
[Collection(PostgresCollection.Name)]
public sealed class PostgresFailoverTests(PostgresFixture fixture)
{
    private static readonly BucketId Bucket = new(1);
    private static readonly DatabaseOptions NoRetries = new() { Owner = "a test", RetryFor = TimeSpan.FromTicks(1) };

    private PostgresServer Server => fixture.Server;

    [PostgresFact, Trait("Category", "Integration")]
    public async Task Pool_KeepsNoConnection_ToAServerThatWasReadOnly()
    {
        var database = new NpgsqlConnectionStringBuilder(await Server.CreateStoreAsync());
        await using var process = await PostgresProcess.StartAsync(database.ConnectionString, NoRetries);
        await Server.ExecuteAsync("postgres", $"ALTER DATABASE {database.Database} SET default_transaction_read_only = on");
        await Server.TerminateConnectionsAsync(database.Database!);
        await UntilAsync(async () => await TryOpenAsync(process) is { } failure && failure.Contains("read-only", StringComparison.Ordinal));

        await Server.ExecuteAsync("postgres", $"ALTER DATABASE {database.Database} RESET default_transaction_read_only");

        await UntilAsync(async () => await TryOpenAsync(process) is null && process.Storage.Impediment is null);
    }

    [PostgresFact, Trait("Category", "Integration")]
    public async Task Storage_IsImpeded_WhileOnlyItsPoolFails_AndRecoversWithoutACall()
    {
        var database = new NpgsqlConnectionStringBuilder(await Server.CreateStoreAsync());
        await using var process = await PostgresProcess.StartAsync(database.ConnectionString, NoRetries);
        var sessions = $"FROM pg_stat_activity WHERE datname = '{database.Database}' AND usename = '{database.Username}'";
        object? claim = null;
        await UntilAsync(async () => (claim = await Server.ExecuteAsync("postgres", $"SELECT pid {sessions} AND query LIKE '%h.claim_id = $1%'")) is int);

        await Server.ExecuteAsync("postgres", $"ALTER DATABASE {database.Database} CONNECTION LIMIT 0");
        await Server.ExecuteAsync("postgres", $"SELECT count(pg_terminate_backend(pid, 5000)) {sessions} AND pid <> {claim}");
        Assert.NotNull(await TryOpenAsync(process));

        await UntilAsync(() => process.Storage.Impediment?.Contains("too many connections", StringComparison.Ordinal) == true);
        await Server.ExecuteAsync("postgres", $"ALTER DATABASE {database.Database} CONNECTION LIMIT -1");
        await UntilAsync(() => process.Storage.Impediment is null);
    }

    [PostgresFact, Trait("Category", "Integration")]
    public async Task Storage_StaysWithinMaximumPoolSize_WithAUrl()
    {
        var database = new NpgsqlConnectionStringBuilder(await Server.CreateStoreAsync());
        await using var process = await PostgresProcess.StartAsync(
            $"postgresql://{database.Username}:unused@localhost:{database.Port}/{database.Database}?maximum_pool_size=7");

        await Task.WhenAll(Enumerable.Range(1, 30).Select(number => process.OpenAsync(new BucketId((uint)number))));

        // The claim and the shared pool. The other four are reserved for the log and the other pools.
        var count = $"SELECT count(*) FROM pg_stat_activity WHERE datname = '{database.Database}' AND usename = '{database.Username}'";
        await UntilAsync(async () => await Server.ExecuteAsync("postgres", count) is <= 3L);
    }

    [PostgresFact, Trait("Category", "Slow"), Trait("Category", "Long")]
    public async Task Storage_MovesToTheSecondHost_WhenTheFirstGoesSilent()
    {
        foreach (var tls in (SslMode[])[SslMode.Prefer, SslMode.Disable])
        {
            var database = new NpgsqlConnectionStringBuilder(await Server.CreateStoreAsync()) { SslMode = tls };

            // The test server's connection string has a long timeout, which would prolong the failover.
            database.Remove("Timeout");
            await using var first = new CuttingProxy(database.Port);
            database.Host = $"127.0.0.1:{first.Port},127.0.0.1:{database.Port}";
            await using var process = await PostgresProcess.StartAsync(database.ConnectionString, NoRetries);
            var log = (await process.OpenAsync(Bucket)).Log;
            var marker = Encoding.ASCII.GetBytes("the last entry that the first host passes on");
            first.FreezeAfter(marker);

            var clock = Stopwatch.StartNew();
            await process.AppendAsync(log, new LogAppend { Entries = new[] { new Entry(new Term(1), new LogIndex(1), EntryType.Normal, marker) } });
            var opened = await Task.WhenAll(Enumerable.Range(1, 8).Select(number => process.OpenAsync(new BucketId((uint)number))));

            Assert.Single(opened[0].State.Entries);
            Assert.InRange(clock.Elapsed.TotalSeconds, 0, 15);
        }
    }

    private static async Task<string?> TryOpenAsync(StorageProcess process)
    {
        try
        {
            await process.OpenAsync(Bucket);
            return null;
        }
        catch (StoreException failure) when (failure.IsTransient)
        {
            return failure.Message;
        }
    }
}
