using System.Diagnostics;
using System.Globalization;
using OrleansStore.Client.Diagnostics;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Http.Requests;

namespace OrleansStore.Client.Http;

/// <summary>Runs one call. It sends attempts one after another, until one has a definite result or the deadline leaves no time for another.</summary>
/// <typeparam name="TResult">The type of the result.</typeparam>
internal sealed class CallRun<TResult>(CallEnvironment environment, StoreCall<TResult> call, TimeSpan timeout, CancellationToken cancellationToken)
{
    // The fraction of an attempt's time that the server gets, so that it can respond before the client stops waiting.
    private const double ServerShare = 0.9;
    private static readonly TimeSpan MaxMargin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ShortestAttempt = TimeSpan.FromMilliseconds(1);

    private readonly TimeSpan _started = environment.Endpoints.Now;
    private readonly CallRoute _route = new(environment.Endpoints);
    private TimeSpan _attemptTimeout = environment.Options.AttemptTimeout;
    private int _slowCopies;
    private Endpoint? _endpoint;
    private int _copies;
    private bool _mayBeUnderWay;
    private bool _wasAbandoned;

    private TimeSpan Now => environment.Endpoints.Now;

    private TimeSpan Remaining => timeout - (Now - _started);

    /// <exception cref="StoreException">The store refused the call, or could not serve it in time.</exception>
    /// <exception cref="OperationCanceledException">The caller cancelled the call.</exception>
    public async ValueTask<TResult> RunAsync()
    {
        var activity = environment.Telemetry.Start(call.Operation);
        var outcome = CallOutcomes.Failed;
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            var result = await DecideAsync().ConfigureAwait(false);
            outcome = result is WriteOutcome.Unknown ? CallOutcomes.Unknown : CallOutcomes.Answered;
            return result;
        }
        catch (OperationCanceledException)
        {
            outcome = CallOutcomes.Cancelled;
            throw;
        }
        finally
        {
            call.End(_wasAbandoned);
            environment.Telemetry.End(activity, call.Operation, outcome, _copies, Now - _started);
        }
    }

    /// <summary>Runs a call for a lock or lease. Its attempts are shortened to fit its timeout if there is another address to try.</summary>
    /// <param name="givenTimeout">The timeout that the caller has set; null if it has set none.</param>
    public ValueTask<TResult> RunWithinAsync(TimeSpan? givenTimeout)
    {
        _attemptTimeout = _route.Count > 1 ? KeepAliveAttempts.TimeoutFor(givenTimeout, _attemptTimeout) : _attemptTimeout;
        return RunAsync();
    }

    private async ValueTask<TResult> DecideAsync()
    {
        while (true)
        {
            var next = _route.Next(Now);
            if (_endpoint is not null)
            {
                environment.Telemetry.CountRetry(call.Operation, isFailover: _endpoint != next);
            }

            _endpoint = next;
            var sentAt = Now;
            var remaining = Remaining;
            var budget = remaining < _attemptTimeout ? remaining : _attemptTimeout;
            var attempt = await AttemptAsync(next, budget).ConfigureAwait(false);
            if (attempt.Verdict == AttemptVerdict.Answered)
            {
                return attempt.Answer!;
            }

            if (Now - sentAt >= ServerTime(budget) && ++_slowCopies % _route.Count == 0)
            {
                // The request timed out at every endpoint. A large or distant request needs more time, or it would never complete.
                _attemptTimeout *= 2;
            }

            _mayBeUnderWay |= attempt.Verdict == AttemptVerdict.Lost;
            if (attempt.Verdict == AttemptVerdict.Refused || !await PauseAsync(next, attempt.RetryAfter).ConfigureAwait(false))
            {
                return call.GiveUp(_mayBeUnderWay, attempt.Fault!);
            }
        }
    }

    /// <summary>Waits before the next attempt.</summary>
    /// <returns>False if the deadline leaves no time for one.</returns>
    private async ValueTask<bool> PauseAsync(Endpoint endpoint, TimeSpan retryAfter)
    {
        var now = Now;
        _route.Failed(endpoint, now + retryAfter);
        var options = environment.Options;
        var backoff = Math.Min(options.InitialBackoff.Ticks * Math.Pow(2, _copies - 1), options.MaxBackoff.Ticks);
        var pause = TimeSpan.FromTicks((long)(backoff * (0.5 + (environment.Random.NextFraction() / 2))));
        for (var wait = pause; wait > TimeSpan.Zero; wait = _route.WaitFor(_route.Next(Now), Now))
        {
            // Timers have millisecond resolution, so a shorter delay would be no delay.
            wait = wait > ShortestAttempt ? wait : ShortestAttempt;
            if (Remaining - wait < ShortestAttempt)
            {
                return false;
            }

            await Task.Delay(wait, environment.Time, cancellationToken).ConfigureAwait(false);
        }

        return true;
    }

    /// <summary>Returns the part of an attempt's time that the server gets.</summary>
    private static TimeSpan ServerTime(TimeSpan budget)
    {
        var margin = budget * (1 - ServerShare);
        return budget - (margin < MaxMargin ? margin : MaxMargin);
    }

    private async ValueTask<Attempt<TResult>> AttemptAsync(Endpoint endpoint, TimeSpan budget)
    {
        _copies++;
        using var copy = call.CreateCopy(endpoint.In(environment.Keyspace));
        var enteredAt = Now;
        var isProbe = endpoint.Health.Enter(enteredAt);
        var blame = Blame.Undecided;
        using var timer = environment.Timers.Start(budget > ShortestAttempt ? budget : ShortestAttempt, cancellationToken);
        try
        {
            var attempt = await ExchangeAsync(copy, budget, timer.Token).ConfigureAwait(false);
            blame = attempt.Blame;
            return attempt;
        }
        catch (Exception e) when ((TransportFailure.Is(e) || e is OperationCanceledException) && !cancellationToken.IsCancellationRequested)
        {
            var attempt = FailedExchange<TResult>.Judge(e, copy.Content as RequestBody, endpoint);
            _wasAbandoned |= attempt.Verdict == AttemptVerdict.Lost;
            blame = attempt.Blame;
            return attempt;
        }
        catch (ObjectDisposedException e) when (_copies > 1)
        {
            // No more attempts are sent, but the outcome of the earlier ones must still be reported.
            return Attempt<TResult>.Refused(new StoreException(ErrorCode.Closed, "The store object was disposed of during the call.", innerException: e));
        }
        catch (Exception e) when (TransportFailure.Is(e) || e is OperationCanceledException)
        {
            _wasAbandoned = true;
            throw new OperationCanceledException("The caller gave up waiting. A write that is under way may still take effect.", e, cancellationToken);
        }
        finally
        {
            environment.Endpoints.Report(endpoint, isProbe, blame, Now - enteredAt);
        }
    }

    private async ValueTask<Attempt<TResult>> ExchangeAsync(HttpRequestMessage copy, TimeSpan budget, CancellationToken attemptToken)
    {
        var milliseconds = Math.Max((int)ServerTime(budget).TotalMilliseconds, 1);
        copy.Headers.TryAddWithoutValidation(HeaderNames.Timeout, milliseconds.ToString(CultureInfo.InvariantCulture));
        if (Activity.Current is { IdFormat: ActivityIdFormat.W3C, Id: { } id } activity)
        {
            copy.Headers.TryAddWithoutValidation(HeaderNames.TraceParent, id);
            if (activity.TraceStateString is { Length: > 0 } state)
            {
                copy.Headers.TryAddWithoutValidation(HeaderNames.TraceState, state);
            }
        }

        using var response = await environment.Invoker.SendAsync(copy, attemptToken).ConfigureAwait(false);
        var attempt = await call.ReadAsync(response, attemptToken).ConfigureAwait(false);
        if (call.Seen is { } seen && attempt.Verdict == AttemptVerdict.Answered
            && !(response.Headers.NonValidated.TryGetValues(HeaderNames.Position, out var position) && seen.TryAdd(position.ToString())))
        {
            // A datacenter of an earlier release returns no position.
            seen.Forget();
        }

        return attempt;
    }
}
