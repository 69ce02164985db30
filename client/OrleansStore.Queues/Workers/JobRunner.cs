using System.Diagnostics;
using System.Text;
using OrleansStore.Client;
using OrleansStore.Queues.Records;

namespace OrleansStore.Queues.Workers;

/// <summary>Makes one attempt at a job: claims it, runs the handler, and completes, postpones, releases or buries it. Safe for concurrent use.</summary>
internal sealed class JobRunner(StoredQueue queue, WorkerOptions options, Func<Claim, CancellationToken, Task> handler)
{
    /// <summary>Returns whether the handler ran. Its exceptions end here.</summary>
    /// <exception cref="StoreException">The job could not be moved. It is still in the queue.</exception>
    public async Task<bool> RunAsync(StoreKey key, CancellationToken stopping)
    {
        if (await queue.ReadAsync(key, stopping).ConfigureAwait(false) is not { } item)
        {
            return false;
        }

        var record = JobRecord.TryParse(item);
        if (record is null || (record.Attempts >= options.MaxAttempts && key.Bytes.Span.StartsWith(Encoding.UTF8.GetBytes(queue.Keys.Running))))
        {
            await BuryAsync(item, record, stopping).ConfigureAwait(false);
            return false;
        }

        using var claim = new Claim(queue, record with { Attempts = record.Attempts + 1, Reserves = null }, options.VisibilityTimeout);
        var isClaimed = await claim.TryStartAsync(key, record.Reserves == true ? [Operation.Delete(queue.Keys.Reservation(record.Id))] : [])
            .ConfigureAwait(false);
        QueueTelemetry.CountClaim(queue.Keys.Name, isClaimed);
        if (isClaimed)
        {
            using var span = QueueTelemetry.StartProcessing(queue.Keys.Name, claim.Record);
            var failure = await HandleAsync(claim, stopping).ConfigureAwait(false);
            span?.SetStatus(failure is null ? ActivityStatusCode.Unset : ActivityStatusCode.Error, failure?.GetType().Name);
            QueueTelemetry.CountAttempt(queue.Keys.Name, await EndAsync(claim, failure, stopping).ConfigureAwait(false));
        }

        return isClaimed;
    }

    private async Task<Exception?> HandleAsync(Claim claim, CancellationToken stopping)
    {
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(stopping, claim.Lost);
        using var handled = new CancellationTokenSource();
        var keeping = KeepAsync(claim, handled.Token);
        try
        {
            cancellation.Token.ThrowIfCancellationRequested();
            await handler(claim, cancellation.Token).ConfigureAwait(false);
            return null;
        }
        catch (Exception failure)
        {
            return failure;
        }
        finally
        {
            await handled.CancelAsync().ConfigureAwait(false);
            await keeping.ConfigureAwait(false);
        }
    }

    private async Task KeepAsync(Claim claim, CancellationToken handled)
    {
        try
        {
            await claim.KeepAsync(handled).ConfigureAwait(false);
        }
        catch (StoreException error)
        {
            // The claim's own timer cancels the handler.
            options.Logger.RenewalFailed(error, claim.Record.Id, queue.Keys.Name);
        }
    }

    /// <summary>Returns the outcome for the metrics.</summary>
    private async Task<string> EndAsync(Claim claim, Exception? failure, CancellationToken stopping)
    {
        var (record, now) = (claim.Record, queue.Clock.GetUtcNow());
        if (failure is OperationCanceledException && stopping.IsCancellationRequested && !claim.IsEnded)
        {
            var unspent = record with { Attempts = record.Attempts - 1 };
            return await claim.TryEndAsync([unspent.PutAt(QueueKeys.New(queue.Keys.Waiting, now))]).ConfigureAwait(false) ? "released" : "lost";
        }

        if (failure is not null)
        {
            options.Logger.AttemptFailed(failure, record.Attempts, options.MaxAttempts, record.Id, queue.Keys.Name);
        }

        if (failure is null || claim.IsEnded)
        {
            return await claim.TryEndAsync([]).ConfigureAwait(false) ? "completed" : "lost";
        }

        var isLast = record.Attempts >= options.MaxAttempts;
        var next = isLast ? QueueKeys.New(queue.Keys.Dead, now) : QueueKeys.New(queue.Keys.Waiting, now + options.DelayAfter(record.Attempts));
        if (!await claim.TryEndAsync([record.WithError($"{failure.GetType().Name}: {failure.Message}").PutAt(next)]).ConfigureAwait(false))
        {
            return "lost";
        }

        if (isLast)
        {
            options.Logger.Buried(record.Id, queue.Keys.Name);
        }

        return isLast ? "dead" : "failed";
    }

    // A record that is no job keeps its bytes.
    private async Task BuryAsync(StoreItem item, JobRecord? record, CancellationToken stopping)
    {
        var key = QueueKeys.New(queue.Keys.Dead, queue.Clock.GetUtcNow());
        var put = record?.WithError("The worker died or lost its claim during the last attempt.").PutAt(key)
            ?? Operation.Put(key, item.Value, item.ContentType, Expiry.Permanent);
        if (await queue.TryMoveAsync(item.Key, [put], retries: false, stopping).ConfigureAwait(false))
        {
            options.Logger.Buried(record?.Id ?? item.Key.ToString(), queue.Keys.Name);
            QueueTelemetry.CountAttempt(queue.Keys.Name, "dead");
        }
    }
}
