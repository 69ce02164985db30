namespace OrleansStore.Client;

/// <summary>The settings of a keyspace. A setting that is not set keeps its current value, or gets its default in a new keyspace.</summary>
public sealed record KeyspaceOptions : CallOptions
{
    /// <summary>The number of buckets of a new keyspace: a power of two. An existing one must have or have had this number.</summary>
    /// <remarks>A keyspace that is created without it grows: it behaves like one of 64 buckets, starts with one, and doubles by itself.</remarks>
    public int? Buckets { get; init; }

    /// <summary>The number of buckets with which a new keyspace starts to grow, a power of two up to 64. It is ignored for an existing one.</summary>
    public int? BucketsInUse { get; init; }

    /// <summary>
    /// The datacenter that leads the keyspace's buckets. Three values are special: <c>ring</c> spreads the leaders over all datacenters, <c>here</c> selects
    /// the datacenter that handles this request, and <c>follow-callers</c> selects the one that most requests come from.
    /// </summary>
    public string? Primary { get; init; }

    /// <summary>
    /// Whether the keyspace must already exist. If it does not, the call fails with <see cref="ErrorCode.PreconditionFailed"/> instead of creating it.
    /// </summary>
    public bool MustExist { get; init; }

    /// <summary>The policy settings to change.</summary>
    public KeyspacePolicy Policy { get; init; } = new();
}
