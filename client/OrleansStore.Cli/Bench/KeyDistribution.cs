namespace OrleansStore.Cli.Bench;

/// <summary>The probability distribution of the keys.</summary>
internal enum KeyDistribution
{
    /// <summary>All keys are equally likely.</summary>
    Uniform = 1,

    /// <summary>The probability of the n-th key is proportional to 1/n^0.99, so a few keys get most requests.</summary>
    Zipf = 2,
}
