using System.Buffers;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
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
    private readonly IValueSerializer<T> _serializer;
    private readonly StoreTransaction _transaction;

    internal QueueTransaction(StoredQueue queue, IValueSerializer<T> serializer, StoreTransaction transaction) =>
        (_round, _queue, _serializer, _transaction) = (transaction, queue, serializer, transaction.In(queue.Store));

    /// <summary>Adds a job.</summary>
    /// <param name="value">The value. It is serialized at once, and its JSON has at most 128 KiB.</param>
    /// <param name="delay">How long the job waits before it is due, at most 100 years. A negative delay counts as none.</param>
    /// <exception cref="ArgumentException">The value or the delay is too large, or the round writes too many keys.</exception>
    public void Enqueue(T value, TimeSpan delay = default) => _transaction.Then(Create(value, id: null, delay));

    /// <summary>Adds a job, unless one with the same id is waiting for its first attempt.</summary>
    /// <param name="value">The value. It is serialized at once, and its JSON has at most 128 KiB.</param>
    /// <param name="delay">How long the job waits before it is due, at most 100 years. A negative delay counts as none.</param>
    /// <param name="id">Any text of 1 to 256 bytes; null to add the job in any case.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>False if such a job is waiting. That job keeps its value and its time.</returns>
    /// <exception cref="ArgumentException">The value, the delay or the id is too large, or the round writes too many keys.</exception>
    public async ValueTask<bool> EnqueueAsync(T value, TimeSpan delay = default, string? id = null, CancellationToken cancellationToken = default)
    {
        var put = Create(value, id, delay);
        if (id is null)
        {
            _transaction.Then(put);
            return true;
        }

        // Calls of one round may overlap. They read at once, and then take turns, so that each sees the reservations of the others.
        var (reservation, turn) = (_queue.Keys.Reservation(id), Turns.GetValue(_round, static _ => new SemaphoreSlim(1)));
        _ = await _transaction.GetAsync(reservation, cancellationToken).ConfigureAwait(false);
        await turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // A reservation holds the key of its job, so it does not outlive a job that was deleted by hand.
            if (await _transaction.GetAsync(reservation, cancellationToken).ConfigureAwait(false) is { Value.Length: > 0 and <= StoreLimits.MaxKeyBytes } held
                && await _transaction.GetAsync(new StoreKey(NamespaceId.Default, held.Value), cancellationToken).ConfigureAwait(false) is not null)
            {
                return false;
            }

            _transaction.Put(reservation, put.Key.Bytes, "text/plain; charset=utf-8", Timeout.InfiniteTimeSpan);
            _transaction.Then(put);
            return true;
        }
        finally
        {
            turn.Release();
        }
    }

    private Operation Create(T value, string? id, TimeSpan delay)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, StoreLimits.MaxTimeToLive);
        var buffer = new ArrayBufferWriter<byte>();
        _serializer.Serialize(value, buffer);
        if (buffer.WrittenCount > JobRecord.MaxValueBytes)
        {
            throw new ArgumentException(
                $"The job has {buffer.WrittenCount} bytes, and the limit is {JobRecord.MaxValueBytes}. Store its data in a record or file.", nameof(value));
        }

        using var json = JsonDocument.Parse(buffer.WrittenMemory);
        var now = _queue.Clock.GetUtcNow();
        var trace = Activity.Current is { IdFormat: ActivityIdFormat.W3C } span ? span.Id : null;
        return new JobRecord(id ?? Guid.NewGuid().ToString("N"), now, Attempts: 0, json.RootElement, trace, Reserves: id is null ? null : true)
            .PutAt(QueueKeys.New(_queue.Keys.Waiting, delay > TimeSpan.Zero ? now + delay : now));
    }
}
