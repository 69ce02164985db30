using OrleansStore.Client;
using OrleansStore.Contract.Jobs;
using OrleansStore.Names;
using OrleansStore.Queues.Records;

namespace OrleansStore.Queues;

/// <summary>A queue within one round of <c>TransactAsync</c>. Its jobs exist only if the round commits.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
public sealed class QueueTransaction<T>
{
    private readonly StoredQueue _queue;
    private readonly JobValues<T> _values;
    private readonly StoreTransaction _transaction;

    internal QueueTransaction(StoredQueue queue, JobValues<T> values, StoreTransaction transaction) =>
        (_queue, _values, _transaction) = (queue, values, transaction.In(queue.Store));

    private RoundJobs Round => RoundJobs.Of(_transaction, _queue);

    /// <summary>Adds a job.</summary>
    /// <param name="value">The value. It is serialized at once, and its JSON has at most 128 KiB.</param>
    /// <param name="delay">How long the job waits after the commit, by the clock of the store; at most 100 years. A negative delay counts as none.</param>
    /// <exception cref="ArgumentException">The value or the delay is too large, or the round writes too many keys.</exception>
    public void Enqueue(T value, TimeSpan delay = default) => Round.Add(_transaction, _values.CreateStep(_queue, value, id: null, delay));

    /// <summary>Adds a job, unless one with the same id is waiting for its first attempt.</summary>
    /// <param name="value">The value. It is serialized at once, and its JSON has at most 128 KiB.</param>
    /// <param name="delay">How long the job waits after the commit, by the clock of the store; at most 100 years. A negative delay counts as none.</param>
    /// <param name="id">Any text of 1 to 256 bytes; null to add the job in any case.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>False if such a job is waiting. That job keeps its value and its time.</returns>
    /// <exception cref="ArgumentException">The value, the delay or the id is too large, or the round writes too many keys.</exception>
    public ValueTask<bool> EnqueueAsync(T value, TimeSpan delay = default, string? id = null, CancellationToken cancellationToken = default) =>
        _transaction.Track(TryAddAsync(() => _values.CreateStep(_queue, value, id, delay), cancellationToken));

    /// <summary>Deletes the job with an id that waits for its first attempt. Returns false if there is none.</summary>
    /// <remarks>If the round commits, that job has not started and never will.</remarks>
    public ValueTask<bool> CancelAsync(string id, CancellationToken cancellationToken = default) =>
        _transaction.Track(TryAddAsync(() => new JobStep(QueueAction.Cancel, LayerName.CheckId(id)), cancellationToken));

    private async ValueTask<bool> TryAddAsync(Func<JobStep> createStep, CancellationToken cancellationToken) =>
        await Round.TryAddAsync(_transaction, createStep(), cancellationToken).ConfigureAwait(false);
}
