namespace OrleansStore.Documents;

/// <summary>Another document has the same value in a unique index. The code is <see cref="ErrorCode.PreconditionFailed"/>, and nothing was written.</summary>
public sealed class UniqueIndexException : StoreException
{
    internal UniqueIndexException(string collection, string index, string id, string ownerId)
        : base(
            ErrorCode.PreconditionFailed,
            $"The document '{id}' has the same value as {(ownerId.Length == 0 ? "another" : $"'{ownerId}'")} "
            + $"in the unique index '{index}' of '{collection}'. Nothing was written.") =>
        (Index, OwnerId) = (index, ownerId);

    /// <summary>The name of the index.</summary>
    public string Index { get; }

    /// <summary>The id of the document that has the value; empty if the caller may not read it.</summary>
    public string OwnerId { get; }
}
