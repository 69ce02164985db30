namespace OrleansStore.Client.Typed;

/// <summary>A view of a store whose values are of one type.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
internal sealed class TypedStore<T>(IStore store, IValueSerializer<T> serializer) : IStore<T>
{
    public IStore Store => store;

    public StoreItem<T>? Read(StoreItem? item) => serializer.Read(item);

    public async ValueTask<StoreItem<T>?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        serializer.Read(await store.GetAsync(key, options, cancellationToken).ConfigureAwait(false));

    public ValueTask<WriteOutcome> PutAsync(
        StoreKey key, T value, WriteCondition condition = default, WriteOptions? options = null, CancellationToken cancellationToken = default) =>
        store.PutAsync(key, serializer.ToBytes(value), condition, serializer.ContentType, options, cancellationToken);

    public ValueTask<WriteOutcome> DeleteAsync(
        StoreKey key, WriteCondition condition = default, WriteOptions? options = null, CancellationToken cancellationToken = default) =>
        store.DeleteAsync(key, condition, options, cancellationToken);

    public IAsyncEnumerable<StoreItem<T>> ScanAsync(ScanOptions? options = null, CancellationToken cancellationToken = default) =>
        options is { IncludeValues: false }
            ? throw new ArgumentException("A typed scan needs values. To scan without them, use the untyped store.", nameof(options))
            : store.ScanAsync(options, cancellationToken).Select(item => serializer.Read(item));

    public IAsyncEnumerable<WatchEvent<T>> WatchAsync(WatchRequest request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return request.IncludeValues
            ? store.WatchAsync(request, cancellationToken).Select(untyped => new WatchEvent<T>(untyped, serializer))
            : throw new ArgumentException("A typed watch needs values. To watch without them, use the untyped store.", nameof(request));
    }

    public ValueTask<StoreItem<T>?> UpdateAsync(
        StoreKey key, Func<StoreItem<T>?, Change<T>> change, CallOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        return new UpdateLoop<T>(store, serializer, key, options).RunAsync(change, cancellationToken);
    }
}
