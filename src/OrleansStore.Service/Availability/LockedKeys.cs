using System.Collections.Immutable;

namespace OrleansStore.Service.Availability;

/// <summary>Keys that transactions over several buckets keep locked for long, because the vote of another bucket cannot be found out.</summary>
/// <param name="Buckets">The buckets that have such keys, by name.</param>
/// <param name="Awaited">The buckets whose votes are wanted, by name.</param>
/// <param name="Longest">For how long the first of them have been locked, at least.</param>
public sealed record LockedKeys(ImmutableArray<string> Buckets, ImmutableArray<string> Awaited, TimeSpan Longest);
