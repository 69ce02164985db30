using OrleansStore.Service;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Workloads;

/// <summary>Reads a record in changing datacenters while it expires. Once one read has missed it, no later read may find it.</summary>
internal sealed class SimExpiry(SimCluster cluster) : SimUser(cluster)
{
    private const int MaxReads = 30;
    private const int ReadsAfterExpiry = 3;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private ulong _lastMark = 0xF000UL << 32;

    private RequestContext Context => new(Timeout, Principal);

    protected override Task WorkAsync() => RepeatAsync(2_000, async () =>
    {
        var key = StoreKey.FromText($"fleeting-{++_lastMark}");
        var put = Operation.Put(key, SimMarks.ToValue(_lastMark), "text/plain", Expiry.After(TimeSpan.FromMilliseconds(200 + Next(300))));
        if (AnyStore() is { } store
            && await ResultOfAsync(store.WriteAsync(Transaction.Of(put), default, Context, CancellationToken.None).AsTask()) is { Status: WriteStatus.Applied })
        {
            Cluster.Checks.Followers.ObserveWrite(store, [key], FollowerObserver.Expiring);
            await ReadUntilExpiredAsync(key);
        }
    });

    private async Task ReadUntilExpiredAsync(StoreKey key)
    {
        for (var (reads, misses) = (0, 0); reads < MaxReads && misses < ReadsAfterExpiry && !IsStopped; reads++)
        {
            await World.Delay(World.Milliseconds(misses == 0 ? 60 : 1));
            var begun = World.Time;
            if (AnyStore() is { } store && await ResultOfAsync(store.ReadAsync(key, ReadConsistency.Linearizable, Context, CancellationToken.None).AsTask())
                is { Status: ReadStatus.Found or ReadStatus.NotFound } read)
            {
                Cluster.Checks.Followers.ObserveRead(store, [key], begun, FollowerObserver.Expiring);
                if (read.Status == ReadStatus.NotFound)
                {
                    misses++;
                }
                else if (misses > 0)
                {
                    Cluster.Checks.Report(new Violation(VerifiedProperty.Linearizability, $"a read at {begun} found {key}, which an earlier read had missed"));
                }
            }
        }
    }

    /// <returns>Null if no answer came in time.</returns>
    private async Task<T?> ResultOfAsync<T>(Task<StoreReply<T>> call)
        where T : class => await AnswersWithinAsync(call, 2 * Timeout) ? (await call).Result : null;
}
