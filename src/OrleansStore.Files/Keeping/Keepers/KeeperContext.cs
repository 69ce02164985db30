using Microsoft.Extensions.Logging;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Plans;

namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>What the keepers of one process share.</summary>
internal sealed partial class KeeperContext(
    IDiskControl disks, Func<DiskView> view, KeepingOptions options, TimeProvider time, IRandomSource random, KeepingMetrics metrics, ILogger logger)
{
    // Each rewrite holds a whole block in the memory for uploads, so few run at once.
    private readonly MoveSlots _rewriteSlots = new(2);

    public IDiskControl Disks { get; } = disks;

    /// <summary>Returns the latest view of the disks.</summary>
    public Func<DiskView> View { get; } = view;

    public KeepingOptions Options { get; } = options;

    public TimeProvider Time { get; } = time;

    /// <summary>The source of copy ids and of the draw among disks. It is safe for concurrent use.</summary>
    public IRandomSource Random => random;

    public KeepingMetrics Metrics => metrics;

    public ILogger Logger => logger;

    /// <summary>Returns the time whose files a running backup needs, or null.</summary>
    public Func<WallTime?> BackupTime { get; init; } = static () => null;

    public MoveSlots Slots { get; } = new(options.MaxMoves);

    public CopyDropper Dropper { get; } = new(disks, view, options, time);

    public BlockEncryptor Encryptor => new(Dropper, _rewriteSlots);

    /// <summary>Whether an exception is a failure of the store, a disk or a record, after which the work is repeated.</summary>
    public static bool IsFailure(Exception exception) => exception is StoreException or InvalidDataException;

    /// <summary>Counts and logs a step that will be repeated. Outages are common, and have their own warnings.</summary>
    public void ReportFailure(string step, Exception failure)
    {
        Metrics.CountFailure();
        LogFailure(Logger, failure is StoreException ? LogLevel.Debug : LogLevel.Error, step, failure);
    }

    [LoggerMessage(EventId = 9301, Message = "A keeper could not {Step}, and will try again")]
    private static partial void LogFailure(ILogger logger, LogLevel level, string step, Exception failure);
}
