using Orleans.Concurrency;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Routing;

/// <summary>The counterpart of <see cref="RouterGrain"/> for a keyspace other than the default one.</summary>
[StatelessWorker, Reentrant]
internal sealed class KeyspaceRouterGrain(IStoreRouter router) : RouterCalls, IKeyspaceRouterGrain
{
    protected override IStoreRouter Router => router.InKeyspace(this.GetPrimaryKeyString());
}
