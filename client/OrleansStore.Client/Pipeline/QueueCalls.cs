using OrleansStore.Contract.Jobs;

namespace OrleansStore.Client.Pipeline;

/// <summary>Sends the operations on queues through any view of a store.</summary>
internal static class QueueCalls
{
    /// <summary>Performs an operation. The name of its queue is relative to the view, but the keys of jobs are those of the keyspace.</summary>
    /// <typeparam name="TAnswer">The type that <see cref="QueueCall"/> lists for the operation.</typeparam>
    public static async ValueTask<TAnswer> CallQueueAsync<TAnswer>(this IStore store, QueueCall call, CancellationToken cancellationToken)
    {
        var transport = store is IForwardingStore own ? own.Transport : new CustomStoreTransport(store);
        return QueueJson.Read<TAnswer>(await transport.ExecuteAsync(new Request.Queue(call), cancellationToken).ConfigureAwait(false));
    }
}
