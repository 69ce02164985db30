namespace OrleansStore.Documents;

/// <summary>An index is still being built, has failed, or was dropped. Only the first is transient.</summary>
public sealed class IndexNotReadyException : StoreException
{
    internal IndexNotReadyException(string collection, IndexStatus status)
        : base(
            status.State == IndexState.Building ? ErrorCode.Unavailable : ErrorCode.NotFound,
            $"The index '{status.Name}' of '{collection}' " + status.State switch
            {
                IndexState.Building => "is being built. Call WaitForIndexesAsync.",
                IndexState.Failed => "could not be built. Correct the documents and call RebuildIndexAsync, or call MigrateAsync if they only lack a member. "
                    + string.Join(' ', status.Problems.Take(3)),
                _ => "was dropped. To index its members again, declare an index with another name.",
            },
            isTransient: status.State == IndexState.Building) => Status = status;

    /// <summary>The state of the index, with the documents that made it fail.</summary>
    public IndexStatus Status { get; }
}
