using System.Diagnostics.CodeAnalysis;
using OrleansStore.Client.Transactions;

namespace OrleansStore.Client;

/// <summary>The change that <see cref="IStore{T}.UpdateAsync"/> makes to a record. The default value is <see cref="None"/>.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
[SuppressMessage("Design", "CA1000:Do not declare static members on generic types", Justification = "A lambda returns Change<T>.Delete without an argument.")]
public readonly struct Change<T>
{
    /// <summary>Leaves the record as it is.</summary>
    public static Change<T> None => default;

    /// <summary>Deletes the record.</summary>
    public static Change<T> Delete => new() { Kind = OperationKind.Delete };

    /// <summary>The kind of operation; 0 for no change.</summary>
    internal OperationKind Kind { get; private init; }

    /// <summary>The value of a put.</summary>
    internal T Value { get; private init; }

    /// <summary>Whether the put replaces the lease of the record.</summary>
    internal bool SetsLease { get; private init; }

    private Expiry? NewExpiry { get; init; }

    private LeaseId? NewLease { get; init; }

    private uint? NewFlags { get; init; }

    /// <summary>Writes a value. An existing record keeps its instant of expiry, its lease and its flags.</summary>
    public static Change<T> Put(T value) => new() { Kind = OperationKind.Put, Value = value };

    /// <summary>Writes a value with a new time to live. An existing record keeps its lease and its flags.</summary>
    /// <param name="value">The value.</param>
    /// <param name="timeToLive">As <see cref="WriteOptions.TimeToLive"/>. <see cref="Timeout.InfiniteTimeSpan"/> removes the expiry.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="timeToLive"/> is out of range.</exception>
    public static Change<T> Put(T value, TimeSpan timeToLive) => Put(value) with { NewExpiry = Expiry.After(timeToLive) };

    /// <inheritdoc cref="Put(T)"/>
    public static implicit operator Change<T>(T value) => Put(value);

    /// <summary>Returns the same put, which also attaches the record to a lease.</summary>
    /// <param name="lease">The lease, or null to detach the record from its lease.</param>
    /// <exception cref="InvalidOperationException">This change is not a put.</exception>
    public Change<T> WithLease(LeaseId? lease) => RequirePut() with { SetsLease = true, NewLease = lease };

    /// <summary>Returns the same put, which also replaces the flags of the record.</summary>
    /// <exception cref="InvalidOperationException">This change is not a put.</exception>
    public Change<T> WithFlags(uint flags) => RequirePut() with { NewFlags = flags };

    /// <summary>Returns the metadata of the put: what this change sets, and otherwise what the record has.</summary>
    internal RecordMetadata MetadataFor(StoreItem<T>? item)
    {
        var kept = item is null ? default : RecordMetadata.Keep(item.ExpiresAt, item.Lease, item.Flags);
        return new RecordMetadata(NewExpiry ?? kept.Expiry, SetsLease ? NewLease : kept.Lease, NewFlags ?? kept.Flags);
    }

    private Change<T> RequirePut() =>
        Kind == OperationKind.Put ? this : throw new InvalidOperationException("Only a put can set a lease or flags. Start with Change<T>.Put(value).");
}
