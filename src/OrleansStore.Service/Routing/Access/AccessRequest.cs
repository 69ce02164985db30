namespace OrleansStore.Service.Routing.Access;

/// <summary>An action and the keys on which a principal wants to perform it.</summary>
/// <param name="Action">The action.</param>
/// <param name="Namespace">The namespace.</param>
/// <param name="Key">The key; for <see cref="StoreAction.Scan"/> the prefix, empty for the whole namespace.</param>
public readonly record struct AccessRequest(StoreAction Action, NamespaceId Namespace, ReadOnlyMemory<byte> Key)
{
    /// <summary>The keyspace.</summary>
    public KeyspaceId Keyspace { get; init; }

    /// <summary>The exact keys of an access to a range of records, all of which begin with <see cref="Key"/>; null for other accesses.</summary>
    public KeyRange? Range { get; init; }
}
