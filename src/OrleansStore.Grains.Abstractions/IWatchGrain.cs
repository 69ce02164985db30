namespace OrleansStore.Grains.Abstractions;

/// <summary>
/// One watch of one caller, with a random grain key. Orleans keeps the state of an enumeration in the activation, so the activation must not be shared with
/// other callers.
/// </summary>
[Alias("orleansstore.token-watch")]
internal interface IWatchGrain : IGrainWithGuidKey
{
    /// <inheritdoc cref="IStoreRouter.WatchAsync"/>
    [Alias("watch")]
    IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchAsync(
        SecretToken token, string keyspace, [Immutable] WatchRequest request, CancellationToken cancellationToken = default);
}
