using Microsoft.Extensions.Logging;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;
using OrleansStore.Files.Sweeping;
using OrleansStore.Files.Transfer;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Datacenters.Blocks;

/// <summary>Opens the disks of this process, hands them to its transfers, and starts their upkeep.</summary>
/// <remarks>The disk in the data folder or database is created at the first use of files, so the data of a store without files stays as it was.</remarks>
internal sealed partial class LocalDisks(DatacenterOptions options, DatacenterEnvironment environment, TransferNode node, IBlockCatalog catalog)
    : IAsyncDisposable
{
    private const string FolderName = "blocks";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private readonly ILogger _logger = environment.Logger;
    private readonly List<IDisk> _disks = [];
    private readonly List<DiskUpkeep> _upkeeps = [];

    private CancellationToken Stopping => node.Context.Tasks.Stopping;

    /// <summary>Opens the disks that the options name and the one in the data folder, if it exists.</summary>
    /// <exception cref="StoreException">A folder is in use, belongs to another store, is a clone of another one, or cannot be used.</exception>
    /// <exception cref="CorruptionException">The identity of a disk is damaged.</exception>
    public async Task OpenAsync(StoreId store)
    {
        var disks = new DiskEnvironment(store, environment.Files, environment.Time, environment.Random, environment.Logger)
        {
            Scheduler = environment.Scheduler,
            Storage = options.Storage,
        };
        foreach (var path in options.Blocks.ListPaths(options.Datacenter))
        {
            await AddAsync(await FolderDisk.OpenAsync(path, disks, Stopping));
        }

        if (options.Postgres is { } postgres)
        {
            node.Context.Tasks.Run(() => OpenDatabaseAsync(PostgresConnectionText.For(postgres, options.Datacenter), disks));
            return;
        }

        // The disk in the data folder keeps its blocks when other disks are added, until it is drained.
        var data = FilePath.Join(Path.GetFullPath(options.DataDirectory), options.Datacenter);
        var (own, exists) = (FilePath.Join(data, FolderName), (await environment.Files.ListAsync(data)).Contains(FolderName));
        if (_disks.Exists(disk => disk.State.Location == own) || (!exists && _disks.Count > 0) || (exists && await TryOpenAsync(own, disks, logsFailure: true)))
        {
            return;
        }

        node.Context.Neighbors.WhenActivated(async () =>
        {
            for (var isFirst = !exists; !await TryOpenAsync(own, disks, isFirst); isFirst = false)
            {
                await Task.Delay(RetryDelay, environment.Time, Stopping);
            }
        });
    }

    /// <summary>Closes the disks. The transfers must have ended.</summary>
    public async ValueTask DisposeAsync()
    {
        _upkeeps.ForEach(static upkeep => upkeep.Dispose());
        foreach (var disk in _disks)
        {
            await disk.DisposeAsync();
        }
    }

    // A failure here must not stop the records, which do not need this disk.
    private async Task<bool> TryOpenAsync(string path, DiskEnvironment disks, bool logsFailure)
    {
        try
        {
            await AddAsync(await FolderDisk.OpenAsync(path, disks, Stopping));
            return true;
        }
        catch (Exception reason) when (reason is StoreException or CorruptionException)
        {
            if (logsFailure)
            {
                LogNotOpened(options.Datacenter, path, reason.Message);
            }

            return false;
        }
    }

    // A database that holds copies is served by every silo, also by those with folders, until it is drained.
    private async Task OpenDatabaseAsync(string connectionString, DiskEnvironment disks)
    {
        var limits = new DatabaseDiskOptions { CapacityBytes = options.Blocks.DatabaseBytes };
        if (!await OpenWhenPossibleAsync(isWanted: false) && options.Blocks is { Directories.Count: 0, DatabaseBytes: > 0 })
        {
            node.Context.Neighbors.WhenActivated(() => OpenWhenPossibleAsync(isWanted: true));
        }

        async Task<bool> OpenWhenPossibleAsync(bool isWanted)
        {
            for (var isFirst = true; ; isFirst = false)
            {
                try
                {
                    var disk = await DatabaseDisk.OpenAsync(connectionString, isWanted, limits, disks, Stopping);
                    await (disk is null ? Task.CompletedTask : AddAsync(disk));
                    return disk is not null;
                }
                catch (StoreException reason)
                {
                    // An outage of the database is reported by the storage of the records.
                    if (isFirst && !reason.IsTransient)
                    {
                        LogNotOpened(options.Datacenter, "its database", reason.Message);
                    }
                }

                await Task.Delay(RetryDelay, environment.Time, Stopping);
            }
        }
    }

    private async Task AddAsync(IDisk disk)
    {
        if (_disks.Find(other => other.Id == disk.Id) is { } original)
        {
            await disk.DisposeAsync();
            throw new StoreException(
                ErrorCode.IdentityMismatch,
                $"The folders {original.State.Location} and {disk.State.Location} are both disk {disk.Id}. Empty the clone or leave it out.");
        }

        _disks.Add(disk);
        await disk.MeasureAsync(Stopping);
        var directory = node.Context.Directory;
        var upkeep = new DiskUpkeep(
            disk, options.Datacenter, catalog, () => directory.Reports.Any(DiskUpkeep.ShowsBlocks), options.Blocks.Upkeep, environment.Time, _logger);
        _upkeeps.Add(upkeep);
        node.Control.ScrubRequested += requested =>
        {
            if (requested == disk.Id)
            {
                upkeep.RequestScrub();
            }
        };
        directory.AddLocal(disk, report => upkeep.Describe(report.IsShared && HasFolders(report) ? report with { AcceptsCopies = false } : report));
        node.Context.Tasks.Run(() => upkeep.RunAsync(Stopping));
    }

    // The database gets new copies only if its datacenter has no other disk.
    private bool HasFolders(DiskReport database) => node.Context.Directory.Reports.Any(other => other.Datacenter == database.Datacenter && !other.IsShared);

    [LoggerMessage(9210, LogLevel.Error, "{Datacenter} cannot use {Folder} for the blocks of files, and keeps trying: {Reason}")]
    private partial void LogNotOpened(string datacenter, string folder, string reason);
}
