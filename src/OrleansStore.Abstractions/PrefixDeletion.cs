using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>A request to delete all records with a key prefix. Immutable.</summary>
/// <remarks>The deletion is not atomic. Buckets are processed one after another, and records that are written meanwhile may remain.</remarks>
public sealed record PrefixDeletion
{
    /// <summary>Creates a request.</summary>
    /// <param name="namespaceId">The namespace; not that of the store's own records.</param>
    /// <param name="prefix">
    /// The key prefix, 1 to <see cref="StoreLimits.MaxKeyBytes"/> bytes. The bytes are not copied, so do not modify them until the request completes.
    /// </param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public PrefixDeletion(NamespaceId namespaceId, ReadOnlyMemory<byte> prefix)
    {
        // Validates both arguments and rejects the system namespace.
        _ = Operation.DeleteRange(new StoreKey(namespaceId, prefix));
        (Namespace, Prefix) = (namespaceId, prefix);
    }

    /// <summary>The namespace.</summary>
    public NamespaceId Namespace { get; }

    /// <summary>The key prefix.</summary>
    public ReadOnlyMemory<byte> Prefix { get; }

    /// <summary>
    /// An id that the caller keeps for all retries and continuations of the request, so that each record is removed and counted once. If it is null, an id is
    /// generated.
    /// </summary>
    public string? Id { get; init; }

    /// <summary>The required number of records; null for any number. It is ignored if <see cref="From"/> is set.</summary>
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

    /// <summary>The <see cref="PrefixDeletionResult.Next"/> of the previous result; null for the first request.</summary>
    public string? From { get; init; }
}
