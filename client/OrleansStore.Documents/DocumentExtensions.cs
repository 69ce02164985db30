using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Client;
using OrleansStore.Documents.Calls;
using OrleansStore.Names;
using OrleansStore.Documents.Records;

namespace OrleansStore.Documents;

/// <summary>Opens collections of documents.</summary>
public static class DocumentExtensions
{
    /// <summary>Opens a collection, and creates it and the declared indexes if they do not exist.</summary>
    /// <remarks>
    /// Opening an existing collection is one request to the nearest replica, so it can be done for each request. New indexes of a collection with fewer than
    /// 100 documents are built before the call returns, and others in the background.
    /// </remarks>
    /// <typeparam name="T">The type of the documents. It must be stored as a JSON object.</typeparam>
    /// <param name="store">The store, or a keyspace or namespace of it.</param>
    /// <param name="name">At most 128 bytes without <c>/@</c>. A name with a <c>{partition key}</c> keeps the collection in one bucket.</param>
    /// <param name="typeInfo">The JSON contract of the documents.</param>
    /// <param name="indexes">Declares the indexes that this program queries, and the versions of its documents.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException">The name or a declaration is invalid.</exception>
    /// <exception cref="InvalidOperationException">An index has another stored definition, a unique one was dropped, or there are more than 16.</exception>
    /// <exception cref="NotSupportedException">The store is the application's own implementation of <see cref="IStore"/>.</exception>
    /// <exception cref="StoreException">The store did not answer in time, or refused the call.</exception>
    public static async Task<DocumentCollection<T>> OpenCollectionAsync<T>(
        this IStore store, string name, JsonTypeInfo<T> typeInfo, Action<IndexBuilder<T>>? indexes = null, CollectionOptions? options = null,
        CancellationToken cancellationToken = default)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(typeInfo);
        var (keys, builder) = (new CollectionKeys(name), new IndexBuilder<T>(typeInfo));
        indexes?.Invoke(builder);
        var shape = new DocumentShape([.. builder.Upgrades], typeInfo.Options);
        var stored = new StoredCollection(store, keys, builder.Declared, shape.Version, (options ??= new()).Clock);
        await stored.DeclareAsync(prefersNearby: true, cancellationToken).ConfigureAwait(false);
        return new DocumentCollection<T>(stored, new(stored, typeInfo, shape), options);
    }

    /// <summary>Opens a collection whose documents are written by reflection, with the JSON options of the client.</summary>
    /// <inheritdoc cref="OpenCollectionAsync{T}(IStore, string, JsonTypeInfo{T}, Action{IndexBuilder{T}}?, CollectionOptions?, CancellationToken)"/>
    [RequiresUnreferencedCode(LayerName.ReflectionWarning)]
    [RequiresDynamicCode(LayerName.ReflectionWarning)]
    public static Task<DocumentCollection<T>> OpenCollectionAsync<T>(
        this IStore store, string name, Action<IndexBuilder<T>>? indexes = null, CollectionOptions? options = null,
        CancellationToken cancellationToken = default)
        where T : class => store.OpenCollectionAsync(name, store.GetJsonTypeInfo<T>(), indexes, options, cancellationToken);

    /// <inheritdoc cref="OpenCollectionAsync{T}(IStore, string, Action{IndexBuilder{T}}?, CollectionOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    [RequiresUnreferencedCode(LayerName.ReflectionWarning)]
    [RequiresDynamicCode(LayerName.ReflectionWarning)]
    public static Task<DocumentCollection<T>> OpenCollectionAsync<T>(
        this IStore store, string name, Action<IndexBuilder<T>> indexes, CancellationToken cancellationToken)
        where T : class => store.OpenCollectionAsync(name, indexes, options: null, cancellationToken);
}
