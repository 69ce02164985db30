using System.Collections.Immutable;
using OrleansStore.Client;
using OrleansStore.Queues.Records;

namespace OrleansStore.Queues.Workers;

/// <summary>A worker's hold on a job: a key below <c>running/</c> with the time at which another worker may take the job. Safe for concurrent use.</summary>
/// <remarks>
/// Every way to end or take over a claim deletes that key on the condition that it exists, so only one of them commits. No clock takes part in that.
/// </remarks>
internal sealed class Claim(StoredQueue queue, JobRecord record, TimeSpan timeout) : IDisposable
{
    // It is held while a write may change the key.
    private readonly SemaphoreSlim _turn = new(1);
    private readonly CancellationTokenSource _lost = new(Timeout.InfiniteTimeSpan, queue.Clock);
    private StoreKey _key;
    private long _renewedAt;
    private volatile bool _isEnded;

    public JobRecord Record => record;

    /// <summary>Cancelled when another worker has the job, or may take it.</summary>
    public CancellationToken Lost => _lost.Token;

    public bool IsEnded => _isEnded;

    /// <summary>Takes the job at a key. Returns false if it is gone.</summary>
    public async Task<bool> TryStartAsync(StoreKey key, ImmutableArray<Operation> writes)
    {
        _key = key;
        _lost.CancelAfter(timeout);
        return await TryExtendAsync(writes, retries: false).ConfigureAwait(false);
    }

    /// <summary>Renews the claim after each third of its timeout, until it has ended or is lost.</summary>
    public async Task KeepAsync(CancellationToken stop)
    {
        while (true)
        {
            // The second look at the clock covers a jump since the first.
            var renewal = Task.Delay(TimeUntilRenewal(), queue.Clock, stop);
            await (TimeUntilRenewal() > TimeSpan.Zero ? renewal : Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _turn.WaitAsync(CancellationToken.None).ConfigureAwait(false);
            try
            {
                if (stop.IsCancellationRequested || _isEnded)
                {
                    return;
                }

                if (!await TryExtendAsync([], retries: true).ConfigureAwait(false))
                {
                    break;
                }
            }
            finally
            {
                _turn.Release();
            }
        }

        await _lost.CancelAsync().ConfigureAwait(false);
    }

    /// <summary>Removes the job together with other writes. Returns false if the claim was lost.</summary>
    public async Task<bool> TryEndAsync(ImmutableArray<Operation> writes)
    {
        using var giveUp = new CancellationTokenSource(timeout, queue.Clock);
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            return _isEnded = _isEnded || await queue.TryMoveAsync(_key, writes, retries: true, giveUp.Token).ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Removes the job in a transaction of the handler. Renewals continue while its function runs, and pause only for the commit.</summary>
    public async Task CompleteAsync(Func<StoreTransaction, ValueTask> work, CancellationToken cancellationToken)
    {
        var hasTurn = false;
        try
        {
            await queue.Store.TransactAsync(
                async transaction =>
                {
                    ReleaseTurn();
                    await work(transaction).ConfigureAwait(false);
                    await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
                    hasTurn = true;
                    transaction.When(_isEnded ? throw new InvalidOperationException("The job has already ended. Nothing was written.") : Guard.Exists(_key));
                    transaction.Delete(_key);
                },
                cancellationToken).ConfigureAwait(false);
            _isEnded = true;
            _lost.CancelAfter(Timeout.InfiniteTimeSpan);
        }
        catch (StoreException error) when (error.Code == ErrorCode.PreconditionFailed && hasTurn)
        {
            if (await queue.Store.GetAsync(_key, cancellationToken).ConfigureAwait(false) is not null)
            {
                throw;
            }

            throw new StoreException(ErrorCode.LockLost, $"This worker no longer has the job '{record.Id}'. Nothing was written.", innerException: error);
        }
        finally
        {
            ReleaseTurn();
        }

        void ReleaseTurn()
        {
            if (hasTurn)
            {
                hasTurn = false;
                _turn.Release();
            }
        }
    }

    // The semaphore holds no resource, and a job that outlives its handler must still get the error above.
    public void Dispose() => _lost.Dispose();

    private TimeSpan TimeUntilRenewal() => TimeSpan.FromTicks(Math.Max(0, ((timeout / 3) - queue.Clock.GetElapsedTime(_renewedAt)).Ticks));

    private async Task<bool> TryExtendAsync(ImmutableArray<Operation> writes, bool retries)
    {
        var (sentAt, next) = (queue.Clock.GetTimestamp(), QueueKeys.New(queue.Keys.Running, queue.Clock.GetUtcNow() + timeout));
        if (!await queue.TryMoveAsync(_key, [record.PutAt(next), .. writes], retries, Lost).ConfigureAwait(false))
        {
            return false;
        }

        (_key, _renewedAt) = (next, sentAt);
        var left = timeout - queue.Clock.GetElapsedTime(sentAt);
        _lost.CancelAfter(left > TimeSpan.Zero ? left : TimeSpan.Zero);
        return true;
    }
}
