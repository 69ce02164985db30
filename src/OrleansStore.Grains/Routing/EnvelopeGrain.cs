using Orleans.Concurrency;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Routing;

/// <summary>Passes the requests in an envelope from remote callers to this silo's router.</summary>
[StatelessWorker, Reentrant]
internal sealed class EnvelopeGrain(IStoreRouter router) : Grain, IEnvelopeGrain
{
    public ValueTask<RouterAnswer<TResult>> ExecuteAsync<TResult>(RouterRequest<TResult> request, TimeSpan timeout)
        where TResult : class => router.InKeyspace(this.GetPrimaryKeyString()).ExecuteAsync(request, timeout);
}
