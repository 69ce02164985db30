namespace OrleansStore.Documents;

/// <summary>Options for opening a collection. Immutable.</summary>
public sealed record CollectionOptions
{
    /// <summary>
    /// Whether this process builds new indexes in the background. If false, only <c>WaitForIndexesAsync</c> builds those of a large collection.
    /// </summary>
    public bool BuildsInBackground { get; init; } = true;

    /// <summary>The clock for the waits of a build.</summary>
    public TimeProvider Clock { get; init => field = value ?? throw new ArgumentNullException(nameof(Clock)); } = TimeProvider.System;
}
