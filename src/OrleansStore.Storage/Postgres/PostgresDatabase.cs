using System.Data;
using Npgsql;
using NpgsqlTypes;
using OrleansStore.Storage.Databases;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Storage.Postgres;

/// <summary>The PostgreSQL implementation of the database interface. The tables are defined in <c>infra/postgres</c>.</summary>
/// <remarks>
/// Statements run in autocommit mode, except for two short transactions (<c>PostgresDatabase.Replicas</c>, <c>PostgresDatabase.Snapshots</c>) and the wipe.
/// Flushes and claims each have a dedicated connection, so they never wait behind other statements. All other calls use the pool.
/// </remarks>
/// <param name="connections">The connections, which this object disposes of.</param>
internal sealed partial class PostgresDatabase(PostgresConnections connections) : IEncryptingDatabase
{
    private volatile PostgresEncryption? _encryption;

    public string Name => connections.Primary.Name;

    public string? Impediment => connections.Impediment;

    public string? OldSnapshot => connections.OldSnapshot;

    public PostgresConnections Connections => connections;

    public PostgresPool Pool => connections.Shared;

    public async ValueTask CheckAsync(CancellationToken cancellationToken)
    {
        // This comes first, because the claim's connection finds the primary.
        var hasFsync = await ClaimAsync("SELECT current_setting('fsync') = 'on'", [], static reader => reader.GetBoolean(0), cancellationToken) is [true];
        var version = await Pool.RunAsync(PostgresSchema.ReadVersionAsync, cancellationToken);
        if (version != PostgresSchema.Version)
        {
            throw new StoreException(
                ErrorCode.UnsupportedFormat,
                version == 0 ? $"{Name} has no OrleansStore schema. Create it with: ostore schema apply --postgres \"…\""
                : version < PostgresSchema.Version
                    ? $"{Name} has version {version} of the schema, but this release needs {PostgresSchema.Version}. Upgrade it with: " +
                        $"ostore schema apply --postgres \"…\""
                : $"{Name} has version {version} of the schema, but this release supports versions up to {PostgresSchema.Version}. Start a later release.");
        }

        if (!hasFsync)
        {
            throw new StoreException(
                ErrorCode.StorageFailed,
                $"{Name} runs with fsync off, so a crash of its machine would lose acknowledged writes. Turn fsync on to use it for the store.");
        }

        if (await Pool.RunAsync(SharesSessionAsync, cancellationToken))
        {
            throw new StoreException(
                ErrorCode.StorageFailed,
                $"{Name} is reached through a pooler that shares one session between several connections. " +
                $"That would lose the session settings that make a commit durable. Connect to the server directly, or configure the pooler to keep one " +
                $"session per connection (PgBouncer: pool_mode = session).");
        }
    }

    public async ValueTask<IdentityRow> ReadIdentityRowAsync(CancellationToken cancellationToken)
    {
        var rows = await QueryAsync(
            "SELECT record, identity FROM orleansstore.home", [], reader => new IdentityRow(BytesOrNull(reader, 0), BytesOrNull(reader, 1)), cancellationToken);
        return rows.Count > 0 ? rows[0] : default;
    }

    public async ValueTask<bool> WriteIdentityRowAsync(ClaimId claim, IdentityRow row, CancellationToken cancellationToken)
    {
        // The share lock prevents other silos from deleting the claim as expired before this statement commits.
        const string text = """
            WITH held AS (SELECT FROM orleansstore.claim WHERE claim_id = $1 FOR SHARE)
            INSERT INTO orleansstore.home AS h (record, identity)
            SELECT $2, $3 FROM held
            ON CONFLICT (only_row) DO UPDATE SET record = coalesce(excluded.record, h.record), identity = coalesce(excluded.identity, h.identity)
            RETURNING 1
            """;
        var written = await QueryAsync(
            text, [Uuid(claim), Value(row.Record, NpgsqlDbType.Bytea), Value(row.Identity, NpgsqlDbType.Bytea)],
            reader => reader.GetInt32(0), cancellationToken);
        return written.Count > 0;
    }

    public ValueTask<IKeyringStore> OpenKeyringAsync(DatabaseEnvironment environment, SiloClaim claim, bool hasMasterKey) =>
        PostgresKeyringStore.OpenAsync(this, environment, claim, hasMasterKey);

    public async ValueTask<IEncryptedData> StartEncryptingAsync(DatabaseEnvironment environment, Keyring keyring)
    {
        _encryption ??= new PostgresEncryption(this, keyring);
        await environment.RetryAsync(_encryption.MarkIdentityAsync, CancellationToken.None);
        return new PostgresRewriter(this, keyring);
    }

    public async ValueTask<ITableRows?> FindTablesAsync(CancellationToken cancellationToken) =>
        await HasSortedTablesAsync(cancellationToken) ? new PostgresTableRows(this, _encryption?.Keyring) : null;

