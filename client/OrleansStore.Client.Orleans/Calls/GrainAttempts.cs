using System.Diagnostics;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Retries;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;
using OrleansStore.Grains.Abstractions.Requests;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Sends the attempts of one call to a router. It is a struct, and its delegates take a state, so that a get allocates nothing for it.</summary>
/// <param name="Routers">Supplies the router.</param>
/// <param name="State">The arguments of the call.</param>
/// <param name="Send">Calls the router with a timeout.</param>
/// <param name="Classify">Classifies the result of the router.</param>
/// <param name="Seen">The position that responses advance; null if the caller tracks none.</param>
/// <param name="Ticket">The id of a write, whose result is a <see cref="WriteOutcome"/>; null for an idempotent request.</param>
internal readonly record struct GrainAttempts<TState, TAnswer, TResult>(
    RouterSource Routers,
    TState State,
    Func<IStoreRouter, TState, TimeSpan, ValueTask<RouterAnswer<TAnswer>>> Send,
    Func<TState, TAnswer, Attempt<TResult>> Classify,
    StorePosition? Seen,
    WriteTicket? Ticket) : IAttempts<TResult>
    where TAnswer : class
{
    /// <summary>The options of a change of a file; null for any other request.</summary>
    public FileChangeOptions? Change { get; init; }

    public int EndpointCount => 1;

    public bool KeepsContext => true;

    public ValueTask<Attempt<TResult>> SendAsync(TimeSpan timeout, TimeSpan serverTimeout, CancellationToken cancellationToken) =>
        Routers.Fixed is { } router ? SendAsync(router, serverTimeout, cancellationToken) : SendWithProvidedTokenAsync(serverTimeout, cancellationToken);

    public TimeSpan Fail(TimeSpan backoff, TimeSpan retryAfter) => backoff > retryAfter ? backoff : retryAfter;

    public TimeSpan GetRemainingDelay() => TimeSpan.Zero;

    public TResult GiveUp(bool mayBeUnderWay, StoreException fault) => throw (
        Ticket?.GiveUp(mayBeUnderWay, fault) ?? (Change is null ? RetryLoop.FailureOfIdempotent(fault) : FileFailures.OfChange(Change, mayBeUnderWay, fault)));

    // Some messages are built once for all attempts. The other reads take the position when they are sent.
    private string? FindSentPosition() => Seen is not { HasForgotten: true } ? null : State switch
    {
        ReadFile read => read.Terms.After,
        ListFiles list => list.Terms.After,
        CountRecords count => count.Terms.After,
        _ => Seen.ToString(),
    };

    private async ValueTask<Attempt<TResult>> SendAsync(IStoreRouter router, TimeSpan serverTimeout, CancellationToken cancellationToken)
    {
        using var activity = GrainTelemetry.StartAttempt(router.KeyspaceName);
        try
        {
            var position = FindSentPosition();
            var sent = Send(router, State, serverTimeout);
            var answer = cancellationToken.CanBeCanceled ? await sent.AsTask().WaitAsync(cancellationToken) : await sent;
            var attempt = Verdicts.TransientErrorOf(answer) is { } error ? Verdicts.OfTransient<TResult>(error)
                : answer.Result is { } result ? Classify(State, result)
                : Attempt<TResult>.Refused(Verdicts.RefusalOf(answer));
            if (attempt.Verdict == AttemptVerdict.Answered && Seen is { } seen && !seen.TryAdd(answer.Position, position))
            {
                // The answer has no position, or that of another store.
                seen.Forget();
            }

            return attempt;
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            activity?.SetStatus(ActivityStatusCode.Error);

            // After any exception, including one from a bug in the transport or the silo, the outcome of the attempt is unknown.
            return Verdicts.Lost<TResult>(ErrorCode.Unavailable, $"The call to the silo failed: {e.Message}", e);
        }
    }

    /// <summary>If the store refuses the token, this sends the same request once more with a new one. A second refusal ends the call.</summary>
    private async ValueTask<Attempt<TResult>> SendWithProvidedTokenAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var time = Routers.Time;
        var started = time.GetTimestamp();
        try
        {
            var router = await Routers.GetAsync(timeout, cancellationToken);
            var attempt = await SendAsync(router, Remaining(), cancellationToken);
            return attempt.Fault?.Code == ErrorCode.Unauthenticated && await Routers.TryRenewAsync(router, Remaining(), cancellationToken)
                ? await SendAsync(await Routers.GetAsync(Remaining(), cancellationToken), Remaining(), cancellationToken)
                : attempt;
        }
        catch (TimeoutException late)
        {
            return Attempt<TResult>.NotServed(Blame.Undecided, Verdicts.NoTokenInTime(late));
        }
        catch (StoreException providerFailure)
        {
            return Attempt<TResult>.Refused(providerFailure);
        }

        TimeSpan Remaining() => TimeSpan.FromTicks(Math.Max((timeout - time.GetElapsedTime(started)).Ticks, TimeSpan.TicksPerMillisecond));
    }
}
