using Npgsql;
using NpgsqlTypes;
using OrleansStore.Storage.Databases;
using OrleansStore.Storage.Encryption;
using static OrleansStore.Storage.Postgres.PostgresDatabase;

namespace OrleansStore.Storage.Postgres;

/// <summary>Stores the keyring in the table <c>orleansstore.keyring</c>, and changes it by compare-and-swap.</summary>
internal sealed class PostgresKeyringStore : IKeyringStore
{
    // A silo adds this to the owner of its claim. Older releases and silos without a master key do not.
    private const string HasKey = ", with a master key";

    private readonly PostgresDatabase _database;
    private readonly DatabaseEnvironment _environment;
    private readonly SiloClaim _claim;
    private readonly bool _hasTable;

    private PostgresKeyringStore(PostgresDatabase database, DatabaseEnvironment environment, SiloClaim claim, bool hasTable) =>
        (_database, _environment, _claim, _hasTable) = (database, environment, claim, hasTable);

    public string Location => _database.Name;

    /// <summary>See <see cref="IEncryptingDatabase.OpenKeyringAsync"/>.</summary>
    public static async ValueTask<IKeyringStore> OpenAsync(PostgresDatabase database, DatabaseEnvironment environment, SiloClaim claim, bool hasMasterKey)
    {
        var hasTable = await environment.RetryAsync(token => database.Pool.RunAsync(PostgresSchema.HasKeyringTableAsync, token), CancellationToken.None);
        var store = new PostgresKeyringStore(database, environment, claim, hasTable);
        if (hasMasterKey && !hasTable)
        {
            throw new MasterKeyException(
                $"{database.Name} has no table for the keyring, so its data cannot be encrypted. Nothing was changed. " +
                "Add the table with: ostore schema apply --postgres \"…\"");
        }

        if (hasMasterKey)
        {
            await store.MarkClaimAsync(CancellationToken.None);
        }

        return store;
    }

    public async ValueTask<byte[]?> ReadAsync(CancellationToken cancellationToken)
    {
        const string read = "SELECT data FROM orleansstore.keyring";
        return _hasTable && await _environment.RetryAsync(
            token => _database.QueryAsync(read, [], static row => row.GetFieldValue<byte[]>(0), token), cancellationToken) is [var keyring]
            ? keyring
            : null;
    }

    public async ValueTask<bool> TryReplaceAsync(byte[]? expected, byte[] keyring, DataKey current, CancellationToken cancellationToken)
    {
        if (expected is null)
        {
            await CreateAsync(keyring, current, cancellationToken);

            // Another silo may have been faster.
            return await ReadAsync(cancellationToken) is { } stored && stored.AsSpan().SequenceEqual(keyring);
        }

        // The update waits for the writes that have locked the row to check their key. Accepting the new bytes makes it safe to retry.
        const string replace = "UPDATE orleansstore.keyring SET data = $1, current_key = $2 WHERE data IN ($1, $3) RETURNING 1";
        return await _environment.RetryAsync(
            token => _database.QueryAsync(
                replace,
                [Value(keyring, NpgsqlDbType.Bytea), Number(current.Secret.Fingerprint), Value(expected, NpgsqlDbType.Bytea)],
                static row => row.GetInt32(0),
                token),
            cancellationToken) is [_];
    }

    private async ValueTask MarkClaimAsync(CancellationToken cancellationToken)
    {
        const string mark = $"UPDATE orleansstore.claim SET owner = owner || '{HasKey}' WHERE claim_id = $1 AND owner NOT LIKE '%{HasKey}' RETURNING 1";
        await _environment.RetryAsync(
            token => _database.QueryAsync(mark, [Uuid(_claim.Term.Id)], static row => row.GetInt32(0), token), cancellationToken);
    }

    /// <summary>Creates the keyring unless it exists. It waits for silos that are still starting, and for the claims of killed silos to expire.</summary>
    private async ValueTask CreateAsync(byte[] keyring, DataKey current, CancellationToken cancellationToken)
    {
        var end = _environment.Now + _environment.Options.RetryFor;
        for (var attempt = 0; ; attempt++)
        {
            // A claim that was lost and taken again has no mark.
            await MarkClaimAsync(cancellationToken);
            var others = await _environment.RetryAsync(
                token => _database.Pool.RunAsync((connection, call) => TryCreateAsync(connection, keyring, current, call), token), cancellationToken);
            if (others.Count == 0)
            {
                return;
            }

            if (_environment.Now >= end)
            {
                throw new MasterKeyException(
                    $"Encryption cannot be turned on in {Location}, because silos without a master key are using it ({string.Join("; ", others)}). " +
                    "Nothing was changed. Stop all silos of this datacenter, then start them with the key.");
            }

            await _environment.DelayAsync(DatabaseEnvironment.DelayBefore(attempt), cancellationToken);
        }
    }

    /// <returns>The owners of the claims that prevent the creation; empty if the keyring now exists.</returns>
    private static async Task<List<string>> TryCreateAsync(NpgsqlConnection connection, byte[] keyring, DataKey current, CancellationToken cancellationToken)
    {
        const string keyless = $"""
            SELECT owner FROM orleansstore.claim
            WHERE owner NOT LIKE '%{HasKey}' AND expires_at >= clock_timestamp() AND NOT EXISTS (SELECT FROM orleansstore.keyring) ORDER BY owner
            """;

        // A silo without a key whose claim has expired may only be paused. New epochs fence its writes. Its unfinished snapshots are deleted, so that every
        // snapshot whose size is not known yet is encrypted.
        const string create = """
            WITH created AS (INSERT INTO orleansstore.keyring (data, current_key) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING 1),
            fenced AS (UPDATE orleansstore.replica SET writer_epoch = writer_epoch + 1, last_flush = 0 WHERE EXISTS (SELECT FROM created)),
            unfinished AS (DELETE FROM orleansstore.snapshot WHERE state = 1 AND EXISTS (SELECT FROM created))
            SELECT 1 FROM created
            """;

        // A silo that starts now gets its claim after the commit, and then finds the keyring.
        await using var transaction = await connection.BeginTransactionAsync(cancellationToken);
        await PostgresSchema.ExecuteAsync(connection, "LOCK TABLE orleansstore.claim IN SHARE MODE", cancellationToken);
        var others = await QueryAsync(connection, keyless, [], static row => row.GetString(0), cancellationToken);
        if (others.Count == 0)
        {
            await QueryAsync(
                connection, create, [Value(keyring, NpgsqlDbType.Bytea), Number(current.Secret.Fingerprint)], static row => row.GetInt32(0), cancellationToken);
            await transaction.CommitAsync(cancellationToken);
        }

        return others;
    }
}
