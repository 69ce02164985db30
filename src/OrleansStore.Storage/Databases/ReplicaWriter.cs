namespace OrleansStore.Storage.Databases;

/// <summary>Identifies one writer of a replica. Every write is conditional on it (invariant "one writer per replica").</summary>
internal readonly record struct ReplicaWriter(BucketId Bucket, WriterEpoch Epoch);
