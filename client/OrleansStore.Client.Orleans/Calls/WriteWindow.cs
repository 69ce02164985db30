using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Limits the bytes of the writes that a client has in flight to a cluster, and admits the others in order. Safe for concurrent use.</summary>
/// <remarks>
/// Orleans queues messages without a limit, and also sends those whose callers have given up. Once that queue is longer than an attempt, every retry only
/// adds to it.
/// </remarks>
internal sealed class WriteWindow(RetryLoop retries)
{
    /// <summary>It exceeds the largest transaction.</summary>
    public const int MaxBytes = 16 << 20;

    /// <summary>Smaller writes are not counted, so that they never wait behind large ones.</summary>
    public const int MinCountedBytes = 4 << 10;

    private readonly Lock _lock = new();
    private readonly LinkedList<(int Bytes, TaskCompletionSource Turn)> _waiting = new();
    private int _bytes;

    /// <summary>Runs a write when the window has room for it.</summary>
    /// <param name="bytes">Its size.</param>
    /// <param name="timeout">The timeout of the call, including the wait; null for the client's default.</param>
    /// <param name="write">Sends the write with the time that is left.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: there was no room in time, and nothing was sent.</exception>
    public async ValueTask<T> RunAsync<T>(int bytes, TimeSpan? timeout, Func<TimeSpan?, ValueTask<T>> write, CancellationToken cancellationToken)
    {
        var place = Enter(bytes);
        try
        {
            return await write(place is null ? timeout : await WaitAsync(place.Value.Turn.Task, timeout ?? retries.Options.Timeout, cancellationToken));
        }
        finally
        {
            Leave(bytes, place);
        }
    }

    private async Task<TimeSpan> WaitAsync(Task turn, TimeSpan timeout, CancellationToken cancellationToken)
    {
        // A write that is sent just before its deadline would take the room of another, and end with an unknown outcome.
        var (started, kept) = (retries.Time.GetTimestamp(), TimeSpan.FromTicks(Math.Min(retries.Options.AttemptTimeout.Ticks, timeout.Ticks / 2)));
        using var deadline = new CancellationTokenSource(timeout - kept, retries.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            await turn.WaitAsync(either.Token);
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new StoreException(
                ErrorCode.Throttled,
                $"The write was not sent, because this client still had {MaxBytes >> 20} MiB of earlier writes in flight. Repeat it, or start fewer at a time.",
                isTransient: true);
        }

        return TimeSpan.FromTicks(Math.Max(kept.Ticks, (timeout - retries.Time.GetElapsedTime(started)).Ticks));
    }

    /// <summary>Returns the place of a write in the queue, or null if it may be sent at once.</summary>
    private LinkedListNode<(int Bytes, TaskCompletionSource Turn)>? Enter(int bytes)
    {
        lock (_lock)
        {
            if (_waiting.Count > 0 || _bytes + bytes > MaxBytes)
            {
                return _waiting.AddLast((bytes, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)));
            }

            _bytes += bytes;
            return null;
        }
    }

    private void Leave(int bytes, LinkedListNode<(int Bytes, TaskCompletionSource Turn)>? place)
    {
        lock (_lock)
        {
            if (place?.List is null)
            {
                _bytes -= bytes;
            }
            else
            {
                _waiting.Remove(place);
            }

            while (_waiting.First is { Value: var next } && _bytes + next.Bytes <= MaxBytes)
            {
                _waiting.RemoveFirst();
                _bytes += next.Bytes;
                next.Turn.SetResult();
            }
        }
    }
}
