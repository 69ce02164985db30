using Microsoft.Extensions.Logging;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Sweeping;

/// <summary>Decides when a disk is swept: at its start, at each interval, and early if that would free space or find missing copies.</summary>
/// <param name="context">The disk and its dependencies.</param>
/// <param name="storeHasBlocks">Returns whether any disk of the store reports a copy.</param>
internal sealed partial class Sweeper(UpkeepContext context, Func<bool> storeHasBlocks)
{
    // The store needs a moment after its start, so the first failures are not worth a warning.
    private const int QuietFailures = 5;

    private volatile Worker? _worker;
    private volatile bool _isSwept;
    private volatile bool _isRequested;
    private volatile Exception? _failure;
    private long _copies;

    // The last sweep, or null if the next step must sweep. Only steps use these fields.
    private SweepRun? _last;
    private long _endedAt;
    private long _deletedKeyspaces;
    private int _incomplete;

    /// <summary>Whether a sweep has covered the whole disk since it was opened.</summary>
    public bool IsSwept => _isSwept;

    /// <summary>The number of copies that the last complete sweep left in place.</summary>
    public long Copies => Volatile.Read(ref _copies);

    /// <summary>Why the last sweep was incomplete, or null.</summary>
    public Exception? Failure => _failure;

    private TimeSpan Remaining => PauseAfter(_incomplete) - context.Time.GetElapsedTime(_endedAt);

    /// <summary>Starts a sweep now, or after the one that is running.</summary>
    public void Request()
    {
        _isRequested = true;
        _worker?.Wake();
    }

    public void Start(WorkGroup work) =>
        _worker = work.Start($"block-sweep/{context.Disk.Id}", new Pacing(TimeSpan.Zero, PauseAfter), StepAsync);

    private async Task<TimeSpan> StepAsync(CancellationToken stopping)
    {
        var (last, deletedKeyspaces) = (_last, context.Catalog.DeletedKeyspaceCount);
        _last = null;
        if (last is null || IsDue(last))
        {
            last = await SweepAsync(stopping);
        }
        else if (deletedKeyspaces != _deletedKeyspaces)
        {
            await SweepRun.DropDeletedKeyspacesAsync(context, stopping);
        }

        (_last, _deletedKeyspaces) = (last, deletedKeyspaces);
        return Remaining is { Ticks: > 0 } remaining ? Min(remaining, context.Options.CheckInterval) : TimeSpan.Zero;
    }

    private bool IsDue(SweepRun last) => _isRequested || Remaining <= TimeSpan.Zero || (last.SkippedRecords && storeHasBlocks())
        || (_incomplete == 0 && last.CopiesAside > 0 && context.Disk.State.IsShortOfSpace);

    private async Task<SweepRun> SweepAsync(CancellationToken stopping)
    {
        _isRequested = false;
        var run = new SweepRun(context);
        await run.RunAsync(isNew: context.Disk.State.IsNew && !_isSwept, storeHasBlocks(), stopping);
        (_endedAt, _incomplete) = (context.Time.GetTimestamp(), run.Failure is null && !run.HasUndecidedKeyspace ? 0 : _incomplete + 1);
        Note(run, _incomplete);
        return run.Failure is { } failure ? throw failure : run;
    }

    private void Note(SweepRun run, int failures)
    {
        _failure = run.Failure;
        context.Metrics.CountSweep(isComplete: failures == 0);
        if (run.Failure is null)
        {
            Volatile.Write(ref _copies, run.CopiesInPlace);
            _isSwept = true;
        }

        if (failures == QuietFailures + 1 && run.Failure is null)
        {
            LogIncomplete(context.Logger, context.Disk.State.Location);
        }
    }

    private TimeSpan PauseAfter(int failures)
    {
        var options = context.Options;
        var pause = Min(options.SweepInterval, context.Disk.State.IsDraining ? options.DrainSweepInterval : TimeSpan.MaxValue);

        // The disk does not count for the health of the store until its first sweep is done, so that one is retried more often.
        return failures > 0 ? Min(pause, options.RetryDelayAfter(_isSwept ? failures : Math.Min(failures, QuietFailures))) : pause;
    }

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    [LoggerMessage(9111, LogLevel.Warning,
        "The sweep of the disk {Location} is incomplete and will be repeated. It has blocks of a keyspace that is being deleted, or that this silo does " +
        "not know")]
    private static partial void LogIncomplete(ILogger logger, string location);
}
