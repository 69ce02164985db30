using System.Diagnostics.CodeAnalysis;
using OrleansStore.Client;
using OrleansStore.Contract.Jobs;
using OrleansStore.Queues.Records;

namespace OrleansStore.Queues.Workers;

/// <summary>A worker's hold on a job. Safe for concurrent use.</summary>
/// <remarks>Every way to end or take over a claim deletes its key on the condition that it exists, so only one of them commits.</remarks>
/// <param name="queue">The queue.</param>
/// <param name="job">The job.</param>
/// <param name="options">The terms of the claim.</param>
/// <param name="age">How long the request took. The claim may be that old, so a slow answer leads to a renewal at once.</param>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and a handler that has exceeded its time limit may still use it.")]
internal sealed class Claim(StoredQueue queue, ClaimedJob job, WorkerOptions options, TimeSpan age)
{
    private readonly CancellationTokenSource _cancellation = new();
    private long _renewedAt = queue.Clock.GetTimestamp();
    private TimeSpan _age = age < options.VisibilityTimeout / 3 ? age : options.VisibilityTimeout / 3;
    private volatile int _completions;
    private volatile bool _isCompleted;

    public ClaimedJob Job => job;

    /// <summary>The token of the handler.</summary>
    public CancellationToken Cancellation => _cancellation.Token;

    public bool IsCompleted => _isCompleted;

    /// <summary>Cancels the handler. Its callbacks do not run on the calling thread.</summary>
    public void Cancel() => _ = _cancellation.CancelAsync();

    /// <summary>Renews the claim after each third of its timeout. It cancels the handler when another worker has the job, or may take it.</summary>
    public async Task KeepAsync(CancellationToken stop)
    {
        var (timeout, clock) = (options.VisibilityTimeout, queue.Clock);
        using var expiry = clock.CreateTimer(_ => CancelUnlessCompleted(), state: null, TimeUntil(timeout), Timeout.InfiniteTimeSpan);
        while (true)
        {
            // The second look at the clock covers a jump since the first.
            var pause = Task.Delay(TimeUntil(timeout / 3), clock, stop);
            await (TimeUntil(timeout / 3) > TimeSpan.Zero ? pause : Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stop.IsCancellationRequested || _isCompleted)
            {
                return;
            }

            try
            {
                var sentAt = clock.GetTimestamp();
                await queue.CallAsync<AttemptAnswer>(QueueAction.Renew, new ReceiptBody(job.Key, queue.OwnTime), stop).ConfigureAwait(false);
                (_renewedAt, _age) = (sentAt, TimeSpan.Zero);
                expiry.Change(TimeUntil(timeout), Timeout.InfiniteTimeSpan);
                continue;
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (StoreException error) when (error.Code != ErrorCode.LockLost)
            {
                options.Logger.RenewalFailed(error, job.Id, queue.Keys.Name);
            }
            catch (StoreException)
            {
                // If the handler's own completion may have removed the key, its result decides.
                if (_completions == 0)
                {
                    CancelUnlessCompleted();
                    return;
                }
            }

            await Task.Delay(timeout / 10, clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Removes the job in a transaction of the handler.</summary>
    public async Task CompleteAsync(Func<StoreTransaction, ValueTask> work, CancellationToken cancellationToken)
    {
        var (key, isCommitting) = (queue.ToView(job.Key), false);
        try
        {
            await queue.Store.TransactAsync(
                async transaction =>
                {
                    EndCommit();
                    await work(transaction).ConfigureAwait(false);
                    transaction.When(_isCompleted ? throw new InvalidOperationException("The job has already ended. Nothing was written.") : Guard.Exists(key));
                    transaction.Delete(key);
                    isCommitting = Interlocked.Increment(ref _completions) > 0;
                },
                cancellationToken).ConfigureAwait(false);
            _isCompleted = true;
        }
        catch (StoreException error) when (error.Code == ErrorCode.PreconditionFailed && isCommitting)
        {
            if (await queue.Store.GetAsync(key, cancellationToken).ConfigureAwait(false) is not null)
            {
                throw;
            }

            throw new StoreException(ErrorCode.LockLost, $"This worker no longer has the job '{job.Id}'. Nothing was written.", innerException: error);
        }
        finally
        {
            EndCommit();
        }

        void EndCommit()
        {
            Interlocked.Add(ref _completions, isCommitting ? -1 : 0);
            isCommitting = false;
        }
    }

    private void CancelUnlessCompleted()
    {
        if (!_isCompleted)
        {
            Cancel();
        }
    }

    private TimeSpan TimeUntil(TimeSpan sinceRenewal) => TimeSpan.FromTicks(Math.Max(0, (sinceRenewal - _age - queue.Clock.GetElapsedTime(_renewedAt)).Ticks));
}
