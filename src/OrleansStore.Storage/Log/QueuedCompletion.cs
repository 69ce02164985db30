namespace OrleansStore.Storage.Log;

/// <summary>An action to take once a batch is durable: report an append, or release a caller that is waiting for all earlier appends.</summary>
internal readonly record struct QueuedCompletion(BucketId Bucket, WriterEpoch Writer, ulong Token, TaskCompletionSource? Barrier);
