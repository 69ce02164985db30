using OrleansStore.Contract.Jobs;

namespace OrleansStore.Client.Retries;

/// <summary>Gives the operations on queues their ids, for all transports.</summary>
internal static class QueueRetries
{
    // The store remembers an id for longer.
    private static readonly TimeSpan MaxClaimTime = TimeSpan.FromMinutes(5);

    /// <summary>Runs an operation. A claim whose answer is lost is repeated for as long as its jobs would stay claimed, so that they lose no attempt.</summary>
    /// <param name="tickets">Issues the id.</param>
    /// <param name="retries">The clock and the pauses.</param>
    /// <param name="call">The operation.</param>
    /// <param name="send">Runs it with an id, or with none, within a timeout.</param>
    /// <param name="cancellationToken">Ends the repetitions.</param>
    public static ValueTask<byte[]> RunAsync(
        WriteTickets tickets, RetryLoop retries, QueueCall call, Func<WriteTicket?, TimeSpan?, ValueTask<byte[]>> send, CancellationToken cancellationToken)
    {
        return call.NeedsId ? tickets.RunAsync(RepeatAsync) : send(null, null);

        async ValueTask<byte[]> RepeatAsync(WriteTicket ticket, TimeSpan timeout)
        {
            var started = retries.Time.GetTimestamp();
            var limit = call.Body is ClaimBody claim ? claim.Visibility ?? ClaimTerms.Default.Visibility : TimeSpan.Zero;
            var isUnknown = false;
            for (var failures = 0; ; failures++)
            {
                try
                {
                    return await send(ticket, timeout).ConfigureAwait(false);
                }
                catch (OutcomeUnknownException unknown) when (unknown.InnerException is StoreException { Code: ErrorCode.NotFound } missing)
                {
                    // A queue remembers this refusal, so it holds for the lost attempts too.
                    throw missing;
                }
                catch (StoreException failure) when (isUnknown || failure is OutcomeUnknownException)
                {
                    isUnknown = true;
                    var elapsed = retries.Time.GetElapsedTime(started);
                    if (elapsed >= limit || elapsed >= MaxClaimTime || (failure.InnerException as StoreException ?? failure) is
                        { IsTransient: false, Code: not ErrorCode.OutcomeUnknown })
                    {
                        throw failure as OutcomeUnknownException ?? ticket.GiveUp(mayBeUnderWay: true, failure);
                    }

                    call.Interrupted?.Invoke(failure);
                }

                await Task.Delay(retries.Backoff(failures), retries.Time, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
