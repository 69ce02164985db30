using OrleansStore.Consensus;

namespace OrleansStore.Storage;

/// <summary>The fenced writer of one replica. Used by one turn of its bucket at a time.</summary>
public interface IReplicaLog
{
    /// <summary>The bucket.</summary>
    BucketId Bucket { get; }

    /// <summary>The epoch of this writer, which its completions carry.</summary>
    WriterEpoch Writer { get; }

    /// <summary>
    /// Queues a write. The write is durable once it completes without failure, and must not be acknowledged earlier (invariant "durable before acknowledged").
    /// </summary>
    /// <param name="append">The data to write. The bytes are copied, so the caller can reuse its buffers when the call returns.</param>
    /// <param name="token">An opaque value that is returned in the completion.</param>
    /// <returns>Only <see cref="AppendStatus.Queued"/> is followed by a completion.</returns>
    /// <exception cref="ArgumentException">The append is empty, or alone exceeds <see cref="StorageOptions.MaxBatchBytes"/>.</exception>
    /// <exception cref="Diagnostics.InvariantViolationException">
    /// The entries leave a gap or lie below the compaction point, or no durable snapshot covers a compaction.
    /// </exception>
    AppendStatus TryAppend(in LogAppend append, ulong token);

    /// <summary>Reads durable entries, for a follower that lags behind what the leader keeps in memory.</summary>
    /// <param name="first">The first index wanted.</param>
    /// <param name="end">The index after the last one wanted.</param>
    /// <param name="maxBytes">The limit on the sum of <see cref="Entry.SizeBytes"/>. The first entry is returned even if it exceeds the limit.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <returns>Consecutive entries starting at <paramref name="first"/>, or an empty list if that index was compacted or is not durable yet.</returns>
    /// <exception cref="CorruptionException">Stored bytes are damaged.</exception>
    /// <exception cref="StoreException">Storage failed or was closed.</exception>
    ValueTask<IReadOnlyList<Entry>> ReadEntriesAsync(LogIndex first, LogIndex end, long maxBytes, CancellationToken cancellationToken);

    /// <summary>Closes this writer. Queued appends still become durable, and further appends are refused.</summary>
    void Close();
}
