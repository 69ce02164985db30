using System.Runtime.CompilerServices;

namespace OrleansStore.Client;

/// <content>
/// Overloads that take a cancellation token in place of the options. They have a lower priority, so that <c>default</c> and <c>new() { ... }</c> still
/// mean options. Priorities apply only within one class, which is why these overloads are not in <see cref="CancellationExtensions"/>.
/// </content>
public static partial class TextKeyExtensions
{
    /// <inheritdoc cref="IStore.GetAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<StoreItem?> GetAsync(this IStore store, string key, CancellationToken cancellationToken) =>
        store.GetAsync(key, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.PutAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> PutAsync(this IStore store, string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken) =>
        store.PutAsync(key, value, WriteCondition.None, cancellationToken: cancellationToken);

    /// <inheritdoc cref="IStore.PutAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> PutAsync(
        this IStore store, string key, ReadOnlyMemory<byte> value, WriteCondition condition, CancellationToken cancellationToken) =>
        store.PutAsync(key, value, condition, contentType: null, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.PutAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> PutAsync(this IStore store, string key, string value, CancellationToken cancellationToken) =>
        store.PutAsync(key, value, WriteCondition.None, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.PutAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> PutAsync(
        this IStore store, string key, string value, WriteCondition condition, CancellationToken cancellationToken) =>
        store.PutAsync(key, value, condition, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.DeleteAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> DeleteAsync(this IStore store, string key, CancellationToken cancellationToken) =>
        store.DeleteAsync(key, WriteCondition.None, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.DeleteAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> DeleteAsync(this IStore store, string key, WriteCondition condition, CancellationToken cancellationToken) =>
        store.DeleteAsync(key, condition, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.GetOutcomeAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<OutcomeResult> GetOutcomeAsync(this IStore store, string key, RequestId requestId, CancellationToken cancellationToken) =>
        store.GetOutcomeAsync(key, requestId, options: null, cancellationToken);

    /// <inheritdoc cref="IStore{T}.GetAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<StoreItem<T>?> GetAsync<T>(this IStore<T> store, string key, CancellationToken cancellationToken) =>
        store.GetAsync(key, options: null, cancellationToken);

    /// <inheritdoc cref="IStore{T}.PutAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> PutAsync<T>(this IStore<T> store, string key, T value, CancellationToken cancellationToken) =>
        store.PutAsync(key, value, WriteCondition.None, options: null, cancellationToken);

    /// <inheritdoc cref="IStore{T}.PutAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> PutAsync<T>(
        this IStore<T> store, string key, T value, WriteCondition condition, CancellationToken cancellationToken) =>
        store.PutAsync(key, value, condition, options: null, cancellationToken);

    /// <inheritdoc cref="IStore{T}.DeleteAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> DeleteAsync<T>(this IStore<T> store, string key, CancellationToken cancellationToken) =>
        store.DeleteAsync(key, WriteCondition.None, options: null, cancellationToken);

    /// <inheritdoc cref="IStore{T}.DeleteAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> DeleteAsync<T>(this IStore<T> store, string key, WriteCondition condition, CancellationToken cancellationToken) =>
        store.DeleteAsync(key, condition, options: null, cancellationToken);

    /// <inheritdoc cref="IStore{T}.UpdateAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<StoreItem<T>?> UpdateAsync<T>(
        this IStore<T> store, string key, Func<StoreItem<T>?, Change<T>> change, CancellationToken cancellationToken) =>
        store.UpdateAsync(key, change, options: null, cancellationToken);

    /// <inheritdoc cref="NearCache.GetAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<StoreItem?> GetAsync(this NearCache cache, string key, CancellationToken cancellationToken) =>
        cache.GetAsync(key, options: null, cancellationToken);

    /// <inheritdoc cref="NearCache{T}.GetAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<StoreItem<T>?> GetAsync<T>(this NearCache<T> cache, string key, CancellationToken cancellationToken) =>
        cache.GetAsync(key, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.PutAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> PutAsync(this IStore store, StoreKey key, string value, CancellationToken cancellationToken) =>
        store.PutAsync(key, value, WriteCondition.None, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.PutAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> PutAsync(
        this IStore store, StoreKey key, string value, WriteCondition condition, CancellationToken cancellationToken) =>
        store.PutAsync(key, value, condition, options: null, cancellationToken);

    /// <inheritdoc cref="StoreExtensions.IncrementAsync(IStore, StoreKey, long, long, long, WriteOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> IncrementAsync(this IStore store, string key, CancellationToken cancellationToken) =>
        store.IncrementAsync(key, by: 1, options: null, cancellationToken: cancellationToken);

    /// <inheritdoc cref="StoreExtensions.IncrementAsync(IStore, StoreKey, long, long, long, WriteOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> IncrementAsync(this IStore store, string key, long by, CancellationToken cancellationToken) =>
        store.IncrementAsync(key, by, options: null, cancellationToken: cancellationToken);

    /// <inheritdoc cref="IStore.ScanAsync"/>
    [OverloadResolutionPriority(-1)]
    public static IAsyncEnumerable<StoreItem> ScanAsync(this IStore store, string prefix, CancellationToken cancellationToken) =>
        store.ScanAsync(prefix, options: null, cancellationToken);

    /// <inheritdoc cref="IStore{T}.ScanAsync"/>
    [OverloadResolutionPriority(-1)]
    public static IAsyncEnumerable<StoreItem<T>> ScanAsync<T>(this IStore<T> store, string prefix, CancellationToken cancellationToken) =>
        store.ScanAsync(prefix, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.DeletePrefixAsync"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<DeletePrefixOutcome> DeletePrefixAsync(this IStore store, string prefix, CancellationToken cancellationToken) =>
        store.DeletePrefixAsync(prefix, options: null, cancellationToken);
}
