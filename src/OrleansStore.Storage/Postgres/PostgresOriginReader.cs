using Npgsql;
using OrleansStore.Storage.Databases;

namespace OrleansStore.Storage.Postgres;

/// <summary>Reads the origin of a database. Managed services withhold some of the functions, so each part is read separately.</summary>
internal static class PostgresOriginReader
{
    private const string DatabaseQuery = "SELECT oid::bigint FROM pg_database WHERE datname = current_database() AND NOT pg_is_in_recovery()";
    private const string SystemQuery = "SELECT system_identifier FROM pg_control_system()";

    // The name of the current WAL file starts with the timeline. The control file may still have the timeline of the last checkpoint.
    private const string TimelineQuery = "SELECT ('x' || substr(pg_walfile_name(pg_current_wal_insert_lsn()), 1, 8))::bit(32)::int::bigint";

    /// <param name="connection">An open connection outside a transaction.</param>
    /// <param name="name">The name of the database, for messages.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">The server is a standby; transient.</exception>
    public static async Task<DatabaseOrigin> ReadAsync(NpgsqlConnection connection, string name, CancellationToken cancellationToken)
    {
        // On a standby the WAL functions fail with the same SQLSTATE as on a service that lacks them, so a standby is ruled out first.
        var database = await ReadNumberAsync(connection, DatabaseQuery, cancellationToken)
            ?? throw new StoreException(ErrorCode.Unavailable, $"{name} is on a standby server, which accepts no writes.", isTransient: true);
        var system = await ReadOptionalAsync(connection, SystemQuery, cancellationToken);
        var timeline = await ReadOptionalAsync(connection, TimelineQuery, cancellationToken);
        return new DatabaseOrigin(system, database, (int)timeline);
    }

    private static async Task<long> ReadOptionalAsync(NpgsqlConnection connection, string query, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadNumberAsync(connection, query, cancellationToken) ?? DatabaseOrigin.Unknown;
        }
        catch (PostgresException error) when (PostgresErrors.IsUnsupported(error))
        {
            // DatabaseHome logs the missing check when it opens the database.
            return DatabaseOrigin.Unknown;
        }
    }

    private static async Task<long?> ReadNumberAsync(NpgsqlConnection connection, string query, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(query, connection);
        return await command.ExecuteScalarAsync(cancellationToken) as long?;
    }
}
