namespace OrleansStore.Documents;

/// <summary>A stored document does not fit the type of the program. Set <see cref="CollectionOptions.OnUnreadable"/> to let lists pass over it.</summary>
public sealed class UnreadableDocumentException : FormatException
{
    internal UnreadableDocumentException(string collection, string id, Exception reason)
        : base($"The document '{id}' of '{collection}' cannot be read. {reason.Message}", reason) => DocumentId = id;

    /// <summary>The id of the document.</summary>
    public string DocumentId { get; }

    /// <summary>The cursor of the page after the one that has failed; null if that was the last, or if the call read no page.</summary>
    public string? NextCursor { get; internal set; }
}
