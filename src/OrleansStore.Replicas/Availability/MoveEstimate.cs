namespace OrleansStore.Service.Availability;

/// <summary>Estimates how long the remaining buckets take to move. Pure.</summary>
internal sealed class MoveEstimate
{
    private const int BucketsPerSecond = 128;
    private const int MaxExtraSeconds = 60;

    // Buckets that need not move report within this time, and say nothing about the pace.
    private static readonly TimeSpan Warmup = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    private readonly Queue<(MonotonicTime At, int Settled)> _samples = new();
    private (Epoch Epoch, MonotonicTime At) _start;

    /// <summary>
    /// How much longer than usual the next progress check can wait: a quarter of the remaining time, so that the number of checks grows only with the
    /// logarithm of a move's duration. The number of remaining buckets bounds it, because an early estimate can be far too high.
    /// </summary>
    public static TimeSpan ExtraDelayAfter(MoveProgress progress) => progress.Remaining is { } remaining
        ? TimeSpan.FromSeconds(Math.Min(Math.Min(remaining.TotalSeconds / 4, (progress.Total - progress.Settled) / BucketsPerSecond), MaxExtraSeconds))
        : TimeSpan.Zero;

    /// <returns>Null if no buckets remain, or none has finished moving recently.</returns>
    public TimeSpan? Update(MoveProgress progress, MonotonicTime now)
    {
        _start = _start.Epoch == progress.Epoch ? _start : (progress.Epoch, now);
        while (_samples.TryPeek(out var old) && (now - _start.At < Warmup || now - old.At > Window))
        {
            _samples.Dequeue();
        }

        _samples.Enqueue((now, progress.Settled));
        var (since, before) = _samples.Peek();
        return progress.Settled > before && !progress.IsComplete ? (now - since) * (progress.Total - progress.Settled) / (progress.Settled - before) : null;
    }
}
