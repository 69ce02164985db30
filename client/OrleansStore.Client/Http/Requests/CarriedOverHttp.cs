namespace OrleansStore.Client.Http.Requests;

/// <summary>Rejects requests that the HTTP API cannot express, instead of silently dropping parts of them.</summary>
internal static class CarriedOverHttp
{
    /// <exception cref="ArgumentException">The key is the default value, or is not in the default namespace.</exception>
    public static void Check(StoreKey key)
    {
        if (key.IsDefault)
        {
            throw new ArgumentException("This is no key.", nameof(key));
        }

        if (key.Namespace != NamespaceId.Default)
        {
            throw new ArgumentException(
                $"Over HTTP only keys of the default namespace id can be named, not of {key.Namespace}. Use IStore.Namespace for namespaces by name.",
                nameof(key));
        }
    }

    /// <exception cref="ArgumentException">
    /// A key is not in the default namespace, an operation deletes a range, or a put has an owner other than a lease.
    /// </exception>
    public static void Check(Transaction transaction)
    {
        foreach (var guard in transaction.Guards)
        {
            if (guard.Kind != GuardKind.HoldsLock)
            {
                Check(guard.Key);
            }
        }

        foreach (var operation in transaction.AllOperations)
        {
            Check(operation.Key);
            if (operation.Kind == OperationKind.DeleteRange)
            {
                throw new ArgumentException("Over HTTP a range is removed with DeletePrefixAsync.", nameof(transaction));
            }

            if (operation.Owner is { Kind: not RecordOwnerKind.Lease })
            {
                throw new ArgumentException("Over HTTP a put cannot have an owner that is no lease.", nameof(transaction));
            }
        }
    }
}
