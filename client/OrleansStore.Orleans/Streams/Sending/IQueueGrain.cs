using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams.Sending;

/// <summary>The writer of one queue in a cluster. Its key is the number of the queue and the name of the provider.</summary>
[Alias("orleansstore.streams.queue")]
internal interface IQueueGrain : IGrainWithIntegerCompoundKey
{
    /// <summary>Completes when the batch is durable. A repeated call stores nothing.</summary>
    [Alias("append")]
    Task AppendAsync(Append append, int queueCount);
}
