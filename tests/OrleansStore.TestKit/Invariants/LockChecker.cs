using OrleansStore.Verification;

namespace OrleansStore.TestKit.Invariants;

/// <summary>
/// Checks that a former lock holder can no longer write, and that a lock does not end before the deadline given to its holder. Not thread-safe.
/// </summary>
/// <remarks>The changes of each bucket must be observed in revision order, once each.</remarks>
/// <param name="report">Receives each violation.</param>
public sealed class LockChecker(Action<Violation> report)
{
    // The deadline given to each holder. Excludes locks that the holder has released or knows to be lost.
    private readonly Dictionary<LockToken, TimeSpan> _believers = [];
    private readonly Dictionary<LockToken, Revision> _ended = [];

    // The fencing token of the latest protected write, for each lock.
    private readonly Dictionary<StoreKey, Revision> _lastWriters = [];

    /// <summary>Records that the store promised a holder its lock until the given time.</summary>
    public void ObserveBelief(LockToken token, TimeSpan until) => _believers[token] = until;

    /// <summary>Records that a holder is releasing its lock, or has learned that it is lost.</summary>
    public void ObserveEndOfBelief(LockToken token) => _believers.Remove(token);

    /// <summary>Records that an entry was removed from the wait queue of a lock.</summary>
    /// <param name="token">The token of the entry.</param>
    /// <param name="revision">The bucket revision of the removal.</param>
    /// <param name="now">The time of the observation, which is not earlier than the event.</param>
    public void ObserveEnd(LockToken token, Revision revision, TimeSpan now)
    {
        _ended[token] = revision;
        if (_believers.TryGetValue(token, out var until) && until > now)
        {
            report(new Violation(
                VerifiedProperty.Locks,
                $"the lock {token.Name} with fencing token {token.Fence} ended before {now}, although it was promised to its holder until {until}"));
        }
    }

    /// <summary>A write that a lock protects took effect.</summary>
    /// <param name="token">The lock token that the writer sent.</param>
    /// <param name="revision">The revision of the write.</param>
    public void ObserveWrite(LockToken token, Revision revision)
    {
        if (_ended.TryGetValue(token, out var end) && revision > end)
        {
            report(new Violation(
                VerifiedProperty.Locks,
                $"a write at revision {revision} was protected by the lock {token.Name} with fencing token {token.Fence}, which had ended at {end}"));
        }

        if (_lastWriters.TryGetValue(token.Name, out var last) && token.Fence < last)
        {
            report(new Violation(
                VerifiedProperty.Locks,
                $"the holder of {token.Name} with fencing token {token.Fence} wrote at revision {revision}, after the holder with fencing token {last}"));
        }

        _lastWriters[token.Name] = token.Fence;
    }
}
