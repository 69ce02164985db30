namespace OrleansStore.Buckets.StateMachine;

/// <summary>What the policy of a keyspace changes in how a bucket applies commands. It comes through the log, so that all replicas change at the same entry.</summary>
/// <param name="Epoch">The topology that brought it; a bucket never goes back to an earlier one.</param>
/// <param name="DefaultTimeToLive">For records that are written without a time to live and without a lease; zero for none.</param>
/// <param name="HistoryAge">How long changes are kept; zero for <see cref="StoreLimits.MaxHistoryAge"/>.</param>
/// <param name="HistoryBytes">How many bytes of changes are kept; zero for what <see cref="BucketLimits"/> say.</param>
public readonly record struct BucketPolicy(Epoch Epoch, TimeSpan DefaultTimeToLive, TimeSpan HistoryAge, long HistoryBytes)
{
    /// <summary>Whether it changes nothing.</summary>
    public bool IsEmpty => this with { Epoch = default } == default;
}
