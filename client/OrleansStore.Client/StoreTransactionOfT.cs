using System.Collections.Immutable;
using OrleansStore.Client.Typed;

namespace OrleansStore.Client;

/// <summary>A view of a <see cref="StoreTransaction"/> whose values are of one type. One round can have views of several types.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
public sealed class StoreTransaction<T>
{
    private readonly StoreTransaction _transaction;
    private readonly IValueSerializer<T> _serializer;

    internal StoreTransaction(StoreTransaction transaction, IValueSerializer<T> serializer) => (_transaction, _serializer) = (transaction, serializer);

    internal StoreTransaction Untyped => _transaction;

    /// <inheritdoc cref="StoreTransaction.GetAsync"/>
    /// <exception cref="FormatException">The value is not of this type.</exception>
    public async ValueTask<StoreItem<T>?> GetAsync(StoreKey key, CancellationToken cancellationToken = default) =>
        _serializer.Read(await _transaction.GetAsync(key, cancellationToken).ConfigureAwait(false));

    /// <inheritdoc cref="StoreTransaction.ListAsync"/>
    /// <exception cref="FormatException">A value is not of this type.</exception>
    public async ValueTask<ImmutableArray<StoreItem<T>>> ListAsync(StoreKey prefix, CancellationToken cancellationToken = default) =>
        [.. (await _transaction.ListAsync(prefix, cancellationToken).ConfigureAwait(false)).Select(item => _serializer.Read(item))];

    /// <inheritdoc cref="StoreTransaction.Put(StoreKey, ReadOnlyMemory{byte}, string?, TimeSpan?)"/>
    public void Put(StoreKey key, T value, TimeSpan? timeToLive = null) =>
        _transaction.Put(key, _serializer.ToBytes(value), _serializer.ContentType, timeToLive);

    /// <inheritdoc cref="StoreTransaction.UpdateAsync"/>
    public ValueTask UpdateAsync(StoreKey key, T value, CancellationToken cancellationToken = default)
    {
        return _transaction.Track(WriteAsync());

        async ValueTask WriteAsync()
        {
            // The value may be part of a grain's state, so it is serialized on the caller's scheduler.
            var stored = await _transaction.GetAsync(key, cancellationToken).ConfigureAwait(true);
            await _transaction.UpdateAsync(key, _serializer.ToBytes(value, stored?.Value), _serializer.ContentType, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc cref="StoreTransaction.Delete"/>
    public void Delete(StoreKey key) => _transaction.Delete(key);
}
