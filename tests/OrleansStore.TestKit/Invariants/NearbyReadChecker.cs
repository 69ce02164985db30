using OrleansStore.Verification;

namespace OrleansStore.TestKit.Invariants;

/// <summary>
/// Checks reads served by a nearby replica. A session read must include everything its client has seen, and a bounded-staleness read must include every write
/// older than its bound. Each key must hold a number that only increases. Not thread-safe.
/// </summary>
/// <param name="report">Receives each violation.</param>
public sealed class NearbyReadChecker(Action<Violation> report)
{
    // For each key, the times at which a new highest number was returned to a client, in time order.
    private readonly Dictionary<StoreKey, List<(TimeSpan At, long Number)>> _returned = [];

    /// <summary>Records a number that was returned to a client.</summary>
    /// <param name="key">The key.</param>
    /// <param name="number">The number.</param>
    /// <param name="at">The time; not before that of the last call.</param>
    public void ObserveTold(StoreKey key, long number, TimeSpan at)
    {
        if (!_returned.TryGetValue(key, out var reported))
        {
            _returned.Add(key, reported = []);
        }

        if (reported.Count == 0 || reported[^1].Number < number)
        {
            reported.Add((at, number));
        }
    }

    /// <summary>Checks the result of a session read.</summary>
    /// <param name="key">The key.</param>
    /// <param name="number">The number that was read, or 0 if the record was missing.</param>
    /// <param name="seen">The highest number that the client had seen when it sent the read.</param>
    public void ObserveSeen(StoreKey key, long number, long seen)
    {
        if (number < seen)
        {
            report(new Violation(VerifiedProperty.Sessions, $"a client that has seen {seen} in {key} later read {number}"));
        }
    }

    /// <summary>Checks the result of a bounded-staleness read.</summary>
    /// <param name="key">The key.</param>
    /// <param name="number">The number that was read, or 0 if the record was missing.</param>
    /// <param name="begun">The time at which the read was sent.</param>
    /// <param name="maxStaleness">How old the answer may be.</param>
    public void ObserveBounded(StoreKey key, long number, TimeSpan begun, TimeSpan maxStaleness)
    {
        var (at, reported) = _returned.GetValueOrDefault(key)?.FindLast(each => each.At < begun - maxStaleness) ?? default;
        if (number < reported)
        {
            report(new Violation(
                VerifiedProperty.Staleness,
                $"a read of {key} with a maximum staleness of {maxStaleness} returned {number} at {begun}, although {reported} had been returned at {at}"));
        }
    }
}
