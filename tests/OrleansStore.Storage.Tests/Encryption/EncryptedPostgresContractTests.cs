using Npgsql;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Testing.Contract;
using OrleansStore.Storage.Tests.Contract;
using OrleansStore.Storage.Tests.Postgres;

namespace OrleansStore.Storage.Tests.Encryption;

/// <summary>The contract over an encrypted PostgreSQL database.</summary>
[NeedsPostgres, Collection(PostgresCollection.Name), Trait("Category", "Slow")]
public sealed class EncryptedPostgresContractTests(PostgresFixture fixture) : EncryptionContract
{
    private string? _connectionString;

    internal override async Task<StorageProcess> StartAsync(MasterKeys? keys) =>
        await PostgresProcess.StartAsync(_connectionString ??= await fixture.Server.CreateStoreAsync(), keys: keys);

    internal override async Task<List<byte[]>> ReadStoredAsync()
    {
        const string all = """
            SELECT data FROM orleansstore.log_entry UNION ALL SELECT data FROM orleansstore.snapshot_chunk UNION ALL SELECT header FROM orleansstore.snapshot
            UNION ALL SELECT data FROM orleansstore.keyring UNION ALL SELECT identity FROM orleansstore.home
            UNION ALL SELECT textsend(r::text) FROM orleansstore.replica r ORDER BY 1
            """;
        await using var source = NpgsqlDataSource.Create(_connectionString!);
        await using var command = source.CreateCommand(all);
        await using var reader = await command.ExecuteReaderAsync();
        List<byte[]> rows = [];
        while (await reader.ReadAsync())
        {
            rows.Add(await reader.GetFieldValueAsync<byte[]>(0));
        }

        return rows;
    }
}
