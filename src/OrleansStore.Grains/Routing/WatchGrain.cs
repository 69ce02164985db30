using Orleans.Concurrency;
using Orleans.Placement;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Access;

namespace OrleansStore.Grains.Routing;

/// <summary>One watch of a caller without a token.</summary>
[Reentrant]
[PreferLocalPlacement]
internal sealed class WatchGrain(IStoreRouter router, ClusterClientGate gate, TimeProvider time) : WatchCalls(gate, time), IWatchGrain
{
    public IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchAsync(WatchRequest request, CancellationToken cancellationToken) =>
        RunAsync(router, request, cancellationToken);

    public IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchInAsync(string keyspace, WatchRequest request, CancellationToken cancellationToken) =>
        RunAsync(router.InKeyspace(keyspace), request, cancellationToken);
}
