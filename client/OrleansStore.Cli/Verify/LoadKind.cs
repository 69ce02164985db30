namespace OrleansStore.Cli.Verify;

/// <summary>The load that the clients generate if no rate is given.</summary>
internal enum LoadKind
{
    /// <summary>Half of the maximum throughput, which is measured first.</summary>
    Half = 1,

    /// <summary>The maximum throughput.</summary>
    Full = 2,
}
