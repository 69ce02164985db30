using OrleansStore.Client;
using OrleansStore.Contract.Jobs;
using OrleansStore.Queues.Workers;

namespace OrleansStore.Queues;

/// <summary>One attempt at a job. It is valid until its handler returns.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
public sealed class Job<T>
{
    private readonly Claim _claim;

    internal Job(Claim claim, T value) => (_claim, Value) = (claim, value);

    /// <summary>The value that was enqueued.</summary>
    public T Value { get; }

    /// <summary>The id that the caller gave, or a generated one. Several jobs can have the same one after each other.</summary>
    public string Id => _claim.Job.Id;

    /// <summary>Identifies this job. It is the same in all its attempts, so it can be an idempotency key.</summary>
    public string Token => _claim.Job.Token;

    /// <summary>The number of this attempt, from 1.</summary>
    public int Attempt => _claim.Job.Attempt;

    /// <summary>When the job was enqueued, by the clock of that caller.</summary>
    public DateTimeOffset EnqueuedAt => _claim.Job.EnqueuedAt;

    /// <summary>The time of the schedule that this job is for, however late it runs; null if no schedule has added it.</summary>
    public DateTimeOffset? ScheduledFor => _claim.Job.ScheduledFor is { } time ? QueueKeys.ToDate(time) : null;

    /// <summary>Completes the job in a transaction. The writes happen exactly once, however often the job is attempted.</summary>
    /// <param name="work">Reads and writes, as in <c>TransactAsync</c> on the store of the queue. It may run again, so it must have no other effects.</param>
    /// <param name="cancellationToken">Stops waiting for the result. The transaction may still take effect.</param>
    /// <exception cref="StoreException">
    /// As for <c>TransactAsync</c>, or with <see cref="ErrorCode.LockLost"/> if the job was cancelled or taken over. Let it leave the handler.
    /// </exception>
    /// <exception cref="InvalidOperationException">The job is already complete.</exception>
    public Task CompleteAsync(Func<StoreTransaction, Task> work, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return _claim.CompleteAsync(transaction => new ValueTask(work(transaction)), cancellationToken);
    }

    /// <inheritdoc cref="CompleteAsync(Func{StoreTransaction, Task}, CancellationToken)"/>
    public Task CompleteAsync(Action<StoreTransaction> work, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return _claim.CompleteAsync(
            transaction =>
            {
                work(transaction);
                return default;
            },
            cancellationToken);
    }

    /// <inheritdoc cref="CompleteAsync(Func{StoreTransaction, Task}, CancellationToken)"/>
    /// <typeparam name="TTask"><see cref="ValueTask"/>. A parameter of that type would make an async lambda ambiguous.</typeparam>
    public Task CompleteAsync<TTask>(Func<StoreTransaction, TTask> work, CancellationToken cancellationToken = default)
        where TTask : struct, IEquatable<ValueTask>
    {
        ArgumentNullException.ThrowIfNull(work);
        return _claim.CompleteAsync(transaction => (ValueTask)(object)work(transaction), cancellationToken);
    }

    /// <inheritdoc cref="CompleteAsync(Func{StoreTransaction, Task}, CancellationToken)"/>
    /// <remarks>Without these overloads, a lambda that returns a task would count as an action, and the job would be completed before its writes.</remarks>
    public Task CompleteAsync<TResult>(Func<StoreTransaction, ValueTask<TResult>> work, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return _claim.CompleteAsync(async transaction => await work(transaction).ConfigureAwait(false), cancellationToken);
    }
}
