namespace OrleansStore.Service.Replicas.Resources;

/// <summary>Measures how much of a long operation is left, and for how long it has not advanced. Safe for concurrent use.</summary>
internal sealed class ProgressGauge(SiloClock clock)
{
    // Without further reports, the operation has ended, or another silo runs it.
    private static readonly TimeSpan ValidFor = TimeSpan.FromMinutes(2);

    private volatile Reading? _last;

    public long Left => Current?.Left ?? 0;

    public TimeSpan StalledFor => Current is { Left: > 0 } reading ? clock.Now - reading.ChangedAt : TimeSpan.Zero;

    private Reading? Current => _last is { } last && clock.Now - last.At < ValidFor ? last : null;

    /// <param name="left">The steps that remain.</param>
    /// <param name="work">A number that changes while one long step advances.</param>
    public void Report(long left, long work = 0) =>
        _last = new Reading(left, work, Current is { } last && (last.Left, last.Work) == (left, work) ? last.ChangedAt : clock.Now, clock.Now);

    private sealed record Reading(long Left, long Work, MonotonicTime ChangedAt, MonotonicTime At);
}
