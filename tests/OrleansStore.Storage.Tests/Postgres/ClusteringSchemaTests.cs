using System.Data;
using Npgsql;
using OrleansStore.Storage.Postgres;
using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.Storage.Tests.Postgres;

/// <summary>The stored queries, run by the runtime role with the parameters that Orleans' clustering provider passes.</summary>
[Collection(PostgresCollection.Name), Trait("Category", "Integration")]
public sealed class ClusteringSchemaTests(PostgresFixture fixture)
{
    private const int Active = 3;
    private const int Dead = 6;
    private static readonly DateTime Start = new(2030, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    [PostgresFact]
    public async Task Membership_ChangesOnlyAtTheCurrentVersion()
    {
        var database = await CreateClusterAsync();
        Assert.False(await ChangeAsync(database, "InsertMembershipVersionKey"));
        var empty = Assert.Single(await RunAsync(database, "MembershipReadAllKey"));
        Assert.Equal((0, DBNull.Value), ((int)empty["Version"], empty["StartTime"]));

        Assert.True(await ChangeAsync(database, "InsertMembershipKey", port: 1, version: 0));
        Assert.False(await ChangeAsync(database, "InsertMembershipKey", port: 2, version: 0));
        Assert.False(await ChangeAsync(database, "InsertMembershipKey", port: 1, version: 1));
        Assert.False(await ChangeAsync(database, "UpdateMembershipKey", port: 2, version: 1));
        Assert.False(await ChangeAsync(database, "UpdateMembershipKey", port: 1, version: 0, Dead));
        Assert.Single(await RunAsync(database, "GatewaysQueryKey"));

        // The heartbeat leaves the version alone, and the update with an older heartbeat does not undo it.
        await RunAsync(database, "UpdateIAmAlivetimeKey", port: 1, seconds: 10);
        Assert.True(await ChangeAsync(database, "UpdateMembershipKey", port: 1, version: 1, Dead));
        var row = Assert.Single(await RunAsync(database, "MembershipReadRowKey", port: 1));
        Assert.Equal((2, Dead, Start.AddSeconds(10)), ((int)row["Version"], (int)row["Status"], (DateTime)row["IAmAliveTime"]));
        Assert.Equal(DBNull.Value, Assert.Single(await RunAsync(database, "MembershipReadRowKey", port: 2))["StartTime"]);
        Assert.Empty(await RunAsync(database, "GatewaysQueryKey"));
    }

    [PostgresFact]
    public async Task OnlyOneSilo_Joins_WhenManyTryAtTheSameVersion()
    {
        var database = await CreateClusterAsync();

        var joined = await Task.WhenAll(Enumerable.Range(1, 8).Select(port => ChangeAsync(database, "InsertMembershipKey", port)));

        Assert.Single(joined, static hasJoined => hasJoined);
        Assert.Equal(1, Assert.Single(await RunAsync(database, "MembershipReadAllKey"))["Version"]);
    }

    [PostgresFact]
    public async Task Cleanup_RemovesOnlyDeadSilosThatAreOlder()
    {
        var database = await CreateClusterAsync();
        await ChangeAsync(database, "InsertMembershipKey", port: 1, version: 0);
        await ChangeAsync(database, "InsertMembershipKey", port: 2, version: 1, Dead);
        await ChangeAsync(database, "InsertMembershipKey", port: 3, version: 2, Dead);
        await RunAsync(database, "UpdateIAmAlivetimeKey", port: 3, seconds: 10);

        await RunAsync(database, "CleanupDefunctSiloEntriesKey", seconds: 10);
        Assert.Equal([1, 3], (await RunAsync(database, "MembershipReadAllKey")).Select(static row => (int)row["Port"]).Order());

        await RunAsync(database, "DeleteMembershipTableEntriesKey");
        Assert.Empty(await RunAsync(database, "MembershipReadAllKey"));
    }

    [PostgresFact]
    public async Task Apply_KeepsExistingQueries_AndAddsTheMissingOnes()
    {
        var database = await fixture.Server.CreateEmptyAsync();
        var name = new NpgsqlConnectionStringBuilder(database).Database!;
        await fixture.Server.ExecuteAsync(name, $"""
            CREATE SCHEMA application;
            ALTER DATABASE {name} SET search_path = public, application;
            CREATE TABLE application.orleansquery (querykey varchar(64) PRIMARY KEY, querytext varchar(8000) NOT NULL);
            INSERT INTO application.orleansquery VALUES ('GatewaysQueryKey', 'SELECT 42')
            """);
        Assert.False(await ClusteringSchema.ExistsAsync(database, CancellationToken.None));

        Assert.True(await ClusteringSchema.ApplyAsync(database, CancellationToken.None));
        Assert.False(await ClusteringSchema.ApplyAsync(database, CancellationToken.None));

        var runtime = fixture.Server.ConnectionString(name, "store_runtime");
        Assert.Equal(42, Assert.Single(await RunAsync(runtime, "GatewaysQueryKey"))[0]);
        Assert.True(await ChangeAsync(runtime, "InsertMembershipVersionKey"));
    }

    [PostgresFact]
    public async Task Apply_SaysWhatToDo_WhenTheLoginLacksPrivileges()
    {
        var name = new NpgsqlConnectionStringBuilder(await fixture.Server.CreateStoreAsync()).Database!;

        var refusal = await Assert.ThrowsAsync<StoreException>(
            () => ClusteringSchema.ApplyAsync(fixture.Server.ConnectionString(name, "store_runtime"), CancellationToken.None));

        Assert.Contains("--no-clustering", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<bool> ChangeAsync(string database, string key, int port = 0, int version = 0, int status = Active) =>
        (bool)Assert.Single(Assert.Single(await RunAsync(database, key, port, version, status)).ItemArray)!;

    private static async Task<List<DataRow>> RunAsync(string database, string key, int port = 0, int version = 0, int status = Active, int seconds = 0)
    {
        await using var connection = new NpgsqlConnection(database + ";Pooling=false");
        await connection.OpenAsync();
        await using var lookup = new NpgsqlCommand($"SELECT QueryText FROM OrleansQuery WHERE QueryKey = '{key}'", connection);
        await using var command = new NpgsqlCommand((string)(await lookup.ExecuteScalarAsync())!, connection);
        (string Name, object Value)[] parameters =
        [
            ("DeploymentId", "dc1"), ("Address", "127.0.0.1"), ("Port", port), ("Generation", 7), ("SiloName", "silo"), ("HostName", "host"),
            ("Status", status), ("ProxyPort", 30000), ("StartTime", Start), ("IAmAliveTime", Start.AddSeconds(seconds)), ("Version", version),
            ("SuspectTimes", string.Empty),
        ];
        foreach (var (name, value) in parameters)
        {
            command.Parameters.AddWithValue(name, value);
        }

        await using var reader = await command.ExecuteReaderAsync();
        using var table = new DataTable();
        for (var column = 0; column < reader.FieldCount; column++)
        {
            table.Columns.Add(reader.GetName(column), typeof(object));
        }

        while (await reader.ReadAsync())
        {
            table.Rows.Add([.. Enumerable.Range(0, reader.FieldCount).Select(reader.GetValue)]);
        }

        return [.. table.Rows.Cast<DataRow>()];
    }

    private async Task<string> CreateClusterAsync()
    {
        var database = await fixture.Server.CreateStoreAsync();
        Assert.True(await ChangeAsync(database, "InsertMembershipVersionKey"));
        return database;
    }
}
