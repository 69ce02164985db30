using Microsoft.Extensions.Logging;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Checks;
using OrleansStore.Files.Keeping.Health;
using OrleansStore.Files.Keeping.Keepers;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Files.Keeping.Registry;
using OrleansStore.Files.Records;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Keeping.Hosting;

/// <summary>Keeps the blocks from one process: it runs the keepers of the buckets that the process leads, and follows the disk records.</summary>
/// <remarks>While the store has never had a block, it sends no message and touches no bucket.</remarks>
internal sealed partial class KeepingService : IKeeping, IDisposable
{
    private readonly KeepingEnvironment _environment;
    private readonly BlockSpreader _spreader;

    // Set when another silo asks for a count, which shows that the store has blocks or disk records.
    private volatile bool _wasAsked;

    public KeepingService(KeepingEnvironment environment, KeepingOptions options, Supervisor supervisor)
    {
        var (router, disks) = (environment.Router, environment.Disks);
        _environment = environment;
        Registry = new DiskRegistry(new FileRecords(router, options.RequestTimeout), disks, options);
        var metrics = new KeepingMetrics(router.Datacenter);
        Context = new KeeperContext(disks, () => Registry.View, options, router.Time, environment.Random, metrics, environment.Logger)
        {
            BackupTime = () => environment.Feed.BackupTime,
        };
        Keepers = new KeeperHost(router, Context, supervisor.RecordOf("block-keeper", isRepeated: false));
        var census = new CensusTaker(router, disks, options);
        _spreader = new BlockSpreader(environment, Context, census);
        Health = new FileHealth(environment.Local.Id, Registry, census, disks, environment.Logger);
        Checks = new FileCheckRunner(Registry, options, environment.Random);
        environment.Feed.Changed += Keepers.OnChanged;
        disks.SiloAnswer = () =>
        {
            _wasAsked = true;
            return Keepers.CountBlocks().Encode();
        };
        metrics.ObserveBlocks(() => Health.States);
    }

    public KeeperContext Context { get; }

    public DiskRegistry Registry { get; }

    public KeeperHost Keepers { get; }

    public FileHealth Health { get; }

    public FileCheckRunner Checks { get; }

    public KeepingOptions Options => Context.Options;

    /// <summary>Returns the service of a router's process.</summary>
    /// <exception cref="StoreException">The process has no file system yet.</exception>
    public static KeepingService Of(KeyspaceRouter router) => FileRuntime.Of(router).Keeping as KeepingService
        ?? throw new StoreException(ErrorCode.Unavailable, "This process does not keep files yet.", isTransient: true);

    /// <summary>Starts the workers, once the storage is open. After they have stopped, the caller stops <see cref="Keepers"/>.</summary>
    public void Start(WorkGroup work)
    {
        work.Repeat("block-keeper-placement", Options.TickInterval, FollowLeaders);

        // These wait for other processes, so none of them may delay another.
        work.Repeat("disk-records", Options.RefreshInterval, FollowDisksAsync);
        work.Repeat("block-census", Options.RefreshInterval, token => Registry.IsInUse ? Health.RefreshAsync(token) : Task.CompletedTask);
        work.Repeat("block-spread", Options.RefreshInterval, token => Registry.IsInUse ? _spreader.StepAsync(token) : Task.CompletedTask);
        work.Repeat("block-drops", Options.RefreshInterval, Context.Dropper.RepeatMissedAsync);
    }

    /// <summary>As <see cref="FileHealth.TryRestoreAsync"/>. It pauses before it returns false, because every call counts all blocks.</summary>
    public async Task<bool> TryRestoreAsync(CancellationToken cancellationToken)
    {
        // If the former disk was lost before any disk had a record, only the copied buckets show that the store has blocks.
        if (_environment.Feed.HasContents)
        {
            Registry.NoteBlocks();
        }

        var isRestored = await Health.TryRestoreAsync(cancellationToken);
        await Task.Delay(isRestored ? TimeSpan.Zero : Options.TickInterval, Context.Time, cancellationToken);
        return isRestored;
    }

    public void Dispose() => Context.Metrics.Dispose();

    [LoggerMessage(9305, LogLevel.Error, "Disk {Disk} has failed to store a block, and is drained. Replace it, or run `ostore disk resume` if it works")]
    private static partial void LogDrained(ILogger logger, DiskId disk);

    private void FollowLeaders()
    {
        var led = _environment.Feed.ListLed();
        if (led.Count > 0)
        {
            Registry.NoteBlocks();
        }

        if (Registry.IsInUse)
        {
            Registry.UpdateView();
        }

        Keepers.Follow(led);
    }

    /// <summary>Reads the disk records, writes the missing ones, and tells the disks of this process their status.</summary>
    private async Task FollowDisksAsync(CancellationToken cancellationToken)
    {
        var disks = _environment.Disks;
        var isNeeded = Registry.IsInUse || _wasAsked || disks.LocalReports.Any(static report => report.HasFailed);
        if (!isNeeded)
        {
            return;
        }

        _wasAsked = false;
        await Registry.ReadAsync(cancellationToken);
        var view = Registry.UpdateView();
        foreach (var disk in disks.LocalReports.Select(report => view.Find(report.Id)).OfType<KnownDisk>())
        {
            // Ending a drain clears the failure, so a disk that an operator has resumed is not drained again for it.
            disks.SetDraining(disk.Id, disk.Status != DiskStatus.Active);
            if (disks.LocalReports.Any(report => report.Id == disk.Id && report.HasFailed) && await Registry.TryDrainAsync(disk, cancellationToken))
            {
                disks.SetDraining(disk.Id, isDraining: true);
                LogDrained(_environment.Logger, disk.Id);
            }
        }

        if (Keepers.Count > 0)
        {
            await Registry.RegisterAsync(cancellationToken);
        }
    }
}
