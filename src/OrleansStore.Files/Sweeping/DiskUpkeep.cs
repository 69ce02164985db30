using Microsoft.Extensions.Logging;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Sweeping;

/// <summary>The background work of one disk: its sweep, scrub, encryption and metrics. Safe for concurrent use. It does not own the disk.</summary>
internal sealed class DiskUpkeep : IDisposable
{
    private readonly UpkeepContext _context;
    private readonly Sweeper _sweeper;
    private readonly Scrubber _scrubber;
    private readonly PlaintextRemover _remover;

    /// <param name="disk">The disk.</param>
    /// <param name="datacenter">The name of its datacenter, for metrics.</param>
    /// <param name="catalog">The block records.</param>
    /// <param name="storeHasBlocks">Returns whether any disk of the store reports a copy. While none does, an empty disk reads no records.</param>
    /// <param name="options">The times and rates, which are valid.</param>
    /// <param name="time">Clocks and timers.</param>
    /// <param name="logger">The logger for operator messages.</param>
    public DiskUpkeep(IDisk disk, string datacenter, IBlockCatalog catalog, Func<bool> storeHasBlocks, UpkeepOptions options, TimeProvider time, ILogger logger)
    {
        var metrics = new UpkeepMetrics(datacenter, disk.Id, () => disk.State.Describe(new DiskReport(disk.Id, default, string.Empty)));
        _context = new UpkeepContext(disk, catalog, options, time, logger, metrics);
        _sweeper = new Sweeper(_context, storeHasBlocks);
        _scrubber = new Scrubber(_context, () => _sweeper.IsSwept);
        _remover = new PlaintextRemover(_context, _sweeper);
        disk.State.DrainingChanged += _sweeper.Request;
    }

    /// <inheritdoc cref="PlaintextRemover.Problem"/>
    public string? EncryptionProblem => _remover.Problem;

    /// <summary>Returns whether a report shows a disk that holds copies.</summary>
    public static bool ShowsBlocks(DiskReport report) => report is { IsSwept: true, IsEmpty: false };

    /// <summary>Fills in the state of the sweep and the scrub.</summary>
    public DiskReport Describe(DiskReport report) =>
        report with { IsSwept = _sweeper.IsSwept, SweptCopies = _sweeper.Copies, ScrubPercent = _scrubber.Percent, ScrubbedAt = _scrubber.EndedAt };

    /// <summary>Starts a scrub from the beginning.</summary>
    public void RequestScrub() => _scrubber.Request();

    /// <summary>Starts the workers of the disk.</summary>
    /// <param name="work">Their group.</param>
    /// <param name="rewriting">How blocks in plaintext are replaced; null if the datacenter has no master key.</param>
    public void Start(WorkGroup work, BlockRewriting? rewriting)
    {
        _sweeper.Start(work);
        _scrubber.Start(work);
        if (rewriting is not null)
        {
            _remover.Start(work, rewriting);
        }
    }

    public void Dispose()
    {
        _context.Disk.State.DrainingChanged -= _sweeper.Request;
        _context.Metrics.Dispose();
    }
}
