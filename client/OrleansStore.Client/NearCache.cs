using System.Runtime.CompilerServices;
using System.Text;
using OrleansStore.Client.Caches;
using OrleansStore.Client.Credentials;

namespace OrleansStore.Client;

/// <summary>An in-process read cache. A watch invalidates changed keys, usually within milliseconds.</summary>
/// <remarks>
/// A cache can be stale, so it serves only eventual and bounded reads and passes all others to the store. It also caches the absence of a record. Safe for
/// concurrent use; create one instance and reuse it. It reads with the credential of its store, so do not share it between callers with different rights.
/// </remarks>
public sealed class NearCache : IAsyncDisposable
{
    private static readonly TimeSpan WatchAgainAfter = TimeSpan.FromSeconds(1);

    // The store limits the rate of refused credentials, and logs them.
    private static readonly TimeSpan WatchAgainAfterRefusal = TimeSpan.FromSeconds(10);

    // The leader gets half of a read's timeout, or this long if none is set. The rest is for the nearest replica, which needs no leader.
    private static readonly TimeSpan DefaultLeaderTimeout = TimeSpan.FromSeconds(2);

    private readonly IStore _store;
    private readonly NearCacheOptions _options;
    private readonly WatchRequest _watched;
    private readonly CacheTable _table;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _watching;
    private long _hits;
    private long _misses;
    private int _isDisposed;

    private NearCache(IStore store, NearCacheOptions options)
    {
        (_store, _options, _table) = (store, options, new CacheTable(options));
        _watched = WatchRequest.ForRange(NamespaceId.Default, Encoding.UTF8.GetBytes(options.Prefix)) with { IncludeValues = false, ReportOutages = true };
        _watching = WatchAsync();
    }

    /// <summary>How many reads were answered without a request of their own.</summary>
    public long Hits => Interlocked.Read(ref _hits);

    /// <summary>How many reads went to the store.</summary>
    public long Misses => Interlocked.Read(ref _misses);

    /// <summary>About how much memory the records take.</summary>
    public long Bytes => _table.Bytes;

    /// <summary>Why the watch is not running; null while it runs.</summary>
    /// <remarks>
    /// If the watch has ended, the cache is empty, passes all reads on, and starts another watch every second, or every 10 s after the
    /// credential or right was refused. If no datacenter serves the watch (<see cref="ErrorCode.Unavailable"/>), the cache keeps its records up to
    /// <see cref="NearCacheOptions.MaxAge"/>, and the watch resumes later.
    /// </remarks>
    public StoreException? WatchFailure { get; private set; }

    internal IStore Store => _store;

