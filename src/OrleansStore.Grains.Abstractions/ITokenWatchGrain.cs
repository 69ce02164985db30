namespace OrleansStore.Grains.Abstractions;

/// <summary>The counterpart of <see cref="IWatchGrain"/> for a caller with a token. Silos of release 0.2 lack it, so they never host it.</summary>
[Alias("orleansstore.token-watch")]
internal interface ITokenWatchGrain : IGrainWithGuidKey
{
    /// <inheritdoc cref="IStoreRouter.WatchAsync"/>
    [Alias("watch")]
    IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchAsync(
        SecretToken token, string keyspace, [Immutable] WatchRequest request, CancellationToken cancellationToken = default);
}
