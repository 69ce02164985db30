using OrleansStore.Verification;

namespace OrleansStore.TestKit.Invariants;

/// <summary>
/// Checks that a lease never ends before the deadline given to its owner, that the lease of a dead client does end, and that no record outlives its lease. Not
/// thread-safe.
/// </summary>
/// <param name="report">Receives each violation.</param>
public sealed class LeaseLifeChecker(Action<Violation> report)
{
    // The deadline given to each owner. Excludes leases that the owner has revoked or knows to have ended.
    private readonly Dictionary<LeaseId, TimeSpan> _believers = [];

    /// <summary>Records that the store promised an owner its lease until the given time.</summary>
    public void ObserveBelief(LeaseId lease, TimeSpan until) => _believers[lease] = until;

    /// <summary>Records that an owner is revoking its lease, or has learned that it ended.</summary>
    public void ObserveEndOfBelief(LeaseId lease) => _believers.Remove(lease);

    /// <summary>Records that a lease ended, or that a record was deleted because its lease ended.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="now">The time of the observation, which is not earlier than the event.</param>
    public void ObserveEnd(LeaseId lease, TimeSpan now)
    {
        if (_believers.TryGetValue(lease, out var until) && until > now)
        {
            report(new Violation(VerifiedProperty.Leases, $"the lease {lease} ended before {now}, although it was promised to its owner until {until}"));
        }
    }

    /// <summary>Reports a lease, or a record attached to it, that still exists long after all owners have died.</summary>
    /// <param name="bucket">The bucket that contains it.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="isRecord">Whether it is a record that belongs to the lease, not the lease itself.</param>
    public void ObserveRemains(BucketId bucket, LeaseId lease, bool isRecord) => report(new Violation(
        VerifiedProperty.Leases,
        isRecord
            ? $"bucket {bucket} has a record of the lease {lease}, which has ended"
            : $"the lease {lease} in bucket {bucket} does not expire, although its owner is dead"));
}
