using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>Asks to remove all records whose keys begin alike. Immutable.</summary>
/// <remarks>Buckets are emptied one after the other: there is no instant at which all records are gone, and what is written meanwhile may stay.</remarks>
public sealed record PrefixDeletion
{
    /// <summary>Creates a request.</summary>
    /// <param name="namespaceId">The namespace; not that of the store's own records.</param>
    /// <param name="prefix">What the keys begin with; 1 to <see cref="StoreLimits.MaxKeyBytes"/>. Not copied: nobody may change the bytes before the request is answered.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public PrefixDeletion(NamespaceId namespaceId, ReadOnlyMemory<byte> prefix)
    {
        // Validates both, the store's own namespace included.
        _ = Operation.DeleteRange(new StoreKey(namespaceId, prefix));
        (Namespace, Prefix) = (namespaceId, prefix);
    }

    /// <summary>The namespace.</summary>
    public NamespaceId Namespace { get; }

    /// <summary>What the keys begin with.</summary>
    public ReadOnlyMemory<byte> Prefix { get; }

    /// <summary>The caller's own id, the same for all copies of the request and for all that go on from it: each record is removed, and counted, once. Null to be given one.</summary>
    public string? Id { get; init; }

    /// <summary>How many records there must be; null for any number. Not looked at with <see cref="From"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public long? Expected
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfNegative(value ?? 0, nameof(Expected));
            field = value;
        }
    }

    /// <summary>Whether the records are only counted.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The first of <see cref="Locks"/>; null if there is none. Setting it replaces all of them.</summary>
    public LockToken? Lock
    {
        get => Locks.IsEmpty ? null : Locks[0];
        init => Locks = value is { } token ? [token] : [];
    }

    /// <summary>The locks that protect the deletion. They can be in any bucket and keyspace.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There are more than <see cref="StoreLimits.MaxLocksPerWrite"/>.</exception>
    public ImmutableArray<LockToken> Locks
    {
        get;
        init
        {
            field = value.IsDefault ? [] : value;
            ArgumentOutOfRangeException.ThrowIfGreaterThan(field.Length, StoreLimits.MaxLocksPerWrite, nameof(Locks));
        }
    } = [];

    /// <summary>What <see cref="PrefixDeletionResult.Next"/> of the answer before said; null to begin.</summary>
    public string? From { get; init; }
}
