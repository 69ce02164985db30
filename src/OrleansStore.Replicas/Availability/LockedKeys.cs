using System.Collections.Immutable;

namespace OrleansStore.Service.Availability;

/// <summary>Keys that cross-bucket transactions have kept locked for a long time, because the vote of another bucket is unavailable.</summary>
/// <param name="Buckets">The buckets that have such keys, by name.</param>
/// <param name="Awaited">The names of the buckets whose votes are awaited.</param>
/// <param name="Longest">A lower bound for the age of the oldest lock.</param>
public sealed record LockedKeys(ImmutableArray<string> Buckets, ImmutableArray<string> Awaited, TimeSpan Longest);
