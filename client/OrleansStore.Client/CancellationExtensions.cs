using System.Collections.Immutable;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Overloads that take a cancellation token in place of the options: <c>store.GetAsync(key, cancellationToken)</c>.</summary>
public static class CancellationExtensions
{
    /// <inheritdoc cref="IStore.GetAsync"/>
    public static ValueTask<StoreItem?> GetAsync(this IStore store, StoreKey key, CancellationToken cancellationToken) =>
        NotNull(store).GetAsync(key, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.PutAsync"/>
    public static ValueTask<WriteOutcome> PutAsync(this IStore store, StoreKey key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken) =>
        NotNull(store).PutAsync(key, value, WriteCondition.None, cancellationToken: cancellationToken);

    /// <inheritdoc cref="IStore.PutAsync"/>
    public static ValueTask<WriteOutcome> PutAsync(
        this IStore store, StoreKey key, ReadOnlyMemory<byte> value, WriteCondition condition, CancellationToken cancellationToken) =>
        NotNull(store).PutAsync(key, value, condition, contentType: null, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.DeleteAsync"/>
    public static ValueTask<WriteOutcome> DeleteAsync(this IStore store, StoreKey key, CancellationToken cancellationToken) =>
        NotNull(store).DeleteAsync(key, WriteCondition.None, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.DeleteAsync"/>
    public static ValueTask<WriteOutcome> DeleteAsync(this IStore store, StoreKey key, WriteCondition condition, CancellationToken cancellationToken) =>
        NotNull(store).DeleteAsync(key, condition, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.GetOutcomeAsync"/>
    public static ValueTask<OutcomeResult> GetOutcomeAsync(this IStore store, StoreKey key, RequestId requestId, CancellationToken cancellationToken) =>
        NotNull(store).GetOutcomeAsync(key, requestId, options: null, cancellationToken);

    /// <inheritdoc cref="IStore{T}.GetAsync"/>
    public static ValueTask<StoreItem<T>?> GetAsync<T>(this IStore<T> store, StoreKey key, CancellationToken cancellationToken) =>
        NotNull(store).GetAsync(key, options: null, cancellationToken);

    /// <inheritdoc cref="IStore{T}.PutAsync"/>
    public static ValueTask<WriteOutcome> PutAsync<T>(this IStore<T> store, StoreKey key, T value, CancellationToken cancellationToken) =>
        NotNull(store).PutAsync(key, value, WriteCondition.None, options: null, cancellationToken);

    /// <inheritdoc cref="IStore{T}.PutAsync"/>
    public static ValueTask<WriteOutcome> PutAsync<T>(
        this IStore<T> store, StoreKey key, T value, WriteCondition condition, CancellationToken cancellationToken) =>
        NotNull(store).PutAsync(key, value, condition, options: null, cancellationToken);

    /// <inheritdoc cref="IStore{T}.DeleteAsync"/>
    public static ValueTask<WriteOutcome> DeleteAsync<T>(this IStore<T> store, StoreKey key, CancellationToken cancellationToken) =>
        NotNull(store).DeleteAsync(key, WriteCondition.None, options: null, cancellationToken);

    /// <inheritdoc cref="IStore{T}.DeleteAsync"/>
    public static ValueTask<WriteOutcome> DeleteAsync<T>(this IStore<T> store, StoreKey key, WriteCondition condition, CancellationToken cancellationToken) =>
        NotNull(store).DeleteAsync(key, condition, options: null, cancellationToken);

    /// <inheritdoc cref="IStore{T}.UpdateAsync"/>
    public static ValueTask<StoreItem<T>?> UpdateAsync<T>(
        this IStore<T> store, StoreKey key, Func<StoreItem<T>?, Change<T>> change, CancellationToken cancellationToken) =>
        NotNull(store).UpdateAsync(key, change, options: null, cancellationToken);

    /// <inheritdoc cref="NearCache.GetAsync"/>
    public static ValueTask<StoreItem?> GetAsync(this NearCache cache, StoreKey key, CancellationToken cancellationToken) =>
        NotNull(cache).GetAsync(key, options: null, cancellationToken);

    /// <inheritdoc cref="NearCache{T}.GetAsync"/>
    public static ValueTask<StoreItem<T>?> GetAsync<T>(this NearCache<T> cache, StoreKey key, CancellationToken cancellationToken) =>
        NotNull(cache).GetAsync(key, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.CommitAsync"/>
    public static ValueTask<WriteOutcome> CommitAsync(this IStore store, Transaction transaction, CancellationToken cancellationToken) =>
        NotNull(store).CommitAsync(transaction, options: null, cancellationToken);

    /// <inheritdoc cref="IStore.ScanAsync"/>
    public static IAsyncEnumerable<StoreItem> ScanAsync(this IStore store, CancellationToken cancellationToken) =>
        NotNull(store).ScanAsync(options: null, cancellationToken);

    /// <inheritdoc cref="IStore{T}.ScanAsync"/>
    public static IAsyncEnumerable<StoreItem<T>> ScanAsync<T>(this IStore<T> store, CancellationToken cancellationToken) =>
        NotNull(store).ScanAsync(options: null, cancellationToken);

    /// <inheritdoc cref="IStore.DeletePrefixAsync"/>
    public static ValueTask<DeletePrefixOutcome> DeletePrefixAsync(this IStore store, ReadOnlyMemory<byte> prefix, CancellationToken cancellationToken) =>
        NotNull(store).DeletePrefixAsync(prefix, options: null, cancellationToken);

    /// <inheritdoc cref="HttpStore.ListKeyspacesAsync"/>
    public static ValueTask<ImmutableArray<StoreKeyspace>> ListKeyspacesAsync(this HttpStore store, CancellationToken cancellationToken) =>
        NotNull(store).ListKeyspacesAsync(options: null, cancellationToken);

    /// <inheritdoc cref="HttpStore.CreateKeyspaceAsync"/>
    public static ValueTask<StoreKeyspace> CreateKeyspaceAsync(this HttpStore store, string name, CancellationToken cancellationToken) =>
        NotNull(store).CreateKeyspaceAsync(name, options: null, cancellationToken);

    /// <inheritdoc cref="HttpStore.MeasureKeyspaceAsync"/>
    public static ValueTask<StoreKeyspace> MeasureKeyspaceAsync(this HttpStore store, string name, CancellationToken cancellationToken) =>
        NotNull(store).MeasureKeyspaceAsync(name, options: null, cancellationToken);

    /// <inheritdoc cref="HttpStore.DeleteKeyspaceAsync"/>
    public static ValueTask<bool> DeleteKeyspaceAsync(this HttpStore store, string name, CancellationToken cancellationToken) =>
        NotNull(store).DeleteKeyspaceAsync(name, options: null, cancellationToken);

    /// <inheritdoc cref="HttpStore.GetTopologyAsync"/>
    public static ValueTask<StoreTopology> GetTopologyAsync(this HttpStore store, CancellationToken cancellationToken) =>
        NotNull(store).GetTopologyAsync(options: null, cancellationToken);

    /// <inheritdoc cref="HttpStore.GetVersionAsync"/>
    public static ValueTask<StoreVersion> GetVersionAsync(this HttpStore store, CancellationToken cancellationToken) =>
        NotNull(store).GetVersionAsync(options: null, cancellationToken);
}
