using Orleans.Concurrency;
using Orleans.Placement;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Access;

namespace OrleansStore.Grains.Routing;

/// <summary>One watch of a caller with a token.</summary>
[Reentrant]
[PreferLocalPlacement]
internal sealed class TokenWatchGrain(IStoreRouter router, ClusterClientGate gate, TimeProvider time) : WatchCalls(gate, time), ITokenWatchGrain
{
    public IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchAsync(
        SecretToken token, string keyspace, WatchRequest request, CancellationToken cancellationToken) =>
        RunAsync(router.InKeyspace(keyspace).WithToken(token.Reveal()), request, cancellationToken);
}
