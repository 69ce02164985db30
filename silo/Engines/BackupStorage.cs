using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using OrleansStore.Archive.Targets;
using OrleansStore.Backup;
using OrleansStore.Grains.Hosting;
using OrleansStore.Silo.Settings;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Silo.Engines;

/// <summary>Prepares the places in which backups and the state of their schedules are stored.</summary>
internal static partial class BackupStorage
{
    /// <summary>Creates the missing folders of the targets. This happens only at a start, so a folder that vanishes later is reported.</summary>
    public static void CreateFolders(BackupOptions options)
    {
        foreach (var folder in options.Targets.Values.Select(BackupBinder.FolderOf).OfType<string>().Where(folder => !Directory.Exists(folder)))
        {
            FileAccessRights.CreateFolder(folder);
            FolderBackupTarget.SyncFolder(Path.GetDirectoryName(folder)!);
        }
    }

    /// <summary>Returns the configuration of Orleans' ADO.NET storage for a datacenter on PostgreSQL, or null to keep the state in memory.</summary>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    public static async Task<Action<ISiloBuilder>?> ChooseAsync(OrleansStoreOptions store, ILoggerFactory loggers)
    {
        if (store.Backup.Targets.Count == 0 || store.Postgres is null)
        {
            return null;
        }

        var connectionString = PostgresConnectionText.For(store.Postgres, store.Datacenter);
        if (!await ClusteringSchema.HasGrainStateAsync(connectionString, CancellationToken.None))
        {
            LogMissing(loggers.CreateLogger($"OrleansStore.{store.Datacenter}"), store.Datacenter);
            return null;
        }

        return silo => silo.AddAdoNetGrainStorage(OrleansStoreOptions.BackupStorageName, (AdoNetGrainStorageOptions options) =>
            (options.Invariant, options.ConnectionString) = ("Npgsql", connectionString));
    }

    [LoggerMessage(
        9130,
        LogLevel.Warning,
        "The database of {Datacenter} has no table for grain state, so the last error of a backup schedule is lost at a restart. Run: ostore schema apply")]
    private static partial void LogMissing(ILogger logger, string datacenter);
}
