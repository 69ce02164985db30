namespace OrleansStore.Storage;

/// <summary>Receives the log's notifications. The engine implements it and posts each notification to the mailbox of its bucket.</summary>
/// <remarks>Called on the log's scheduler, never concurrently. Implementations must only enqueue, and must not block or throw.</remarks>
public interface ILogCompletions
{
    /// <summary>Reports the outcome of one append. For each bucket, the calls come in the order of the appends.</summary>
    void OnCompleted(in AppendCompletion completion);

    /// <summary>
    /// Signals that all appends of a batch have been reported. Called after one or more calls of <see cref="OnCompleted"/> and before the next write. Work that
    /// those completions trigger can be deferred until this call.
    /// </summary>
    void OnBatchEnd();

    /// <summary>A batch became durable; called before its appends are reported. Only for measurements.</summary>
    /// <param name="waited">How long the first append of the batch waited for the previous batch to finish.</param>
    /// <param name="took">How long writing and syncing took.</param>
    void OnWritten(TimeSpan waited, TimeSpan took)
    {
    }

    /// <summary>Signals that the queue has capacity again after an append was throttled.</summary>
    void OnCapacity();

    /// <summary>
    /// Signals that another process opened a newer writer of this replica, so this activation must stop. Each of its pending appends fails with its own
    /// completion.
    /// </summary>
    void OnFenced(BucketId bucket, WriterEpoch writer);

    /// <summary>
    /// Signals that the storage has failed permanently. Called once, before the failed appends are reported. All replicas on the storage stop voting and
    /// serving (invariant "a failed fsync is final").
    /// </summary>
    void OnFailed(StoreException reason);
}
