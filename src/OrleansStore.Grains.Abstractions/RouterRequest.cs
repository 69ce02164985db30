namespace OrleansStore.Grains.Abstractions;

/// <summary>
/// The envelope of a request that has no method of its own in <see cref="IStoreRouter"/>. The store's client library creates these requests; a router that
/// decorates another one only passes them on.
/// </summary>
/// <typeparam name="TResult">The type of the result.</typeparam>
[GenerateSerializer, Immutable, Alias("orleansstore.request`1")]
public abstract record RouterRequest<TResult>
    where TResult : class
{
    private protected RouterRequest()
    {
    }
}
