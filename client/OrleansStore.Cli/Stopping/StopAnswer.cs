namespace OrleansStore.Cli.Stopping;

/// <summary>The body of <c>/health/ok-to-stop</c>, for both status 200 and status 503.</summary>
/// <param name="Datacenter">The datacenter that responded.</param>
/// <param name="BucketCount">How many buckets would lose their majority.</param>
/// <param name="Buckets">The first of them.</param>
/// <param name="Obstacles">The reasons against stopping. Empty if the datacenter may be stopped.</param>
internal sealed record StopAnswer(string Datacenter, int BucketCount, IReadOnlyList<ulong> Buckets, IReadOnlyList<ObstacleView> Obstacles);
