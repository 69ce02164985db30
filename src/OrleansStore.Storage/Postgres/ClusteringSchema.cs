using Npgsql;

namespace OrleansStore.Storage.Postgres;

/// <summary>The tables and queries of Orleans' ADO.NET providers, through which the silos of a datacenter find each other and keep grain state.</summary>
/// <remarks>They are not part of <see cref="PostgresSchema.Version"/>: a higher version would lock out the previous release during an upgrade.</remarks>
internal static class ClusteringSchema
{
    private const string Script = "orleans-clustering.sql";
    private const string GrainStateScript = "orleans-grain-state.sql";

    /// <summary>Adds the missing tables, queries and grants. The role <c>orleansstore_runtime</c> must exist.</summary>
    /// <returns>True if the database had no clustering tables before.</returns>
    /// <exception cref="StoreException">The database cannot be reached or refuses a statement. Nothing was changed.</exception>
    public static Task<bool> ApplyAsync(string connectionString, CancellationToken cancellationToken) => PostgresSchema.RunAsync(
        connectionString,
        async connection =>
        {
            var existed = await ExistsAsync(connection, cancellationToken);
            try
            {
                await PostgresSchema.ExecuteAsync(connection, PostgresSchema.ReadScript(Script), cancellationToken);
                await PostgresSchema.ExecuteAsync(connection, PostgresSchema.ReadScript(GrainStateScript), cancellationToken);
            }
            catch (PostgresException error) when (error.SqlState is PostgresErrorCodes.InsufficientPrivilege or PostgresErrorCodes.InvalidSchemaName)
            {
                var message = $"The tables for Orleans clustering were not set up: {error.MessageText}. "
                    + "Use a login that may create tables in the schema public and owns any existing Orleans tables. "
                    + "If each datacenter has only one silo, pass --no-clustering instead.";
                throw new StoreException(ErrorCode.StorageFailed, message, false, error);
            }

            return !existed;
        },
        cancellationToken);

    /// <summary>Whether the database has the clustering tables, from this project's script or from Orleans' own.</summary>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    public static Task<bool> ExistsAsync(string connectionString, CancellationToken cancellationToken) =>
        PostgresSchema.RunAsync(connectionString, connection => ExistsAsync(connection, cancellationToken), cancellationToken);

    /// <summary>Whether the login can use the table for grain state.</summary>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    public static Task<bool> HasGrainStateAsync(string connectionString, CancellationToken cancellationToken) => PostgresSchema.RunAsync(
        connectionString,
        async connection =>
            await PostgresSchema.ScalarAsync(connection, "SELECT has_table_privilege(to_regclass('orleansstorage'), 'INSERT')", cancellationToken) is true,
        cancellationToken);

    private static async Task<bool> ExistsAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        const string exists = "SELECT to_regclass('orleansquery') IS NOT NULL AND to_regclass('orleansmembershiptable') IS NOT NULL";
        return await PostgresSchema.ScalarAsync(connection, exists, cancellationToken) is true;
    }
}
