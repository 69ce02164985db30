namespace OrleansStore.Service.Availability;

/// <summary>Estimates how long the remaining buckets take to move. Pure.</summary>
internal sealed class MoveEstimate
{
    // Buckets that need not move report within this time, and say nothing about the pace.
    private static readonly TimeSpan Warmup = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    private readonly Queue<(MonotonicTime At, int Settled)> _samples = new();
    private (Epoch Epoch, MonotonicTime At) _start;

    /// <returns>Null where nothing is left, or nothing has arrived lately.</returns>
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
