using Microsoft.Extensions.Logging;
using OrleansStore.Files.Disks;
using OrleansStore.Files.Transfer;
using OrleansStore.Storage.Files;

namespace OrleansStore.Datacenters.Blocks;

/// <summary>Opens the disks of this process and hands them to its transfers.</summary>
/// <remarks>The disk in the data folder is created at the first use of files, so the folder of a store without files stays as it was.</remarks>
internal sealed partial class LocalDisks(DatacenterOptions options, DatacenterEnvironment environment, TransferNode node) : IAsyncDisposable
{
    private const string FolderName = "blocks";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private readonly ILogger _logger = environment.Logger;
    private readonly List<IDisk> _disks = [];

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

        if (options.Postgres is not null)
        {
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

    private async Task AddAsync(IDisk disk)
    {
        if (_disks.Find(other => other.Id == disk.Id) is { } original)
        {
            await disk.DisposeAsync();
            throw new StoreException(
                ErrorCode.IdentityMismatch,
                $"The folders {original.State.Location} and {disk.State.Location} are both disk {disk.Id}. One is a clone of the other. Empty it or leave it out.");
        }

        _disks.Add(disk);
        await disk.MeasureAsync(Stopping);
        node.Context.Directory.AddLocal(disk, static report => report);
    }

    [LoggerMessage(9210, LogLevel.Error, "{Datacenter} cannot use {Folder} for the blocks of files, and keeps trying: {Reason}")]
    private partial void LogNotOpened(string datacenter, string folder, string reason);
}
