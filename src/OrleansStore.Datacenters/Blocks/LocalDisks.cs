using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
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
internal sealed partial class LocalDisks(
    DatacenterOptions options, DatacenterEnvironment environment, TransferNode node, IBlockCatalog catalog, DatacenterDisks known) : IAsyncDisposable
{
    private const string FolderName = "blocks";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private readonly ILogger _logger = environment.Logger;
    private ImmutableList<(IDisk Disk, DiskUpkeep Upkeep)> _open = [];
    private volatile FolderOpener? _folders;
    private volatile bool _isDatabasePending;
    private volatile bool _areRecordsPending;

    /// <summary>How blocks in plaintext are replaced; null if the datacenter has no master key.</summary>
    public BlockRewriting? Rewriting { get; init; }

    /// <summary>The disks that are served.</summary>
    public IReadOnlyList<(IDisk Disk, DiskUpkeep Upkeep)> Open => Volatile.Read(ref _open);

    /// <inheritdoc cref="FolderOpener.Problems"/>
    public IEnumerable<string> Problems => _folders?.Problems ?? [];

    /// <summary>Whether the datacenter may have a disk that <see cref="DatacenterDisks.List"/> does not show yet.</summary>
    public bool MayHaveUnknownDisk => _folders is not { HasPending: false } || _isDatabasePending || _areRecordsPending;

    private CancellationToken Stopping => node.Context.Tasks.Stopping;

    /// <summary>Opens the disks that the options name and the one in the data folder, if it exists. Those that cannot be used yet follow later.</summary>
    /// <param name="store">The store.</param>
    /// <param name="startsEmpty">Whether the datacenter is new or is being refilled, so that it expects no disk of its records.</param>
    /// <param name="hasOtherSilos">Whether other silos may have disks of this datacenter.</param>
    /// <exception cref="StoreException">A folder is in use, belongs to another store, is a clone of another one, or has a newer format.</exception>
    public async Task OpenAsync(StoreId store, bool startsEmpty, bool hasOtherSilos)
    {
        var disks = new DiskEnvironment(store, environment.Files, environment.Time, environment.Random, environment.Logger)
        {
            Scheduler = environment.Scheduler,
            Storage = options.Storage,
        };
        var data = options.Postgres is null ? FilePath.Join(Path.GetFullPath(options.DataDirectory), options.Datacenter) : null;
        var paths = new DiskPaths(environment.Files, data, _logger);
        await paths.LoadAsync();
        var folders = new FolderOpener(disks, paths, known, AddAsync, Stopping);
        List<string> named = [.. options.Blocks.ListPaths(options.Datacenter)];
        foreach (var path in named)
        {
            await folders.OpenAsync(path, isNew: startsEmpty && !paths.Disks.ContainsKey(path), refusesMistakes: true);
        }

        // The disk in the data folder keeps its blocks when other disks are added, until it is drained.
        var hasOwn = data is not null && (await environment.Files.ListAsync(data)).Contains(FolderName);
        if (hasOwn && FilePath.Join(data!, FolderName) is var own && !named.Contains(own))
        {
            await folders.OpenAsync(own, isNew: startsEmpty && !paths.Disks.ContainsKey(own), refusesMistakes: false);
        }

        (_isDatabasePending, _areRecordsPending) = (data is null, Rewriting is not null && !startsEmpty && (hasOtherSilos || paths.Disks.Count > 0));
        _folders = folders;
        StartBackgroundWork(folders, disks, missingFolder: data is null || hasOwn || named.Count > 0 ? null : FilePath.Join(data, FolderName));
    }

    /// <summary>Closes the disks. The transfers must have ended.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var (disk, upkeep) in Open)
        {
            upkeep.Dispose();
            await disk.DisposeAsync();
        }
    }

    private void StartBackgroundWork(FolderOpener folders, DiskEnvironment disks, string? missingFolder)
    {
        if (missingFolder is not null)
        {
            // A folder that is missing from the data folder is no mount point.
            node.Context.Neighbors.WhenActivated(async () =>
            {
                await folders.OpenAsync(missingFolder, isNew: true, refusesMistakes: false);
                await folders.RetryAsync();
            });
        }
        else if (folders.HasPending)
        {
            node.Context.Tasks.Run(folders.RetryAsync);
        }

        if (options.Postgres is { } postgres)
        {
            node.Context.Tasks.Run(() => OpenDatabaseAsync(PostgresConnectionText.For(postgres, options.Datacenter), disks));
        }

        if (_areRecordsPending)
        {
            node.Context.Tasks.Run(ReadRecordsAsync);
        }
    }

    // The records name the disks that were left out of the options, and those of silos that are down. They may hold plaintext.
    private async Task ReadRecordsAsync()
    {
        while (!await known.TryRefreshAsync(absent: null, Stopping))
        {
            await Task.Delay(options.Blocks.Upkeep.RetryDelay, environment.Time, Stopping);
        }

        _areRecordsPending = false;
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
                    _isDatabasePending = false;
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

    [SuppressMessage("Performance", "CA1859", Justification = "Disks in folders are added through a delegate, which the analyzer does not follow.")]
    private async Task AddAsync(IDisk disk)
    {
        if (Open.FirstOrDefault(other => other.Disk.Id == disk.Id).Disk is { } original)
        {
            await disk.DisposeAsync();
            throw new StoreException(
                ErrorCode.IdentityMismatch,
                $"The folders {original.State.Location} and {disk.State.Location} are both disk {disk.Id}. Empty the clone or leave it out.");
        }

        disk.State.Plaintext = Rewriting is null ? null : new PlaintextTally(disk.State.IsNew);
        var directory = node.Context.Directory;
        var upkeep = new DiskUpkeep(
            disk, options.Datacenter, catalog, () => directory.Reports.Any(DiskUpkeep.ShowsBlocks), options.Blocks.Upkeep, environment.Time, _logger);
        ImmutableInterlocked.Update(ref _open, open => open.Add((disk, upkeep)));
        await disk.MeasureAsync(Stopping);
        node.Control.ScrubRequested += requested =>
        {
            if (requested == disk.Id)
            {
                upkeep.RequestScrub();
            }
        };
        directory.AddLocal(disk, report => upkeep.Describe(report.IsShared && HasFolders(report) ? report with { AcceptsCopies = false } : report));
        node.Context.Tasks.Run(() => upkeep.RunAsync(Stopping));
        if (Rewriting is { } rewriting)
        {
            node.Context.Tasks.Run(() => upkeep.RemovePlaintextAsync(rewriting, Stopping));
        }
    }

    // The database gets new copies only if its datacenter has no other disk.
    private bool HasFolders(DiskReport database) => node.Context.Directory.Reports.Any(other => other.Datacenter == database.Datacenter && !other.IsShared);

    [LoggerMessage(9210, LogLevel.Error, "{Datacenter} cannot use {Folder} for the blocks of files, and keeps trying: {Reason}")]
    private partial void LogNotOpened(string datacenter, string folder, string reason);
}
