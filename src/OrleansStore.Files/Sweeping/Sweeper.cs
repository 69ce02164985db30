using Microsoft.Extensions.Logging;

namespace OrleansStore.Files.Sweeping;

/// <summary>Decides when a disk is swept: at its start, at each interval, and early if that would free space or find missing copies.</summary>
/// <param name="context">The disk and its dependencies.</param>
/// <param name="storeHasBlocks">Returns whether any disk of the store reports a copy.</param>
internal sealed partial class Sweeper(UpkeepContext context, Func<bool> storeHasBlocks)
{
    // The store needs a moment after its start, so the first failures are not worth a warning.
    private const int QuietFailures = 5;

    private readonly Alarm _alarm = new(context.Time);
    private volatile bool _isSwept;
    private volatile bool _isRequested;
    private volatile Exception? _failure;
    private long _copies;

    /// <summary>Whether a sweep has covered the whole disk since it was opened.</summary>
    public bool IsSwept => _isSwept;

    /// <summary>The number of copies that the last complete sweep left in place.</summary>
    public long Copies => Volatile.Read(ref _copies);

    /// <summary>Why the last sweep was incomplete, or null.</summary>
    public Exception? Failure => _failure;

    /// <summary>Starts a sweep now, or after the one that is running.</summary>
    public void Request()
    {
        _isRequested = true;
        _alarm.Ring();
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        for (var failures = 0; ;)
        {
            _isRequested = false;
            var deletedKeyspaces = context.Catalog.DeletedKeyspaceCount;
            var run = new SweepRun(context);
            await run.RunAsync(isNew: context.Disk.State.IsNew && !_isSwept, storeHasBlocks(), cancellationToken);
            failures = run.Failure is null && !run.HasUndecidedKeyspace ? 0 : failures + 1;
            Note(run, failures);
            await WaitUntilDueAsync(run, failures, deletedKeyspaces, cancellationToken);
        }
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

        if (failures == QuietFailures + 1)
        {
            var reason = run.Failure?.Message ?? "It has blocks of a keyspace that is being deleted, or that this silo does not know.";
            LogIncomplete(context.Logger, context.Disk.State.Location, reason);
        }
    }

    private async ValueTask WaitUntilDueAsync(SweepRun last, int failures, long deletedKeyspaces, CancellationToken cancellationToken)
    {
        var (options, state, since) = (context.Options, context.Disk.State, context.Time.GetTimestamp());
        var pause = Min(options.SweepInterval, state.IsDraining ? options.DrainSweepInterval : TimeSpan.MaxValue);

        // The disk does not count for the health of the store until its first sweep is done, so that one is retried more often.
        pause = failures > 0 ? Min(pause, options.RetryDelayAfter(_isSwept ? failures : Math.Min(failures, QuietFailures))) : pause;
        while (pause - context.Time.GetElapsedTime(since) is var rest && rest > TimeSpan.Zero && !_isRequested)
        {
            await _alarm.SleepAsync(Min(rest, options.CheckInterval), cancellationToken);
            if ((last.SkippedRecords && storeHasBlocks()) || (failures == 0 && last.CopiesAside > 0 && state.IsShortOfSpace))
            {
                return;
            }

            if (context.Catalog.DeletedKeyspaceCount is var deleted && deleted != deletedKeyspaces)
            {
                deletedKeyspaces = deleted;
                await DropDeletedKeyspacesAsync(cancellationToken);
            }
        }
    }

    private async ValueTask DropDeletedKeyspacesAsync(CancellationToken cancellationToken)
    {
        try
        {
            await SweepRun.DropDeletedKeyspacesAsync(context, cancellationToken);
        }
        catch (StoreException)
        {
            // A whole sweep tries again, and reports the error if it persists.
            _isRequested = true;
        }
    }

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    [LoggerMessage(9111, LogLevel.Warning, "The sweep of the disk {Location} is incomplete and will be repeated. {Reason}")]
    private static partial void LogIncomplete(ILogger logger, string location, string reason);
}
