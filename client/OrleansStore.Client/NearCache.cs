using System.Runtime.CompilerServices;
using System.Text;
using OrleansStore.Client.Caches;

namespace OrleansStore.Client;

/// <summary>Answers reads from the memory of this process. A watch removes what changes, usually within milliseconds.</summary>
/// <remarks>A cache is late by its nature, so it answers only eventual and bounded reads, and passes all others on. It also remembers that a key has no record. Safe for concurrent use; make one and keep it.</remarks>
public sealed class NearCache : IAsyncDisposable
{
    private static readonly TimeSpan WatchAgainAfter = TimeSpan.FromSeconds(1);

    // Half of a read's time, or this, goes to the leader. The rest is for the replica nearby, which answers without one.
    private static readonly TimeSpan LeaderPatience = TimeSpan.FromSeconds(2);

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
    /// If the watch has ended, the cache is empty, passes all reads on, and starts another watch every second. If no datacenter serves the watch
    /// (<see cref="ErrorCode.Unavailable"/>), the cache keeps its records up to <see cref="NearCacheOptions.MaxAge"/>, and the watch resumes later.
    /// </remarks>
    public StoreException? WatchFailure { get; private set; }

    /// <summary>Makes a cache and waits until its watch has begun.</summary>
    /// <param name="store">The store, keyspace or namespace. Dispose of the cache before it.</param>
    /// <param name="options">What is kept; null for the defaults.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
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

    /// <summary>Reads a record. Callers who miss the same key at the same time share one request.</summary>
    /// <param name="key">The key.</param>
    /// <param name="options">Null for an eventual read. A bounded one keeps its bound whatever the watch does: the age counts from when the leader was asked.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>Null where there is no record. Callers share the value, and must not change it.</returns>
    /// <exception cref="StoreException">The store had to be asked, and did not answer in time.</exception>
    public async ValueTask<StoreItem?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= ReadOptions.Eventual;
        if (FindMaxAge(key, options) is not { } maxAge || _table.Take(key, maxAge, out var isNew) is not { } entry)
        {
            Interlocked.Increment(ref _misses);
            return await _store.GetAsync(key, options, cancellationToken).ConfigureAwait(false);
        }

        var patience = options.Timeout / 2 ?? LeaderPatience;
        Task answered = isNew ? FillAsync(entry, patience, cancellationToken) : entry.Answer.Task.WaitAsync(patience, _options.Time, cancellationToken);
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
            // No leader answers. The read below needs none, and fails in its turn if nobody does.
        }

        Interlocked.Increment(ref _misses);
        return await _store.GetAsync(key, options with { Timeout = options.Timeout / 2 }, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Forgets a key at once. Call it after a write that the next read must see.</summary>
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
        { Consistency: ReadConsistency.Bounded } => TimeSpan.FromTicks(Math.Min(_options.MaxAge.Ticks, (options.MaxStaleness ?? ReadOptions.DefaultStaleness).Ticks)),
        _ => null,
    };

    // Linearizable: a replica that lags could show what the watch has already told as changed, and no later event would remove it.
    private async Task FillAsync(CacheTable.Entry entry, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var (isRead, item) = (false, (StoreItem?)null);
        try
        {
            item = await _store.GetAsync(entry.Key, new ReadOptions { Consistency = ReadConsistency.Linearizable, Timeout = timeout }, cancellationToken).ConfigureAwait(false);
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
                await foreach (var told in _store.WatchAsync(_watched, _stop.Token).ConfigureAwait(false))
                {
                    Take(told);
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

            await Task.Delay(WatchAgainAfter, _options.Time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Take(WatchEvent told)
    {
        WatchFailure = told.Kind == WatchEventKind.Unavailable
            ? new StoreException(ErrorCode.Unavailable, told.Detail ?? "No datacenter serves the watch now.", isTransient: true)
            : null;
        if (told.Kind == WatchEventKind.Open)
        {
            _table.Reset(isOpen: true);
            _opened.TrySetResult();
        }

        foreach (var change in told.Changes?.Changes ?? [])
        {
            _table.Remove(change.Key);
        }
    }
}
