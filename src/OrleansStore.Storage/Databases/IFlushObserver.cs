namespace OrleansStore.Storage.Databases;

/// <summary>Receives the outcome of each bucket's change in a flush, before the appends are reported. Called by the log's loop.</summary>
internal interface IFlushObserver
{
    /// <summary>The change is durable.</summary>
    void OnDurable(BucketChange change);

    /// <summary>The writer was superseded. Its change either had no effect or precedes all writes of the newer writer.</summary>
    void OnFenced(ReplicaWriter writer);
}
