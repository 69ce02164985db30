using Orleans.Concurrency;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Routing;

/// <summary>Exposes this silo's router to remote callers. Requests wait inside the router, so one activation handles many concurrently.</summary>
[StatelessWorker, Reentrant]
internal sealed class RouterGrain(IStoreRouter router) : RouterCalls, IRouterGrain
{
    protected override IStoreRouter Router => router;
}
