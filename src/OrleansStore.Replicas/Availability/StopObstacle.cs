namespace OrleansStore.Service.Availability;

/// <summary>A reason why buckets would have no majority without the datacenter that is to be stopped.</summary>
/// <param name="Code">For programs; stable. One of the constants of this type.</param>
/// <param name="Datacenter">The name of the other datacenter that causes the obstacle; null if no single datacenter does.</param>
/// <param name="Buckets">How many buckets it concerns.</param>
/// <param name="Text">For people: a sentence with the figures.</param>
public sealed record StopObstacle(string Code, string? Datacenter, int Buckets, string Text)
{
    /// <summary>The other datacenter cannot be reached.</summary>
    public const string Down = "down";

    /// <summary>The other datacenter is joining, and its replicas do not vote yet.</summary>
    public const string Joining = "joining";

    /// <summary>The other datacenter lacks writes that are committed.</summary>
    public const string Behind = "behind";

    /// <summary>The other datacenter uses a different topology, so one of the two may not know all buckets.</summary>
    public const string OtherTopology = "other-topology";

    /// <summary>Safety is unknown, because the other datacenter does not respond or its release does not report log positions.</summary>
    public const string Unknown = "unknown";

    /// <summary>The buckets have too few replicas to do without any.</summary>
    public const string TooFewReplicas = "too-few-replicas";

    /// <summary>Blocks of files would keep too few copies within reach.</summary>
    public const string TooFewCopies = "too-few-copies";

    /// <summary>The datacenter answers, but lacks the disk space, the memory, the working disk or the links to accept writes.</summary>
    public const string Unhealthy = "unhealthy";
}
