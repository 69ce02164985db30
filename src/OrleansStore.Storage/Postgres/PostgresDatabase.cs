using System.Data;
using System.Globalization;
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
internal sealed partial class PostgresDatabase : IEncryptingDatabase
{
    private readonly NpgsqlDataSource _pool;
    private readonly NpgsqlDataSource _reads;
    private readonly NpgsqlDataSource _flushes;
    private readonly NpgsqlDataSource _claims;
    private readonly PostgresLane _flushLane;
    private readonly PostgresLane _claimLane;
    private volatile PostgresEncryption? _encryption;

    /// <summary>Creates the data sources. Connections are opened on first use.</summary>
    public PostgresDatabase(PostgresOptions options)
    {
        var builder = new NpgsqlConnectionStringBuilder(options.ConnectionString)
        {
            ApplicationName = "OrleansStore",
            CommandTimeout = Math.Max(1, (int)options.StatementTimeout.TotalSeconds),
            NoResetOnClose = true,
            Pooling = true,
            MinPoolSize = 0,
            MaxPoolSize = Math.Max(1, options.MaxSharedConnections),

            // On a timeout, close the connection and look up the outcome afterwards. Waiting for a cancellation is unsafe: if a commit is waiting for a
            // standby, the server reports it as successful when it is canceled.
            CancellationTimeout = -1,
        };
        if (!PostgresConnectionText.Sets(options.ConnectionString, "gssencryptionmode"))
        {
            // GSS encryption is negotiated on an extra connection before every connection, including the one for the cancel request that the driver always
            // sends. Each of these would take a full timeout if the server is unreachable.
            builder.GssEncryptionMode = GssEncryptionMode.Disable;
        }

        Name = PostgresConnectionText.Describe(builder);
        _pool = Build(builder, options.Database.ClaimDuration);
        _reads = Build(builder, options.Database.ClaimDuration);

        // Disable pooling and keepalives for lanes, so that a connection can fail only during a call, where the caller can handle it.
        (builder.Pooling, builder.KeepAlive) = (false, 0);
        builder.Timeout = Math.Max(1, Math.Min(builder.Timeout, (int)options.Database.ClaimDuration.TotalSeconds));
        _flushes = Build(builder, options.Database.ClaimDuration);
        builder.CommandTimeout = Math.Max(1, (int)options.Database.RenewalInterval.TotalSeconds);
        _claims = Build(builder, options.Database.ClaimDuration);
        _flushLane = new PostgresLane(_flushes, Name);
        _claimLane = new PostgresLane(_claims, Name);
    }

    public string Name { get; }

    public PostgresPool Pool => field ??= new PostgresPool(_pool, _reads, Name);

    public async ValueTask CheckAsync(CancellationToken cancellationToken)
    {
        var version = await PoolAsync(connection => PostgresSchema.ReadVersionAsync(connection, cancellationToken), cancellationToken);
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

        if (await QueryAsync("SELECT current_setting('fsync') = 'on'", [], reader => reader.GetBoolean(0), cancellationToken) is not [true])
        {
            throw new StoreException(
                ErrorCode.StorageFailed,
                $"{Name} runs with fsync off, so a crash of its machine would lose acknowledged writes. Turn fsync on to use it for the store.");
        }

        if (await PoolAsync(connection => SharesSessionAsync(connection, cancellationToken), cancellationToken))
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

    public ValueTask<bool> HasSortedTablesAsync(CancellationToken cancellationToken) =>
        PoolAsync(connection => PostgresSchema.HasSortedTablesAsync(connection, cancellationToken), cancellationToken);

    public async ValueTask DisposeAsync()
    {
        _encryption?.Dispose();
        await _flushLane.DisposeAsync();
        await _claimLane.DisposeAsync();
        await _pool.DisposeAsync();
        await _reads.DisposeAsync();
        await _flushes.DisposeAsync();
        await _claims.DisposeAsync();
    }

    /// <summary>Returns whether an open connection and a second connection share one server session, so that each sees the other's settings.</summary>
    private async Task<bool> SharesSessionAsync(NpgsqlConnection first, CancellationToken cancellationToken)
    {
        await using var second = await _flushes.OpenConnectionAsync(cancellationToken);
        const string set = "SELECT set_config('orleansstore.connection', $1, false)";
        foreach (var (connection, name) in new[] { (first, "first"), (second, "second") })
        {
            await QueryAsync(connection, set, [Value(name, NpgsqlDbType.Text)], static reader => reader.GetString(0), cancellationToken);
        }

        return await QueryAsync(
            first, "SELECT current_setting('orleansstore.connection')", [], static reader => reader.GetString(0), cancellationToken) is not ["first"];
    }

    private static NpgsqlDataSource Build(NpgsqlConnectionStringBuilder builder, TimeSpan claimDuration)
    {
        var source = new NpgsqlDataSourceBuilder(builder.ConnectionString);

        // The first setting ensures that a confirmed commit is on disk, regardless of the server's or the login's defaults. A stronger setting is kept. The
        // timeouts ensure that a silo that disappears during a transaction holds its locks no longer than its claim, because other silos must wait for those
        // locks before they can delete the expired claim.
        var settings = string.Create(CultureInfo.InvariantCulture, $"""
            SELECT set_config('synchronous_commit', 'on', false) WHERE current_setting('synchronous_commit') IN ('off', 'local', 'remote_write');
            SELECT set_config(name, '{(long)claimDuration.TotalMilliseconds}', false) FROM unnest(ARRAY['idle_in_transaction_session_timeout',
            'tcp_user_timeout']) AS name
            """);
        source.UsePhysicalConnectionInitializer(
            connection =>
            {
                using var command = new NpgsqlCommand(settings, connection);
                command.ExecuteNonQuery();
            },
            async connection =>
            {
                await using var command = new NpgsqlCommand(settings, connection);
                await command.ExecuteNonQueryAsync();
            });
        return source.Build();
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
        PoolAsync(connection => QueryAsync(connection, text, parameters, read, cancellationToken), cancellationToken);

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
        _claimLane.ExecuteAsync(text, parameters, async reader => await ReadAllAsync(reader, read, cancellationToken), cancellationToken);

    internal ValueTask<T> PoolAsync<T>(Func<NpgsqlConnection, Task<T>> call, CancellationToken cancellationToken) => Pool.RunAsync(call, cancellationToken);
}
