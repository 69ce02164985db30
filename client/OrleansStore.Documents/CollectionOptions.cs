namespace OrleansStore.Documents;

/// <summary>Options for opening a collection. Immutable.</summary>
public sealed record CollectionOptions
{
    /// <summary>Receives each document that does not fit the type, which pages, scans and queries then omit. If it is null, they throw.</summary>
    public Action<UnreadableDocumentException>? OnUnreadable { get; init; }

    /// <summary>The clock for the waits for the store's work on indexes.</summary>
    public TimeProvider Clock { get; init => field = value ?? throw new ArgumentNullException(nameof(Clock)); } = TimeProvider.System;
}
