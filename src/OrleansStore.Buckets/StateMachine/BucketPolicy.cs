using OrleansStore.Buckets.Commands;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>
/// The keyspace settings that affect how a bucket applies commands. They are replicated through the log, so all replicas switch at the same entry.
/// </summary>
/// <param name="Epoch">The epoch of the topology that set the policy. A bucket never returns to an earlier one.</param>
/// <param name="DefaultTimeToLive">For records that are written without a time to live and without a lease; zero for none.</param>
/// <param name="HistoryAge">How long changes are kept; zero for <see cref="StoreLimits.MaxHistoryAge"/>.</param>
/// <param name="HistoryBytes">How many bytes of changes are kept; zero to use <see cref="BucketLimits"/>.</param>
public readonly record struct BucketPolicy(Epoch Epoch, TimeSpan DefaultTimeToLive, TimeSpan HistoryAge, long HistoryBytes)
{
    /// <summary>Whether it changes nothing.</summary>
    public bool IsEmpty => this with { Epoch = default } == default;

    internal VersionRules Versions { get; init; }

    /// <summary>The logarithm of the slots that a founding bucket of a growing keyspace has; 0 in any other keyspace.</summary>
    internal byte SlotBits { get; init; }

    /// <inheritdoc cref="BucketShare.CountFactor"/>
    internal int CountFactor => ShareAfter(0).CountFactor;

    internal BucketShare ShareAfter(int splits) => new(SlotBits, splits);

    internal SetPolicyCommand ToCommand(WallTime stamp) => new(stamp, Epoch, DefaultTimeToLive, HistoryAge, HistoryBytes, Versions, SlotBits);
}
