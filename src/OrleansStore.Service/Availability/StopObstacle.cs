namespace OrleansStore.Service.Availability;

/// <summary>Something that keeps buckets from having a majority without a datacenter.</summary>
/// <param name="Code">For programs; stable. One of the constants of this type.</param>
/// <param name="Datacenter">The name of the other datacenter that cannot stand in; null where it is none of one.</param>
/// <param name="Buckets">How many buckets it concerns.</param>
/// <param name="Text">For people: a sentence with the figures.</param>
public sealed record StopObstacle(string Code, string? Datacenter, int Buckets, string Text)
{
    /// <summary>The other datacenter cannot be reached.</summary>
    public const string Down = "down";

    /// <summary>The other datacenter joins: its replicas do not vote yet.</summary>
    public const string Joining = "joining";

    /// <summary>The other datacenter lacks writes that are committed.</summary>
    public const string Behind = "behind";

    /// <summary>The other datacenter goes by another topology: one of the two may not know all buckets.</summary>
    public const string OtherTopology = "other-topology";

    /// <summary>It cannot be told, because the other datacenter does not answer or runs a release that does not tell.</summary>
    public const string Unknown = "unknown";

    /// <summary>The buckets have too few replicas to do without any.</summary>
    public const string TooFewReplicas = "too-few-replicas";
}