    public ValueTask<bool> HasSortedTablesAsync(CancellationToken cancellationToken) => Pool.RunAsync(PostgresSchema.HasSortedTablesAsync, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        _encryption?.Dispose();
        await connections.DisposeAsync();
    }

    /// <summary>Returns whether an open connection and a second connection share one server session, so that each sees the other's settings.</summary>
    private async Task<bool> SharesSessionAsync(NpgsqlConnection first, CancellationToken cancellationToken)
    {
        await using var second = (await connections.Primary.OpenAsync(TimeSpan.FromSeconds(first.CommandTimeout), cancellationToken)).Connection;
        const string set = "SELECT set_config('orleansstore.connection', $1, false)";
        foreach (var (connection, name) in new[] { (first, "first"), (second, "second") })
        {
            await QueryAsync(connection, set, [Value(name, NpgsqlDbType.Text)], static reader => reader.GetString(0), cancellationToken);
        }

        return await QueryAsync(
            first, "SELECT current_setting('orleansstore.connection')", [], static reader => reader.GetString(0), cancellationToken) is not ["first"];
    }

    internal static NpgsqlParameter Uuid(ClaimId claim) => new() { Value = claim.Value, NpgsqlDbType = NpgsqlDbType.Uuid };

    internal static NpgsqlParameter Value(object? value, NpgsqlDbType type) => new() { Value = value ?? DBNull.Value, NpgsqlDbType = type };

    internal static NpgsqlParameter Number(long value) => new() { Value = value, NpgsqlDbType = NpgsqlDbType.Bigint };

    internal static NpgsqlParameter Number(ulong value) => Number(unchecked((long)value));

    private static NpgsqlParameter Numbers(long[] values) => new() { Value = values, NpgsqlDbType = NpgsqlDbType.Array | NpgsqlDbType.Bigint };

    private static NpgsqlParameter Buckets(IReadOnlyCollection<BucketId> buckets) => Numbers([.. buckets.Select(bucket => (long)bucket.Packed)]);

    private static NpgsqlParameter BucketsOf(IReadOnlyCollection<ReplicaWriter> writers) => Numbers([.. writers.Select(writer => (long)writer.Bucket.Packed)]);

    private static NpgsqlParameter EpochsOf(IReadOnlyCollection<ReplicaWriter> writers) =>
        Numbers([.. writers.Select(writer => unchecked((long)writer.Epoch.Value))]);

    internal static ulong Unsigned(NpgsqlDataReader reader, int column) => unchecked((ulong)reader.GetInt64(column));

    private static byte[]? BytesOrNull(NpgsqlDataReader reader, int column) => reader.IsDBNull(column) ? null : reader.GetFieldValue<byte[]>(column);

    private static ReplicaWriter WriterAt(NpgsqlDataReader reader) => new(BucketAt(reader), new WriterEpoch(Unsigned(reader, 1)));

    private static BucketId BucketAt(NpgsqlDataReader reader) => BucketAt(reader, 0);

    internal static BucketId BucketAt(NpgsqlDataReader reader, int column) => BucketId.TryUnpack(Unsigned(reader, column), out var bucket)
        ? bucket
        : throw new CorruptionException("table orleansstore.replica", 0, "a bucket id", $"{Unsigned(reader, column)}");

    /// <summary>Runs a statement on a connection of the pool and reads all its rows.</summary>
    internal ValueTask<List<T>> QueryAsync<T>(
        string text, IReadOnlyList<NpgsqlParameter> parameters, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken) =>
        Pool.QueryAsync(text, parameters, read, cancellationToken);

    internal static async Task<List<T>> QueryAsync<T>(
        NpgsqlConnection connection, string text, IReadOnlyList<NpgsqlParameter> parameters, Func<NpgsqlDataReader, T> read,
        CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(text, connection);
        foreach (var parameter in parameters)
        {
            command.Parameters.Add(parameter);
        }

        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        return await ReadAllAsync(reader, read, cancellationToken);
    }

    internal static async Task<List<T>> ReadAllAsync<T>(NpgsqlDataReader reader, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken)
    {
        List<T> rows = [];
        while (await reader.ReadAsync(cancellationToken))
        {
            rows.Add(read(reader));
        }

        return rows;
    }

    /// <summary>
    /// Checks that a statement was confirmed. Reaching the end of a reader confirms the commit, but disposing of a reader on a broken connection reports no
    /// error.
    /// </summary>
    /// <exception cref="IOException">The connection broke: the outcome is unknown.</exception>
    internal static void RequireOpen(NpgsqlConnection connection)
    {
        if (connection.State != ConnectionState.Open)
        {
            throw new IOException("the connection broke before the server had confirmed the statement");
        }
    }

    /// <summary>Runs a statement on the claim's connection and reads all its rows.</summary>
    private ValueTask<List<T>> ClaimAsync<T>(
        string text, IReadOnlyList<NpgsqlParameter> parameters, Func<NpgsqlDataReader, T> read, CancellationToken cancellationToken) =>
        connections.Claims.QueryAsync(text, parameters, read, cancellationToken);
}
