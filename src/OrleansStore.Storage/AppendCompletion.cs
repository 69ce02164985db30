namespace OrleansStore.Storage;

/// <summary>The outcome of a queued append.</summary>
/// <param name="Bucket">The bucket that the append belongs to.</param>
/// <param name="Writer">The writer that queued it. A later activation ignores the completions of an earlier one.</param>
/// <param name="Token">The token that the caller passed with the append.</param>
/// <param name="Failure">Null if the append is durable. Otherwise the storage failed, and the append may or may not be present after a restart.</param>
public readonly record struct AppendCompletion(BucketId Bucket, WriterEpoch Writer, ulong Token, StoreException? Failure);
