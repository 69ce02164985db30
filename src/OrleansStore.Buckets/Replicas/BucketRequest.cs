namespace OrleansStore.Buckets.Replicas;

/// <summary>Something a client wants of a bucket. Immutable.</summary>
/// <param name="Deadline">When the client stops waiting, by the clock of this process. A request whose time is up is dropped before it is proposed.</param>
public abstract record BucketRequest(MonotonicTime Deadline)
{
    /// <summary>What a replica must have applied before it answers an eventual read, so that its client sees what it has seen; <see cref="LogIndex.None"/> for nothing.</summary>
    public LogIndex After { get; init; }

    /// <summary>Whether the keyspace has used up its quota, so that the bucket refuses a write that makes it larger. The bucket decides, because only it knows a repeated write from a new one.</summary>
    public bool IsOverQuota { get; init; }
}
