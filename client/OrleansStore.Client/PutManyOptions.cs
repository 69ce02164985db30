namespace OrleansStore.Client;

/// <summary>Options for <see cref="PutManyExtensions"/>. The timeout applies to each request that it sends. Immutable.</summary>
public sealed record PutManyOptions : CallOptions
{
    /// <summary>Whether each put requires that its key has no record. A put whose key has one gets <see cref="WriteOutcome.PreconditionFailed"/>.</summary>
    public bool OnlyIfAbsent { get; init; }
}
