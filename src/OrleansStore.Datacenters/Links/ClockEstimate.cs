namespace OrleansStore.Datacenters.Links;

/// <summary>The estimated offset of a peer's wall clock from ours.</summary>
/// <param name="Skew">The peer's clock minus ours.</param>
/// <param name="Error">The maximum error of the estimate in either direction. Not negative.</param>
internal readonly record struct ClockEstimate(TimeSpan Skew, TimeSpan Error)
{
    /// <summary>Returns whether the clocks certainly differ by more than <paramref name="bound"/>.</summary>
    public bool IsBeyond(TimeSpan bound) => Skew.Duration() - Error > bound;
}
