namespace OrleansStore.Client;

/// <summary>A view of a store whose values are of one type. Safe for concurrent use if its serializer is.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
public interface IStore<T>
{
    /// <summary>The underlying store, for access to raw bytes.</summary>
    IStore Store { get; }

    /// <summary>Reads one record.</summary>
    /// <inheritdoc cref="IStore.GetAsync"/>
    /// <exception cref="FormatException">The value is not of this type. Other exceptions of the serializer are passed through.</exception>
    ValueTask<StoreItem<T>?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Creates or replaces one record.</summary>
    /// <inheritdoc cref="IStore.PutAsync"/>
    ValueTask<WriteOutcome> PutAsync(
        StoreKey key, T value, WriteCondition condition = default, WriteOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Removes one record.</summary>
    /// <inheritdoc cref="IStore.DeleteAsync"/>
    ValueTask<WriteOutcome> DeleteAsync(
        StoreKey key, WriteCondition condition = default, WriteOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Reads records with their values in the order of their keys.</summary>
    /// <inheritdoc cref="IStore.ScanAsync"/>
    /// <exception cref="ArgumentException">The options ask for records without values.</exception>
    /// <exception cref="FormatException">
    /// Thrown during enumeration if a value is not of this type. Other exceptions of the serializer are passed through.
    /// </exception>
    IAsyncEnumerable<StoreItem<T>> ScanAsync(ScanOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Watches a key or a range of keys, with typed values.</summary>
    /// <inheritdoc cref="IStore.WatchAsync"/>
    /// <exception cref="ArgumentException">The request asks for changes without values.</exception>
    IAsyncEnumerable<WatchEvent<T>> WatchAsync(WatchRequest request, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().Name} does not support watches.");

    /// <summary>Reads a record, calls <paramref name="change"/>, and writes the result. If the record has changed meanwhile, it starts again.</summary>
    /// <remarks>The record keeps its instant of expiry, its lease and its flags, unless the <see cref="Change{T}"/> sets them.</remarks>
    /// <param name="key">The key.</param>
    /// <param name="change">
    /// Gets the record, or null if there is none, and returns the change. It runs once per round on the caller's scheduler, and must be safe to repeat.
    /// </param>
    /// <param name="options">
    /// The timeout of the whole update, which applies once more to settling a write with an unknown outcome; null for the default timeout on each call.
    /// </param>
    /// <param name="cancellationToken">Stops waiting for the result. A write in flight may still take effect.</param>
    /// <returns>
    /// The record after the update, or null if there is none. If the update started a new time to live, read the record to learn when it expires. A write with
    /// an unknown outcome is settled before another round begins, so the change takes effect at most once.
    /// </returns>
    /// <exception cref="OutcomeUnknownException">The last write could not be settled in time. No earlier write of this update took effect.</exception>
    /// <exception cref="StoreException">
    /// As for <see cref="IStore.CommitAsync"/>; nothing changed. The transient <see cref="ErrorCode.Throttled"/> means that each of 100 rounds conflicted with
    /// another writer.
    /// </exception>
    ValueTask<StoreItem<T>?> UpdateAsync(
        StoreKey key, Func<StoreItem<T>?, Change<T>> change, CallOptions? options = null, CancellationToken cancellationToken = default);
}
