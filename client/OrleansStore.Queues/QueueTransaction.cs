using System.Runtime.CompilerServices;
using OrleansStore.Client;
using OrleansStore.Queues.Records;

namespace OrleansStore.Queues;

/// <summary>A queue within one round of <c>TransactAsync</c>. Its jobs exist only if the round commits.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
public sealed class QueueTransaction<T>
{
    private static readonly ConditionalWeakTable<StoreTransaction, SemaphoreSlim> Turns = [];

    private readonly StoreTransaction _round;
    private readonly StoredQueue _queue;
    private readonly JobValues<T> _values;
    private readonly StoreTransaction _transaction;

    internal QueueTransaction(StoredQueue queue, JobValues<T> values, StoreTransaction transaction) =>
        (_round, _queue, _values, _transaction) = (transaction, queue, values, transaction.In(queue.Store));

    /// <summary>Adds a job.</summary>
    /// <param name="value">The value. It is serialized at once, and its JSON has at most 128 KiB.</param>
    /// <param name="delay">How long the job waits before it is due, at most 100 years. A negative delay counts as none.</param>
    /// <exception cref="ArgumentException">The value or the delay is too large, or the round writes too many keys.</exception>
    public void Enqueue(T value, TimeSpan delay = default) => _transaction.Then(_values.CreateJob(_queue, value, id: null, delay));

    /// <summary>Adds a job, unless one with the same id is waiting for its first attempt.</summary>
    /// <param name="value">The value. It is serialized at once, and its JSON has at most 128 KiB.</param>
    /// <param name="delay">How long the job waits before it is due, at most 100 years. A negative delay counts as none.</param>
    /// <param name="id">Any text of 1 to 256 bytes; null to add the job in any case.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>False if such a job is waiting. That job keeps its value and its time.</returns>
    /// <exception cref="ArgumentException">The value, the delay or the id is too large, or the round writes too many keys.</exception>
    public ValueTask<bool> EnqueueAsync(T value, TimeSpan delay = default, string? id = null, CancellationToken cancellationToken = default) =>
        _transaction.Track(AddAsync(value, delay, id, cancellationToken));

    /// <summary>Deletes the job with an id that waits for its first attempt. Returns false if there is none.</summary>
    /// <remarks>If the round commits, that job has not started and never will.</remarks>
    public ValueTask<bool> CancelAsync(string id, CancellationToken cancellationToken = default)
    {
        return _transaction.Track(UseIdAsync(id, Cancel, cancellationToken));

        bool Cancel(StoreKey reservation, StoreKey? waiting)
        {
            if (waiting is { } key)
            {
                _transaction.Delete(reservation);
                _transaction.Delete(key);
            }

            return waiting is not null;
        }
    }

    private async ValueTask<bool> AddAsync(T value, TimeSpan delay, string? id, CancellationToken cancellationToken)
    {
        var put = _values.CreateJob(_queue, value, id, delay);
        if (id is null)
        {
            _transaction.Then(put);
            return true;
        }

        return await UseIdAsync(id, Add, cancellationToken).ConfigureAwait(false);

        bool Add(StoreKey reservation, StoreKey? waiting)
        {
            if (waiting is null)
            {
                _transaction.Put(reservation, put.Key.Bytes, "text/plain; charset=utf-8", Timeout.InfiniteTimeSpan);
                _transaction.Put(put.Key, put.Value, put.ContentType, Timeout.InfiniteTimeSpan);
            }

            return waiting is null;
        }
    }

    /// <summary>Calls a function with the reservation of an id, and with the key of the job that holds it.</summary>
    private async ValueTask<bool> UseIdAsync(string id, Func<StoreKey, StoreKey?, bool> use, CancellationToken cancellationToken)
    {
        // Calls of one round may overlap. They read at once, and then take turns, so that each sees the reservations of the others.
        var (reservation, turn) = (_queue.Keys.Reservation(id), Turns.GetValue(_round, static _ => new SemaphoreSlim(1)));
        _ = await _transaction.GetAsync(reservation, cancellationToken).ConfigureAwait(false);
        await turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // A reservation holds the key of its job, so it does not outlive a job that was deleted by hand.
            var held = await _transaction.GetAsync(reservation, cancellationToken).ConfigureAwait(false);
            var key = held is null ? null : _queue.Keys.HolderOf(held.Value.Span);
            var job = key is null ? null : await _transaction.GetAsync(key.Value, cancellationToken).ConfigureAwait(false);
            return use(reservation, job is null ? null : key);
        }
        finally
        {
            turn.Release();
        }
    }
}
