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

    /// <summary>Performs the request on a router that has no envelope: a silo of release 0.2, or a router that an application implemented.</summary>
    /// <remarks>Only the operations that release 0.2 had override this.</remarks>
    internal virtual ValueTask<RouterAnswer<TResult>> SendWithoutEnvelopeAsync(IStoreRouter router, TimeSpan timeout) =>
        new(new RouterAnswer<TResult> { Refusal = ErrorCode.NotUpgraded, Detail = $"The router does not support {GetType().Name}. Upgrade the silos first." });
}
