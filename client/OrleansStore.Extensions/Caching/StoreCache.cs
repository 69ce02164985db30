using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansStore.Client;
using OrleansStore.Extensions.Names;

namespace OrleansStore.Extensions.Caching;

/// <summary>Keeps each cache entry in a record that the store expires. The synchronous methods, which the interface requires, block their thread.</summary>
internal sealed partial class StoreCache(IStore store, IOptions<StoreCacheOptions> settings, ILogger<StoreCache>? logger = null, TimeProvider? time = null)
    : IDistributedCache
{
    private readonly IStore _store = settings.Value.Keyspace is { } keyspace ? store.InKeyspace(keyspace) : store;
    private readonly string _prefix = settings.Value.KeyPrefix;
    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly ILogger _logger = logger ?? NullLogger<StoreCache>.Instance;

    public byte[]? Get(string key) => GetAsync(key).GetAwaiter().GetResult();

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) => SetAsync(key, value, options).GetAwaiter().GetResult();

    public void Refresh(string key) => RefreshAsync(key).GetAwaiter().GetResult();

    public void Remove(string key) => RemoveAsync(key).GetAwaiter().GetResult();

    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default)
    {
        if (await ReadAsync(key, token).ConfigureAwait(false) is not { } item)
        {
            return null;
        }

        try
        {
            await RenewAsync(item, token).ConfigureAwait(false);
        }
        catch (StoreException error)
        {
            // A store that is full refuses writes but still serves reads. The next read tries again.
            LogNotRenewed(error.Code, error.Message);
        }

        return item.Value.ToArray();
    }

    public async Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        ArgumentNullException.ThrowIfNull(options);
        var now = _time.GetUtcNow();
        var lifetime = EntryLifetime.Of(options, now);
        var put = Operation.Put(KeyOf(key), value, lifetime.ContentType, lifetime.ExpiryAt(now));
        await _store.CommitAsync(new Transaction([], [put], StoreLimits.MaxValueBytes), options: null, token).ConfigureAwait(false);
    }

    public async Task RefreshAsync(string key, CancellationToken token = default)
    {
        if (await ReadAsync(key, token).ConfigureAwait(false) is { } item)
        {
            await RenewAsync(item, token).ConfigureAwait(false);
        }
    }

    public async Task RemoveAsync(string key, CancellationToken token = default) =>
        await _store.DeleteAsync(KeyOf(key), cancellationToken: token).ConfigureAwait(false);

    private ValueTask<StoreItem?> ReadAsync(string key, CancellationToken token) => _store.GetAsync(KeyOf(key), options: null, token);

    private async ValueTask RenewAsync(StoreItem item, CancellationToken token)
    {
        var (lifetime, now) = (EntryLifetime.Parse(item.ContentType), _time.GetUtcNow());
        if (!lifetime.NeedsRenewal(item.ExpiresAt, now))
        {
            return;
        }

        // The guard keeps a renewal from restoring an entry that another caller has replaced or removed since the read.
        var put = Operation.Put(item.Key, item.Value, item.ContentType, lifetime.ExpiryAt(now));
        var transaction = new Transaction([Guard.RevisionIn(item.Key, item.Revision)], [put], StoreLimits.MaxValueBytes);
        await _store.CommitAsync(transaction, options: null, token).ConfigureAwait(false);
    }

    private StoreKey KeyOf(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return StoreKey.FromText(_prefix + BoundedName.Of(key));
    }

    [LoggerMessage(1, LogLevel.Warning, "The sliding expiration of a cache entry was not renewed ({Code}): {Reason}")]
    private partial void LogNotRenewed(ErrorCode code, string reason);
}
