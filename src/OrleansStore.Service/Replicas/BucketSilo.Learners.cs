namespace OrleansStore.Service.Replicas;

/// <content>Wakes hibernating groups whose asynchronous replicas missed writes. A learner cannot wake its group, so the voters check.</content>
public sealed partial class BucketSilo
{
    private static readonly TimeSpan LearnerCheckInterval = TimeSpan.FromSeconds(2);

    private volatile bool _mayLearnersLag = true;
    private volatile bool _isCheckingLearners;
    private MonotonicTime _nextLearnerCheck;

    /// <summary>Called with each tick.</summary>
    private void FollowLearners()
    {
        if (!_mayLearnersLag || _isCheckingLearners || _isStopping || StorageFailure is not null || Now < _nextLearnerCheck)
        {
            return;
        }

        // Cleared first: a link that changes during the check calls for another one.
        _mayLearnersLag = false;
        if (Placement.Topology.Keyspaces.Any(keyspace => !keyspace.Layout.Asynchronous.IsEmpty && keyspace.Layout.Synchronous.Contains(Local)))
        {
            _isCheckingLearners = true;
            RunInTurns(CheckLearnersAsync);
        }
    }

    private async Task CheckLearnersAsync()
    {
        try
        {
            var placement = Placement;
            var own = await ListPositionsAsync();
            var others = await QueryPositionsAsync(Now);
            foreach (var bucket in placement.AllBuckets.Where(bucket => placement.LayoutOf(bucket).Synchronous.Contains(Local)))
            {
                foreach (var learner in placement.LearnersOf(bucket))
                {
                    if (others.TryGetValue(learner, out var answer) && (answer.Report is null || answer.Report[bucket].Commit < own[bucket].Last))
                    {
                        _mayLearnersLag = true;
                        if (answer.Report is not null && !IsAwake(bucket))
                        {
                            WakeInTurn(bucket);
                        }
                    }
                }
            }
        }
        catch (Exception reason) when (IsTransient(reason))
        {
            _mayLearnersLag = true;
        }
        finally
        {
            _nextLearnerCheck = Now + LearnerCheckInterval;
            _isCheckingLearners = false;
        }
    }
}
