using OrleansStore.Placement;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Replicas;

/// <content>Finds the writes that this datacenter missed while it was away, and fetches them without waiting for a request.</content>
public sealed partial class BucketSilo
{
    private static readonly TimeSpan MinComparisonInterval = TimeSpan.FromMilliseconds(100);

    // Wake a bucket again if it has not caught up, for example because its group had no leader. It cannot have hibernated much earlier.
    private static readonly TimeSpan WakeAgainAfter = TimeSpan.FromSeconds(15);

    private volatile MissedWrites _missed;
    private readonly Dictionary<BucketId, MonotonicTime> _wokenAt = [];
    private volatile CatchUpState _catchUp = new(IsDone: false, 0);
    private volatile bool _mustCompare = true;
    private volatile bool _isComparing;
    private MonotonicTime _nextComparison;

    // A comparison goes through all buckets: ten times a second for 64, once a second for 65,536.
    private TimeSpan ComparisonInterval => MinComparisonInterval + (TimeSpan.FromSeconds(1) * Placement.AllBuckets.Length / BucketCount.Max);

    /// <summary>Called with each tick.</summary>
    private void CatchUp()
    {
        if (_isComparing || _isStopping || StorageFailure is not null || Now < _nextComparison)
        {
            return;
        }

        if (ReadinessDecider.IsCutOff(_reach))
        {
            // The others may go on without this datacenter.
            _missed.Forget();
            _wokenAt.Clear();
            _catchUp = new CatchUpState(IsDone: false, 0);
            _mustCompare = true;
            return;
        }

        // A datacenter that joins has nothing to compare: the leaders send it its buckets.
        if ((_mustCompare || _missed.Buckets.Count > 0) && !Members.IsJoining(Local))
        {
            _isComparing = true;
            RunInTurns(CompareAsync);
        }
    }

    private async Task CompareAsync()
    {
        try
        {
            // Clear the flag first, so that a datacenter that returns meanwhile triggers another comparison.
            var missed = _missed;
            var isNew = _mustCompare || !missed.IsKnown;
            _mustCompare = false;
            var others = await QueryPositionsAsync(Now);
            var own = await ListPositionsAsync();
            if (!isNew)
            {
                missed.Follow(own, others);
            }
            else if (!missed.TryCompare(own, others))
            {
                _mustCompare = true;
            }

            // With only a witness to catch up from, a bucket may have to wait for another datacenter. The other keyspaces must not.
            var isDone = missed.IsKnown
                && missed.Buckets.All(
                    bucket => Placement.LayoutOf(bucket) is var layout && layout.Witness != DatacenterId.None && !layout.Synchronous.All(IsReachable));
            _catchUp = new CatchUpState(_catchUp.IsDone || isDone, missed.Buckets.Count);
            WakeMissing(missed.Buckets);
        }
        catch (Exception reason) when (IsTransient(reason))
        {
            _mustCompare = true;
        }
        finally
        {
            _nextComparison = Now + ComparisonInterval;
            _isComparing = false;
        }
    }

    private void WakeMissing(IReadOnlyCollection<BucketId> missing)
    {
        foreach (var bucket in missing)
        {
            if (!_wokenAt.TryGetValue(bucket, out var at) || Now - at > WakeAgainAfter)
            {
                _wokenAt[bucket] = Now;
                WakeInTurn(bucket);
            }
        }

        if (missing.Count == 0)
        {
            _wokenAt.Clear();
        }
    }
}
