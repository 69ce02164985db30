namespace OrleansStore.Client;

/// <summary>The settings of a keyspace. A setting that is not set keeps its current value, or gets its default in a new keyspace.</summary>
public sealed record KeyspaceOptions : CallOptions
{
    /// <summary>The number of buckets of a new keyspace: a power of two, 64 by default. An existing one must have or have had this number.</summary>
    public int? Buckets { get; init; }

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
