using OrleansStore.Diagnostics;

namespace OrleansStore.Files.Sweeping;

/// <summary>The times and rates of the sweep and the scrub.</summary>
internal sealed record UpkeepOptions
{
    /// <summary>The time from the end of one sweep to the next. A swept copy lies aside for as long, if there is space.</summary>
    public TimeSpan SweepInterval { get; init; } = TimeSpan.FromDays(1);

    /// <summary>The time between the sweeps of a draining disk, unless <see cref="SweepInterval"/> is shorter.</summary>
    public TimeSpan DrainSweepInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The time from the start of one scrub to the next.</summary>
    public TimeSpan ScrubInterval { get; init; } = TimeSpan.FromDays(14);

    /// <summary>The most that a scrub reads from one disk.</summary>
    public long ScrubBytesPerSecond { get; init; } = 20 << 20;

    /// <summary>How often a scrub saves its position. A restart repeats the work of that long.</summary>
    public TimeSpan ScrubSaveInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The pause after the first failure of a sweep or scrub. It doubles with each further one, up to 1,024 times as much.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How often a waiting disk checks, without IO, whether a sweep or scrub has become due early.</summary>
    public TimeSpan CheckInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The timeout of one request for records.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Returns the pause after a number of failures in a row, which is at least 1.</summary>
    public TimeSpan RetryDelayAfter(int failures) => RetryDelay * (1 << Math.Min(failures - 1, 10));

    /// <summary>Returns a sentence for each value that is not positive.</summary>
    public IReadOnlyList<string> Validate()
    {
        List<string> errors = [];
        (string Name, TimeSpan Value)[] times =
        [
            (nameof(SweepInterval), SweepInterval), (nameof(DrainSweepInterval), DrainSweepInterval), (nameof(ScrubInterval), ScrubInterval),
            (nameof(ScrubSaveInterval), ScrubSaveInterval), (nameof(RetryDelay), RetryDelay), (nameof(CheckInterval), CheckInterval),
            (nameof(RequestTimeout), RequestTimeout),
        ];
        foreach (var (name, value) in times)
        {
            errors.Require(value > TimeSpan.Zero, $"{name} must be positive, but is {value}.");
        }

        errors.Require(ScrubBytesPerSecond > 0, $"ScrubBytesPerSecond must be positive, but is {ScrubBytesPerSecond}.");
        return errors;
    }
}
