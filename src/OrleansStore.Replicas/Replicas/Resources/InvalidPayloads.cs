using Microsoft.Extensions.Logging;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Replicas.Resources;

/// <summary>Logs and counts the messages of other silos that could not be decoded, and warns of them in the readiness. Safe for concurrent use.</summary>
/// <remarks>Links detect damage in transit, so each such message is a bug of the sender or the receiver.</remarks>
internal sealed class InvalidPayloads(SiloClock clock, ILogger logger)
{
    private static readonly TimeSpan WarnFor = TimeSpan.FromMinutes(10);

    private volatile Drop? _last;
    private long _count;

    public long Count => Interlocked.Read(ref _count);

    /// <summary>The warning; null if no message was dropped recently.</summary>
    public ReadinessReason? Warning => _last is { } last && clock.Now - last.At < WarnFor
        ? new(ReadinessCodes.PayloadsDropped, $"{Count} messages of other silos were dropped as invalid. The last error was: {last.Reason}", IsBlocking: false)
        : null;

    public void Report(DatacenterId from, Exception reason)
    {
        Interlocked.Increment(ref _count);
        _last = new Drop(clock.Now, reason.Message);
        logger.LogBadPayload(from, reason);
    }

    private sealed record Drop(MonotonicTime At, string Reason);
}
