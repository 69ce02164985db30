using System.Collections.Immutable;

namespace OrleansStore.Service.Availability;

/// <summary>Whether a datacenter may be stopped, or replaced by an empty one, now.</summary>
/// <param name="BucketCount">
/// The number of buckets that would be left without a majority of up-to-date voters; 0 if there are none or the number is unknown.
/// </param>
/// <param name="Buckets">The first <see cref="MaxBuckets"/> of them.</param>
/// <param name="Obstacles">The reasons not to stop. Empty if and only if the datacenter may be stopped.</param>
public sealed record StopAdvice(int BucketCount, ImmutableArray<BucketId> Buckets, ImmutableArray<StopObstacle> Obstacles)
{
    /// <summary>The maximum number of buckets that are listed.</summary>
    public const int MaxBuckets = 100;

    /// <summary>Whether it may be stopped.</summary>
    public bool IsSafe => Obstacles.IsEmpty;

    /// <summary>The silo that the advice is about; null if it is about the whole datacenter.</summary>
    internal string? Silo { get; init; }

    /// <summary>Creates the advice for the case that safety cannot be determined.</summary>
    /// <param name="reason">The reason, as a sentence.</param>
    public static StopAdvice Unknown(string reason) => new(0, [], [new StopObstacle(StopObstacle.Unknown, null, 0, reason)]);
}
