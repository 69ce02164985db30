namespace OrleansStore.Client;

/// <summary>How a keyspace is to be. What is not set stays as it is; a new one gets what is usual.</summary>
public sealed record KeyspaceOptions : CallOptions
{
    /// <summary>How many buckets it has: a power of two, 64 by default. It never changes.</summary>
    public int? Buckets { get; init; }

    /// <summary>The datacenter that is to lead its buckets; or <c>ring</c>: they are spread over all; <c>here</c>: the one that answers; <c>follow-callers</c>: the one that most requests come from.</summary>
    public string? Primary { get; init; }

    /// <summary>Whether only a keyspace that is there is changed, and none created: else the call fails with <see cref="ErrorCode.PreconditionFailed"/>.</summary>
    public bool MustExist { get; init; }

    /// <summary>What changes in its policy.</summary>
    public KeyspacePolicy Policy { get; init; } = new();
}
