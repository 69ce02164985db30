using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Storage.Databases;

namespace OrleansStore.Storage.Postgres;

/// <summary>The result of accepting a database: its datacenter uses the data at its next start, although they may lack acknowledged writes.</summary>
/// <param name="Datacenter">The datacenter whose data the database holds.</param>
/// <param name="Doubt">Why the database may lack writes; null if it is neither a copy nor on a new timeline.</param>
internal sealed record PostgresAcceptance(string Datacenter, string? Doubt)
{
    /// <summary>Records the acceptance in a database that no silo is using.</summary>
    /// <param name="connectionString">The connection string of the database. The runtime role is sufficient.</param>
    /// <param name="time">The clock.</param>
    /// <param name="random">Draws the id of the claim that keeps silos out meanwhile.</param>
    /// <param name="cancellationToken">Cancels the wait for the claim.</param>
    /// <exception cref="StoreException">The database cannot be reached, is in use, or holds no store.</exception>
    /// <exception cref="CorruptionException">The identity in the database is damaged.</exception>
    public static async Task<PostgresAcceptance> RecordAsync(
        string connectionString, TimeProvider time, IRandomSource random, CancellationToken cancellationToken)
    {
        var options = new PostgresOptions
        {
            ConnectionString = connectionString,
            Database = new DatabaseOptions { Owner = "ostore database accept", IsExclusive = true },
        };
        try
        {
            await using var home = await PostgresHome.OpenAsync(options, TaskScheduler.Default, time, random, NullLogger.Instance, cancellationToken);
            var identity = home.Identity
                ?? throw new StoreException(ErrorCode.StorageFailed, $"{home.Name} holds no store, so there is nothing to accept.");
            await home.AcceptAsync();
            return new PostgresAcceptance(identity.Datacenter, home.Doubt);
        }
        catch (StoreException reason) when (reason.Code == ErrorCode.DataFolderInUse)
        {
            throw new StoreException(reason.Code, $"Nothing was changed. Stop all silos of this datacenter first: {reason.Message}", false, reason);
        }
    }
}
