using System.Collections.Concurrent;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Routing.Sessions;

/// <summary>The sessions of this router with all buckets, each made at first use. Safe for concurrent use.</summary>
/// <remarks>Users never share a session. Otherwise one could reach the writes of another by changing the sequence number of its own id.</remarks>
internal sealed class SessionPools(RouterOptions options, IRandomSource random, RouterMetrics metrics)
{
    private readonly ConcurrentDictionary<uint, SessionPool> _anonymous = new();
    private readonly ConcurrentDictionary<PoolKey, SessionPool> _ofUsers = new();

    // All users share one allowance for each bucket, or many users would fill its table of sessions.
    private readonly ConcurrentDictionary<uint, RateLimiter> _allowances = new();
    private readonly Lock _sweepLock = new();
    private int _sweepAtCount = 1024;

    /// <summary>Creates the limit for new sessions with one bucket, which remembers each until its idle timeout.</summary>
    public static RateLimiter CreateAllowance(RouterOptions options) => new(1, options.SessionInterval, options.MaxSessionsPerBucket);

    /// <summary>Returns the pool for the callers that are not authenticated.</summary>
    public SessionPool Of(BucketId bucket) => _anonymous.TryGetValue(bucket.Number, out var existing)
        ? existing
        : _anonymous.GetOrAdd(bucket.Number, new SessionPool(default, CreateAllowance(options), options, random, metrics));

    public SessionPool Of(BucketId bucket, RequestScope scope, MonotonicTime now)
    {
        if (scope.UserId == 0)
        {
            return Of(bucket);
        }

        if (_ofUsers.TryGetValue(new(scope.UserId, bucket.Number), out var existing))
        {
            return existing;
        }

        RemoveIdlePools(now);
        var allowance = _allowances.GetOrAdd(bucket.Number, static (_, options) => CreateAllowance(options), options);
        return _ofUsers.GetOrAdd(new(scope.UserId, bucket.Number), new SessionPool(scope, allowance, options, random, metrics));
    }

    // Users come and go. A write that still uses a removed pool is not affected, and the user's next write makes a new session.
    private void RemoveIdlePools(MonotonicTime now)
    {
        lock (_sweepLock)
        {
            if (_ofUsers.Count < _sweepAtCount)
            {
                return;
            }

            foreach (var entry in _ofUsers)
            {
                if (entry.Value.IsIdle(now))
                {
                    _ofUsers.TryRemove(entry);
                }
            }

            _sweepAtCount = Math.Max(_sweepAtCount, 2 * _ofUsers.Count);
        }
    }

    private readonly record struct PoolKey(ulong UserId, uint Bucket);
}
