namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>Follows the deadline of a lease that gets no keep-alives, and finds out if leader changes keep postponing it.</summary>
/// <remarks>The first new leader gives the full time once more and writes the deadline to the log. Later leaders must keep it.</remarks>
internal sealed class LeaseRenewalCheck
{
    // The first renewal is legal. A second one is tolerated, because a leader can lose its disk or its majority and still answer reads for a moment.
    private const int MaxRenewals = 2;

    // More than the wall clocks of two leaders differ. A leader that reports one deadline for this long has also had the time to write it.
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(2);

    private TimeSpan? _latestDeadline;
    private TimeSpan _reportedSince;
    private bool _isSettled;
    private int _renewals;

    /// <summary>Whether the deadline was postponed more often than a correct store can.</summary>
    public bool IsViolated => _renewals > MaxRenewals;

    /// <summary>Takes in the remaining time that the store reported between two moments.</summary>
    public void Observe(TimeSpan requestedAt, TimeSpan answeredAt, TimeSpan remaining)
    {
        if (_latestDeadline is { } latest && requestedAt + remaining <= latest + Margin)
        {
            _isSettled |= requestedAt - _reportedSince >= Margin;
            return;
        }

        _renewals += _isSettled ? 1 : 0;
        (_latestDeadline, _reportedSince, _isSettled) = (answeredAt + remaining, answeredAt, false);
    }
}
