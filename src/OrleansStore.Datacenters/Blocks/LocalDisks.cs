using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;
using OrleansStore.Files.Sweeping;
using OrleansStore.Files.Transfer;
using OrleansStore.Service.Work;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Datacenters.Blocks;

/// <summary>Opens the disks of this process, hands them to its transfers, and starts their upkeep.</summary>
/// <remarks>The disk in the data folder or database is created at the first use of files, so the data of a store without files stays as it was.</remarks>
internal sealed class LocalDisks(
    DatacenterOptions options, DatacenterEnvironment environment, TransferNode node, IBlockCatalog catalog, SiloDisks known) : IAsyncDisposable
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

    /// <summary>The connections for blocks in the datacenter's database; null if it has none.</summary>
    public PostgresPool? Database { get; init; }

    /// <summary>The disks that are served.</summary>
    public IReadOnlyList<(IDisk Disk, DiskUpkeep Upkeep)> Open => Volatile.Read(ref _open);

    /// <inheritdoc cref="FolderOpener.Problems"/>
    public IEnumerable<string> Problems => _folders?.Problems ?? [];

    /// <summary>Whether the silo may have a disk that <see cref="SiloDisks.List"/> does not show yet.</summary>
    public bool MayHaveUnknownDisk => _folders is not { HasPending: false } || _isDatabasePending || _areRecordsPending;

    private WorkGroup Work => node.Context.Tasks;

    private CancellationToken Stopping => Work.Stopping;

    /// <summary>Opens the disks that the options name and the one in the data folder, if it exists. Those that cannot be used yet follow later.</summary>
    /// <param name="store">The store.</param>
    /// <param name="startsEmpty">Whether the datacenter is new or is being refilled, so that it expects no disk of its records.</param>
    /// <param name="hasOtherSilos">Whether other silos may have disks of this datacenter.</param>
    /// <exception cref="StoreException">A folder is in use, belongs to another store, is a clone of another one, or has a newer format.</exception>
    public async Task OpenAsync(StoreId store, bool startsEmpty, bool hasOtherSilos)
    {
        var files = ObservedFileSystem.Over(environment.Files, environment.BlockActivity);
        var disks = new DiskEnvironment(store, files, environment.Time, environment.Random, environment.Logger)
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
            node.Context.Neighbors.WhenActivated(() => folders.KeepTrying(Work, missingFolder));
        }
        else if (folders.HasPending)
        {
            folders.KeepTrying(Work);
        }

        if (Database is { } database)
        {
            OpenDatabase(database, disks, isWanted: false);
        }

        if (_areRecordsPending)
        {
            Work.Start("absent-disks", new Pacing(TimeSpan.Zero, options.Blocks.Upkeep.RetryDelay), ReadRecordsAsync);
        }
    }

    // The records name the disks that were left out of the options, and those of silos that are down. They may hold plaintext.
    private async Task<TimeSpan> ReadRecordsAsync(CancellationToken stopping)
    {
        _areRecordsPending = !await known.TryRefreshAsync(absent: null, stopping);
        return _areRecordsPending ? options.Blocks.Upkeep.RetryDelay : Worker.UntilWoken;
    }

    // A database that holds copies is served by every silo, also by those with folders, until it is drained.
    private void OpenDatabase(PostgresPool database, DiskEnvironment disks, bool isWanted) =>
        Work.Start("disk-database", new Pacing(TimeSpan.Zero, RetryDelay), async stopping =>
        {
            var limits = new DatabaseDiskOptions { CapacityBytes = options.Blocks.DatabaseBytes };
            if (await DatabaseDisk.OpenAsync(database, isWanted, limits, disks, stopping) is { } disk)
            {
                await AddAsync(disk);
            }
            else if (!isWanted && options.Blocks is { Directories.Count: 0, DatabaseBytes: > 0 })
            {
                node.Context.Neighbors.WhenActivated(() => OpenDatabase(database, disks, isWanted: true));
            }

            _isDatabasePending = false;
            return Worker.UntilWoken;
        });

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
        upkeep.Start(Work, Rewriting);
    }

    // The database gets new copies only if its datacenter has no other disk.
    private bool HasFolders(DiskReport database) => node.Context.Directory.Reports.Any(other => other.Datacenter == database.Datacenter && !other.IsShared);
}
