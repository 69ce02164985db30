namespace OrleansStore.Cli.Bench;

/// <summary>Which endpoints a benchmark calls.</summary>
internal enum EndpointSpread
{
    /// <summary>All endpoints. Connections are assigned to them round-robin.</summary>
    RoundRobin = 1,

    /// <summary>Only the first.</summary>
    First = 2,
}
