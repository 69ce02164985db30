using System.Diagnostics;
using OrleansStore.Client;
using OrleansStore.Contract.Jobs;
using OrleansStore.Queues.Records;

namespace OrleansStore.Queues.Workers;

/// <summary>Makes one attempt at a claimed job: runs the handler, and completes, fails or releases the job. Safe for concurrent use.</summary>
internal sealed class JobRunner(StoredQueue queue, WorkerOptions options, Func<Claim, CancellationToken, Task> handler)
{
    private const int MaxCauses = 8;

    /// <summary>Runs the attempt. The exceptions of the handler end here.</summary>
    /// <exception cref="StoreException">The attempt could not be ended. The job runs again when its claim has expired.</exception>
    public async Task RunAsync(Claim claim, CancellationToken stopping)
    {
        var job = claim.Job;
        using var span = QueueTelemetry.StartProcessing(queue.Keys.Name, job);
        var failure = await HandleAsync(claim, stopping).ConfigureAwait(false);
        span?.SetStatus(failure is null ? ActivityStatusCode.Unset : ActivityStatusCode.Error, failure?.GetType().Name);
        var isReleased = failure is OperationCanceledException && stopping.IsCancellationRequested;
        if (failure is not null && !isReleased)
        {
            options.Logger.AttemptFailed(failure, job.Attempt, options.MaxAttempts, job.Id, queue.Keys.Name);
        }

        QueueTelemetry.CountAttempt(queue.Keys.Name, claim.IsCompleted ? "completed" : await EndAsync(claim, failure, isReleased).ConfigureAwait(false));
    }

    /// <summary>Describes an exception and its causes, each of which gets a share of the space for the error.</summary>
    private static string Describe(Exception failure)
    {
        List<string> causes = [];
        for (var cause = failure; cause is not null && causes.Count < MaxCauses; cause = cause.InnerException)
        {
            causes.Add($"{cause.GetType().Name}: {cause.Message}");
        }

        const string arrow = " ---> ";
        var share = (QueueLimits.MaxErrorLength / causes.Count) - (causes.Count > 1 ? arrow.Length : 0);
        return string.Join(arrow, causes.Select(cause => cause.Length > share ? cause[..share] : cause));
    }

    private async Task<Exception?> HandleAsync(Claim claim, CancellationToken stopping)
    {
        using var stop = stopping.UnsafeRegister(static claim => ((Claim)claim!).Cancel(), claim);
        using var handled = new CancellationTokenSource();
        var keeping = claim.KeepAsync(handled.Token);
        try
        {
            stopping.ThrowIfCancellationRequested();
            await (options.TimeLimit is { } limit ? LimitAsync(claim, limit, handled.Token) : handler(claim, claim.Cancellation)).ConfigureAwait(false);
            return null;
        }
        catch (Exception failure)
        {
            return failure;
        }
        finally
        {
#pragma warning disable CA1849 // The callbacks are those of this class, and CancelAsync would cost each job a change of threads.
            handled.Cancel();
#pragma warning restore CA1849
            await keeping.ConfigureAwait(false);
        }
    }

    /// <summary>A handler that ignores its token keeps running after the limit, but has no slot, and cannot complete the job.</summary>
    private async Task LimitAsync(Claim claim, TimeSpan limit, CancellationToken handled)
    {
        var end = Task.Delay(limit, queue.Clock, handled);
        var running = RunApartAsync();
        if (await Task.WhenAny(running, end).ConfigureAwait(false) == running)
        {
            await running.ConfigureAwait(false);
            return;
        }

        claim.Cancel();
        _ = running.ContinueWith(static late => late.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        throw new TimeoutException($"The attempt exceeded its time limit of {Durations.Format(limit)}.");

        // The limit must also hold for a handler that blocks.
        async Task RunApartAsync()
        {
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            await handler(claim, claim.Cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Ends the attempt, and tries again in an outage for as long as a claim lasts. Returns the outcome for the metrics.</summary>
    private async Task<string> EndAsync(Claim claim, Exception? failure, bool isReleased)
    {
        var (job, started) = (claim.Job, queue.Clock.GetTimestamp());
        while (true)
        {
            try
            {
                if (failure is null)
                {
                    await claim.CompleteAsync(static _ => default, CancellationToken.None).ConfigureAwait(false);
                    return "completed";
                }

                var (action, body) = isReleased
                    ? (QueueAction.Release, (object)new ReceiptBody(job.Key, queue.OwnTime))
                    : (QueueAction.Fail, new FailBody(job.Key, Describe(failure), failure is PermanentJobException, queue.OwnTime));
                var answer = await queue.CallAsync<AttemptAnswer>(action, body, CancellationToken.None).ConfigureAwait(false);
                if (answer.State == "dead")
                {
                    options.Logger.Buried(job.Id, queue.Keys.Name);
                }

                return answer.State == "dead" ? "dead" : isReleased ? "released" : "failed";
            }
            catch (InvalidOperationException) when (claim.IsCompleted)
            {
                // The handler has not awaited its own completion.
                return "completed";
            }
            catch (StoreException error) when (error.Code == ErrorCode.LockLost)
            {
                return "lost";
            }
            catch (StoreException error) when ((error.IsTransient || (error is OutcomeUnknownException && failure is not null))
                && queue.Clock.GetElapsedTime(started) < options.VisibilityTimeout)
            {
                await Task.Delay(StoredQueue.RetryDelay, queue.Clock).ConfigureAwait(false);
            }
        }
    }
}
