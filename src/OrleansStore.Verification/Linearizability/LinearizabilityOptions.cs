namespace OrleansStore.Verification.Linearizability;

/// <summary>The limits of a check. With the defaults, histories of tens of thousands of operations are decided in seconds.</summary>
public sealed record LinearizabilityOptions
{
    /// <summary>
    /// The number of steps to try per component before reporting <see cref="LinearizabilityVerdict.Undecided"/>; above 0. Shrinking a counterexample gets the
    /// same budget again. 5 million by default.
    /// </summary>
    public long MaxStepsPerComponent { get; init; } = 5_000_000;

    /// <summary>The maximum number of searches for shrinking a counterexample; 0 disables shrinking. 2,000 by default.</summary>
    public int MaxShrinkSearches { get; init; } = 2_000;
}
