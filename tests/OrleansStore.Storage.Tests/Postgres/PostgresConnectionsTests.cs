using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Npgsql;
using OrleansStore.Storage.Postgres;
using OrleansStore.Storage.Testing.Postgres;
using static OrleansStore.Storage.Tests.Postgres.Polling;

namespace OrleansStore.Storage.Tests.Postgres;

/// <summary>The background checks of the connections, on a clock that the test advances.</summary>
[Collection(PostgresCollection.Name), Trait("Category", "Integration")]
public sealed class PostgresConnectionsTests(PostgresFixture fixture)
{
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly FakeTimeProvider _time = new();

    [PostgresFact]
    public async Task Call_IsAnImpediment_WhileItIsOverdue_UnlessItIsAScan()
    {
        var database = await fixture.Server.CreateStoreAsync();
        await using var connections = Connect(database);
        await using var other = await OpenAsync(database, "SELECT pg_advisory_lock(1)");
        var scan = connections.Blocks.ScanAsync("SELECT pg_advisory_xact_lock(1)", [], static _ => true, None);
        _time.Advance(TimeSpan.FromSeconds(16));
        Assert.Null(connections.Blocks.Impediment);

        var call = connections.Blocks.QueryAsync("SELECT pg_advisory_xact_lock(1)", [], static _ => true, None);
        _time.Advance(TimeSpan.FromSeconds(16));
        Assert.Contains("has not completed", connections.Impediment, StringComparison.Ordinal);

        await other.CloseAsync();
        await scan;
        await call;
        Assert.Null(connections.Blocks.Impediment);
    }

    [PostgresFact]
    public async Task Call_FailsWithAnUnknownOutcome_WhenItsServerIsNoLongerThePrimary()
    {
        var database = await fixture.Server.CreateStoreAsync();
        await using var other = await OpenAsync(database, "SELECT pg_advisory_lock(1)");
        await using var connections = Connect(database);
        var answer = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var waiting = connections.Blocks.ScanAsync("SELECT pg_advisory_xact_lock(1)", [], static _ => true, None).AsTask();
        var late = connections.Shared.RunAsync(
            (_, _) =>
            {
                entered.SetResult();
                return answer.Task;
            },
            None).AsTask();
        await entered.Task;

        connections.Primary.Current.End();
        answer.SetResult(true);

        Assert.True((await Assert.ThrowsAsync<StoreException>(() => waiting)).IsTransient);
        Assert.True((await Assert.ThrowsAsync<StoreException>(() => late)).IsTransient);
    }

    [PostgresFact]
    public async Task Pool_RefusesAnotherServer_BehindTheAddressOfTheClaim()
    {
        await using var connections = Connect(await fixture.Server.CreateStoreAsync());
        var former = new PostgresTarget(connections.Primary.Current.Host, address: null, DateTime.UnixEpoch);
        await using var pool = connections.Primary.CreatePool(former, TimeSpan.FromSeconds(10), size: 1);

        Assert.Contains("no longer the primary", Assert.Throws<IOException>(pool.OpenConnection).Message, StringComparison.Ordinal);
    }

    [PostgresFact]
    public async Task Connections_UseAnAddressOfTheHost_WhenItsLookupIsSlow()
    {
        var database = new NpgsqlConnectionStringBuilder(await fixture.Server.CreateStoreAsync()) { Host = "localhost" };
        await using var connections = Connect(database.ConnectionString);
        _time.AutoAdvanceAmount = TimeSpan.FromSeconds(2);

        await connections.Claims.QueryAsync("SELECT 1", [], static _ => true, None);

        _time.AutoAdvanceAmount = TimeSpan.Zero;
        Assert.Equal("127.0.0.1", await connections.Blocks.RunAsync(static (connection, _) => Task.FromResult(connection.Host), None));
    }

    [PostgresFact]
    public async Task IdleLane_IsKeptAlive_AndReportsItsLossToTheNextCall()
    {
        var database = await fixture.Server.CreateStoreAsync();
        await using var connections = Connect(database);
        var process = (await connections.Flushes.QueryAsync("SELECT pg_backend_pid()", [], static row => row.GetInt32(0), None))[0];

        await AdvanceUntilAsync(async () =>
            await fixture.Server.ExecuteAsync("postgres", $"SELECT query FROM pg_stat_activity WHERE pid = {process}") is "SELECT 1");

        await fixture.Server.ExecuteAsync("postgres", $"SELECT pg_terminate_backend({process}, 5000)");
        await connections.Flushes.KeepAliveAsync(None);
        var failure = await Assert.ThrowsAsync<StoreException>(async () => await connections.Flushes.QueryAsync("SELECT 2", [], static _ => true, None));
        Assert.True(failure.IsTransient);
        Assert.Single(await connections.Flushes.QueryAsync("SELECT 2", [], static _ => true, None));
    }

    [PostgresFact]
    public async Task OldSnapshot_IsNamed_UntilItEnds()
    {
        var database = new NpgsqlConnectionStringBuilder(await fixture.Server.CreateStoreAsync());
        await using var connections = Connect(database.ConnectionString);
        var dump = fixture.Server.ConnectionString(database.Database!, "postgres") + ";Application Name=pg_dump";
        await using var other = await OpenAsync(dump, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
        var start = _time.GetUtcNow();

        await AdvanceUntilAsync(() => Task.FromResult(connections.OldSnapshot is not null));

        Assert.True(_time.GetUtcNow() - start >= OldSnapshotCheck.Limit);
        Assert.Contains($"process {other.ProcessID} (user \"postgres\", application \"pg_dump\")", connections.OldSnapshot, StringComparison.Ordinal);
        await other.CloseAsync();
        await AdvanceUntilAsync(() => Task.FromResult(connections.OldSnapshot is null));
    }

    private static async Task<NpgsqlConnection> OpenAsync(string database, string statement)
    {
        var connection = new NpgsqlConnection(database + ";Pooling=false");
        await connection.OpenAsync();
        await PostgresSchema.ExecuteAsync(connection, statement, None);
        return connection;
    }

    private PostgresConnections Connect(string database) =>
        new(new() { ConnectionString = database, Database = new() { Owner = "a test" } }, _time, NullLogger.Instance);

    private Task AdvanceUntilAsync(Func<Task<bool>> condition) => UntilAsync(() =>
    {
        _time.Advance(TimeSpan.FromSeconds(5));
        return condition();
    });
}
