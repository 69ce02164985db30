using OrleansStore.Storage.Databases;

namespace OrleansStore.Storage.Postgres;

/// <summary>The options for storage on a PostgreSQL database.</summary>
public sealed class PostgresOptions
{
    /// <summary>
    /// The Npgsql connection string or a <c>postgresql://</c> URL. The login must be a member of <c>orleansstore_runtime</c>, and the schema must already be
    /// applied. <c>Maximum Pool Size</c> limits all connections of the silo together.
    /// </summary>
    public required string ConnectionString { get; init; }

    /// <summary>The options for claims, queues and timeouts.</summary>
    public required DatabaseOptions Database { get; init; }

    /// <summary>
    /// The size of the pool for opening replicas, snapshots and reads. Flushes and claims each use one additional connection. Default 8; at least 1. A burst of
    /// opens waits for this pool instead of reaching the server, which forks a process for each connection. Reads of tables have a second pool of this size.
    /// </summary>
    public int MaxSharedConnections { get; init; } = 8;

    /// <summary>
    /// How long a statement may take before its connection is closed and its outcome is unknown. Default 10 s; at least 1 s, in whole seconds. Claim statements
    /// are limited to a third of the claim duration.
    /// </summary>
    public TimeSpan StatementTimeout { get; init; } = TimeSpan.FromSeconds(10);
}