    /// <summary>Creates a cache and waits until its watch has started.</summary>
    /// <param name="store">The store, keyspace or namespace. Dispose of the cache before it.</param>
    /// <param name="options">The cache settings; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException">An option is out of its range.</exception>
    /// <exception cref="StoreException">The watch did not begin.</exception>
    public static async ValueTask<NearCache> OpenAsync(IStore store, NearCacheOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(store);
        options ??= new NearCacheOptions();
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.MaxBytes);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.MaxAge, TimeSpan.Zero);
        var cache = new NearCache(store, options);
        try
        {
            await Task.WhenAny(cache._opened.Task, cache._watching).Unwrap().WaitAsync(cancellationToken).ConfigureAwait(false);
            return cache;
        }
        catch
        {
            await cache.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <inheritdoc cref="OpenAsync(IStore, NearCacheOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<NearCache> OpenAsync(IStore store, CancellationToken cancellationToken) => OpenAsync(store, options: null, cancellationToken);

    /// <summary>Reads a record. Concurrent misses of the same key share one request.</summary>
    /// <param name="key">The key.</param>
    /// <param name="options">
    /// Null for an eventual read. A bounded read keeps its bound even if the watch fails, because the age counts from the request to the leader.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The record, or null if it does not exist. Callers share the value and must not modify it.</returns>
    /// <exception cref="StoreException">The key was not cached, and the store did not respond in time.</exception>
    public async ValueTask<StoreItem?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= ReadOptions.Eventual;
        if (FindMaxAge(key, options) is not { } maxAge || _table.Take(key, maxAge, out var isNew) is not { } entry)
        {
            Interlocked.Increment(ref _misses);
            return await _store.GetAsync(key, options, cancellationToken).ConfigureAwait(false);
        }

        var leaderTimeout = options.Timeout / 2 ?? DefaultLeaderTimeout;
        Task answered = isNew ? FillAsync(entry, leaderTimeout, cancellationToken)
            : entry.Answer.Task.WaitAsync(leaderTimeout, _options.Time, cancellationToken);
        try
        {
            await answered.ConfigureAwait(false);
            if (await entry.Answer.Task.ConfigureAwait(false) is (true, var item))
            {
                Interlocked.Increment(ref isNew ? ref _misses : ref _hits);
                return item;
            }
        }
        catch (Exception reason) when (reason is TimeoutException or StoreException { IsTransient: true })
        {
            // The leader is unreachable. The read below needs no leader, and fails only if no replica responds.
        }

        Interlocked.Increment(ref _misses);
        return await _store.GetAsync(key, options with { Timeout = options.Timeout / 2 }, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Removes a key from the cache at once. Call it after a write that the next read must see.</summary>
    public void Invalidate(StoreKey key) => _table.Remove(key);

    /// <summary>Ends the watch and empties the cache. Later reads go to the store.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            using var stop = _stop;
            await stop.CancelAsync().ConfigureAwait(false);
            await _watching.ConfigureAwait(false);
        }
    }

    /// <returns>Null for a read that no cache may answer.</returns>
    private TimeSpan? FindMaxAge(StoreKey key, ReadOptions options) => key.IsDefault || !_watched.Range.Contains(key) ? null : options switch
    {
        { Revision: not null } or { Seen: not null } => null,
        { Consistency: ReadConsistency.Eventual } => _options.MaxAge,
        { Consistency: ReadConsistency.Bounded } =>
            TimeSpan.FromTicks(Math.Min(_options.MaxAge.Ticks, (options.MaxStaleness ?? ReadOptions.DefaultStaleness).Ticks)),
        _ => null,
    };

    // The read is linearizable because a lagging replica could return a value that the watch has already invalidated. No later event would remove it.
    private async Task FillAsync(CacheTable.Entry entry, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var (isRead, item) = (false, (StoreItem?)null);
        try
        {
            item = await _store.GetAsync(entry.Key, new ReadOptions { Consistency = ReadConsistency.Linearizable, Timeout = timeout }, cancellationToken)
                .ConfigureAwait(false);
            isRead = true;
        }
        finally
        {
            _table.Fill(entry, isRead, item);
        }
    }

    private async Task WatchAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await foreach (var received in _store.WatchAsync(_watched, _stop.Token).ConfigureAwait(false))
                {
                    Take(received);
                }
            }
            catch (StoreException reason) when (_opened.Task.IsCompleted)
            {
                WatchFailure = reason;
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
            finally
            {
                _table.Reset(isOpen: false);
            }

            var pause = WatchFailure is { } failure && AccessRefusal.Is(failure) ? WatchAgainAfterRefusal : WatchAgainAfter;
            await Task.Delay(pause, _options.Time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Take(WatchEvent received)
    {
        WatchFailure = received.Kind == WatchEventKind.Unavailable
            ? new StoreException(ErrorCode.Unavailable, received.Detail ?? "No datacenter serves the watch now.", isTransient: true)
            : null;
        if (received.Kind == WatchEventKind.Open)
        {
            _table.Reset(isOpen: true);
            _opened.TrySetResult();
        }

        foreach (var change in received.Changes?.Changes ?? [])
        {
            _table.Remove(change.Key);
        }
    }
}
