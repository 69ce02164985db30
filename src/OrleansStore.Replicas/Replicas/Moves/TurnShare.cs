using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Replicas.Moves;

/// <summary>Measures, a minute at a time, whether the turns of a replica take more than half of the time, and a split would divide them. Immutable.</summary>
/// <param name="Since">The start of the running minute; null before the first sample.</param>
/// <param name="TurnTime">The total time of all turns until then.</param>
/// <param name="Splits">The splits that the replica had passed. Another one starts the measurement again.</param>
/// <param name="IsBusy">The result of the last whole minute.</param>
internal readonly record struct TurnShare(MonotonicTime? Since, TimeSpan TurnTime, int Splits, bool IsBusy)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>The load of the halves until the start of the running minute.</summary>
    public HalfLoad Halves { get; init; }

    public TurnShare Add(MonotonicTime now, TimeSpan turnTime, int splits, HalfLoad halves = default) =>
        Since is not { } since || splits != Splits ? new(now, turnTime, splits, IsBusy: false) { Halves = halves }
        : now - since < Interval ? this
        : new(now, turnTime, splits, IsBusy: 2 * (turnTime - TurnTime) > now - since && (halves - Halves).IsDivisible) { Halves = halves };
}
