using OrleansStore.Client.Typed;

namespace OrleansStore.Client;

/// <summary>A view of a <see cref="NearCache"/> whose values are of one type. Safe for concurrent use if its serializer is.</summary>
/// <remarks>The cache holds bytes, and each read deserializes them. A caller can therefore change the value that it gets.</remarks>
/// <typeparam name="T">The type of the values.</typeparam>
public sealed class NearCache<T>
{
    private readonly IValueSerializer<T> _serializer;

    internal NearCache(NearCache cache, IValueSerializer<T> serializer) => (Cache, _serializer) = (cache, serializer);

    /// <summary>The untyped cache. Use it to invalidate keys, read statistics and dispose of the cache.</summary>
    public NearCache Cache { get; }

    /// <inheritdoc cref="NearCache.GetAsync"/>
    /// <exception cref="FormatException">The value is not of this type.</exception>
    public async ValueTask<StoreItem<T>?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        _serializer.Read(await Cache.GetAsync(key, options, cancellationToken).ConfigureAwait(false));
}
