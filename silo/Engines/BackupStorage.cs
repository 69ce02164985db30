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
    public static void CreateFolders(BackupOptions options, ILoggerFactory loggers)
    {
        foreach (var folder in options.Targets.Values.Select(BackupBinder.FolderOf).OfType<string>())
        {
            var exists = Directory.Exists(folder);
            if (FindWriteError(exists ? folder : Path.GetDirectoryName(folder)!) is { } error)
            {
                LogUnwritable(loggers.CreateLogger("OrleansStore.Backup"), error, folder);
            }

            if (!exists)
            {
                FileAccessRights.CreateFolder(folder);
                FolderBackupTarget.SyncFolder(Path.GetDirectoryName(folder)!);
            }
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
            (options.Invariant, options.ConnectionString) = ("Npgsql", PostgresConnectionText.ForOrleans(connectionString)));
    }

    private static string? FindWriteError(string folder)
    {
        try
        {
            File.Create(Path.Combine(folder, $"write-check-{Path.GetRandomFileName()}.partial"), bufferSize: 1, FileOptions.DeleteOnClose).Dispose();
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return failure.Message;
        }
    }

    // A read-only target still serves restores, so this is no error.
    [LoggerMessage(
        9131,
        LogLevel.Warning,
        "Backups cannot be written ({Reason}). The folder must exist and belong to the user of the server. " +
        "Under systemd, also add ReadWritePaths={Folder} with: systemctl edit orleansstore")]
    private static partial void LogUnwritable(ILogger logger, string reason, string folder);

    [LoggerMessage(
        9130,
        LogLevel.Warning,
        "The database of {Datacenter} has no table for grain state, so the last error of a backup schedule is lost at a restart. Run: ostore schema apply")]
    private static partial void LogMissing(ILogger logger, string datacenter);
}
