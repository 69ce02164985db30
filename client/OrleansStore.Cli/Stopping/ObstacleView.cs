namespace OrleansStore.Cli.Stopping;

/// <summary>A reason why a datacenter must not be stopped.</summary>
/// <param name="Code">A stable code for programs.</param>
/// <param name="Datacenter">The other datacenter that cannot take over, or null if the obstacle concerns no particular one.</param>
/// <param name="Buckets">How many buckets it concerns.</param>
/// <param name="Detail">A description for people.</param>
internal sealed record ObstacleView(string Code, string? Datacenter, int Buckets, string Detail);
