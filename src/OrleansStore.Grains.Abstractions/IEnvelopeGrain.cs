namespace OrleansStore.Grains.Abstractions;

/// <summary>The router of a silo for requests in an envelope, as a stateless worker. The grain key is the name of the keyspace.</summary>
/// <remarks>It is a grain of its own, so that during an upgrade Orleans places it only on silos that have it.</remarks>
[Alias("orleansstore.envelope")]
internal interface IEnvelopeGrain : IGrainWithStringKey
{
    /// <inheritdoc cref="IStoreRouter.ExecuteAsync"/>
    [Alias("execute")]
    [ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<TResult>> ExecuteAsync<TResult>([Immutable] RouterRequest<TResult> request, TimeSpan timeout)
        where TResult : class;
}
