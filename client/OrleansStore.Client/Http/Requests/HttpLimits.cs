namespace OrleansStore.Client.Http.Requests;

/// <summary>Rejects requests that the HTTP API cannot express, instead of silently dropping parts of them.</summary>
internal static class HttpLimits
{
    /// <exception cref="ArgumentException">The key is the default value, or is not in the default namespace.</exception>
    public static StoreKey Check(StoreKey key) => Arguments.Key(key).Namespace == NamespaceId.Default ? key : throw OtherNamespace(key.Namespace, nameof(key));

    /// <exception cref="ArgumentException">The keys are not in the default namespace.</exception>
    public static WatchRequest Check(WatchRequest request) =>
        request.Range.Namespace == NamespaceId.Default ? request : throw OtherNamespace(request.Range.Namespace, nameof(request));

    /// <exception cref="ArgumentException">
    /// A key is not in the default namespace, an operation deletes a limited part of a prefix, or a put has an owner other than a lease.
    /// </exception>
    public static void Check(Transaction transaction)
    {
        foreach (var guard in transaction.Guards)
        {
            if (guard.Kind != GuardKind.HoldsLock && guard.Key.Namespace != NamespaceId.Files)
            {
                Check(guard.Key);
            }
        }

        foreach (var operation in transaction.AllOperations)
        {
            if (!operation.Key.Namespace.BelongsToFiles)
            {
                Check(operation.Key);
            }

            if (operation is { Kind: OperationKind.DeleteRange, Range: null })
            {
                throw new ArgumentException("Over HTTP, a transaction cannot delete a part of a prefix. Pass a KeyRange instead.", nameof(transaction));
            }

            CheckOwner(operation, nameof(transaction));
        }
    }

    /// <exception cref="ArgumentException">The key is not in the default namespace, or the put has an owner other than a lease.</exception>
    public static void CheckPut(Operation put)
    {
        Check(put.Key);
        CheckOwner(put, nameof(put));
    }

    private static void CheckOwner(Operation operation, string name)
    {
        if (operation.Owner is { Kind: not RecordOwnerKind.Lease })
        {
            throw new ArgumentException("Over HTTP, the owner of a record must be a lease.", name);
        }
    }

    private static ArgumentException OtherNamespace(NamespaceId id, string name) =>
        new($"The HTTP API supports only the default namespace id, but the key has {id}. Use IStore.Namespace to separate keys by name.", name);
}
