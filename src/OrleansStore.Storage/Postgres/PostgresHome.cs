using Microsoft.Extensions.Logging;
using OrleansStore.Storage.Databases;

namespace OrleansStore.Storage.Postgres;

/// <summary>Opens the PostgreSQL database of a datacenter.</summary>
public static class PostgresHome
{
    /// <summary>Connects, checks the schema, takes a claim and reads the store's identity.</summary>
    /// <param name="options">The connection string and limits.</param>
    /// <param name="scheduler">Runs the claim and flush loops, which never block. Production uses the default scheduler.</param>
    /// <param name="time">The clocks. The timestamps are the monotonic clock for claims, and for the times passed to <see cref="IReplicaClaim"/>.</param>
    /// <param name="random">Generates claim ids. They must never repeat, so production uses a cryptographic source.</param>
    /// <param name="logger">The logger for messages to the operator.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>The claimed database, which the caller owns.</returns>
    /// <exception cref="ArgumentException">An option is out of range, or the connection string is invalid.</exception>
    /// <exception cref="StoreException">
    /// The database is unreachable, has no schema or the schema of another release, or runs with fsync off and could lose acknowledged writes. With an
    /// exclusive claim, the error is <see cref="ErrorCode.DataFolderInUse"/> if the database is in use.
    /// </exception>
    /// <exception cref="CorruptionException">The identity is damaged, or is missing although the database contains data.</exception>
    public static async ValueTask<DatabaseHome> OpenAsync(
        PostgresOptions options, TaskScheduler scheduler, TimeProvider time, IRandomSource random, ILogger logger, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(scheduler);
        ArgumentNullException.ThrowIfNull(time);
        ArgumentNullException.ThrowIfNull(random);
        ArgumentNullException.ThrowIfNull(logger);
        if (PostgresConnectionText.FindMistake(options.ConnectionString) is { } error)
        {
            throw new ArgumentException($"The connection string is not valid: {error}.", nameof(options));
        }

        options.Database.Validate();
        var database = new PostgresDatabase(new PostgresConnections(options, time, logger));
        return await DatabaseHome.OpenAsync(new DatabaseEnvironment(database, options.Database, scheduler, time, random, logger), cancellationToken);
    }
}
