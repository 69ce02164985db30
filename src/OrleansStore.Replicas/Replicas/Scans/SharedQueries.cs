using OrleansStore.Service.Paging;
using OrleansStore.Service.Replicas.Calls;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas.Scans;

/// <summary>Lets concurrent scans of the same buckets share their queries for the log ends of a peer. Safe for concurrent use.</summary>
/// <remarks>
/// Invariant: a scan joins only a query that has not been sent yet, because an earlier one may miss a write that was acknowledged before the scan began. That
/// query leaves when the one before it returns, or has been in flight for the longest delay.
/// </remarks>
internal sealed class SharedQueries(SiloCalls calls, Distances distances, TimeProvider time)
{
    // A near peer answers sooner, unless it is overloaded or hangs.
    private static readonly TimeSpan MaxNearDelay = TimeSpan.FromMilliseconds(20);

    // No scan should wait for a second long round trip.
    private static readonly TimeSpan MaxDistantDelay = TimeSpan.FromMilliseconds(2);

    private readonly Lock _gate = new();

    // A key is present while a query delays the next one. The value is that next query, or null if no scan needs one yet.
    private readonly Dictionary<(SiloId Peer, BucketId Last), Query?> _next = [];

    /// <summary>Returns the log ends that a peer had at some time after this call; null if it did not report them.</summary>
    /// <param name="peer">The silo.</param>
    /// <param name="last">The last bucket that is wanted.</param>
    /// <param name="timeout">The least time for which the query waits.</param>
    /// <remarks>Each scan awaits the shared task itself. With <c>Task.WhenAny</c> on that task, all its scans would continue on one thread.</remarks>
    public async Task<LogEndReport?> JoinAsync(SiloId peer, BucketId last, TimeSpan timeout) =>
        await (JoinNext(peer, last, timeout)?.Report ?? SendAsync(peer, last, timeout));

    /// <summary>Returns null if the caller must send a query now.</summary>
    private Query? JoinNext(SiloId peer, BucketId last, TimeSpan timeout)
    {
        lock (_gate)
        {
            if (_next.TryAdd((peer, last), null))
            {
                return null;
            }

            var query = _next[(peer, last)] ??= new Query(longest => SendAsync(peer, last, longest));
            query.Timeout = timeout > query.Timeout ? timeout : query.Timeout;
            return query;
        }
    }

    private async Task<LogEndReport?> SendAsync(SiloId peer, BucketId last, TimeSpan timeout)
    {
        var (hasReleased, delay) = (0, distances.Near.Contains(peer) ? MaxNearDelay : MaxDistantDelay);
        using var timer = time.CreateTimer(Release, null, delay, Timeout.InfiniteTimeSpan);
        try
        {
            return await calls.CallAsync(peer, SiloTopic.LogEnds, SiloScanCodec.EncodeQuery(last), timeout) is (var body, null)
                ? SiloScanCodec.DecodeReport(body, (int)last.Number + 1)
                : null;
        }
        finally
        {
            Release(null);
        }

        void Release(object? state)
        {
            if (Interlocked.Exchange(ref hasReleased, 1) == 0)
            {
                TakeNext(peer, last)?.Release();
            }
        }
    }

    /// <summary>Closes the next query to further scans, and returns it.</summary>
    private Query? TakeNext(SiloId peer, BucketId last)
    {
        lock (_gate)
        {
            if (_next.Remove((peer, last), out var next) && next is not null)
            {
                _next.Add((peer, last), null);
            }

            return next;
        }
    }

    private sealed class Query
    {
        private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Query(Func<TimeSpan, Task<LogEndReport?>> sendAsync) => Report = SendWhenReleasedAsync(sendAsync);

        public Task<LogEndReport?> Report { get; }

        /// <summary>The longest timeout of its scans.</summary>
        public TimeSpan Timeout { get; set; }

        public void Release() => _released.SetResult();

        private async Task<LogEndReport?> SendWhenReleasedAsync(Func<TimeSpan, Task<LogEndReport?>> sendAsync)
        {
            await _released.Task;
            return await sendAsync(Timeout);
        }
    }
}
