using System.Diagnostics;
using System.Globalization;
using OrleansStore.Client.Diagnostics;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Client.Retries;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http;

/// <summary>Sends the attempts of one HTTP call, each to the best endpoint at that time, and records the call in metrics and traces.</summary>
/// <typeparam name="TResult">The type of the result.</typeparam>
internal sealed class HttpAttempts<TResult>(CallEnvironment environment, StoreCall<TResult> call, StorePosition? seen) : IAttempts<TResult>
{
    private readonly CallRoute _route = new(environment.Endpoints);
    private Endpoint? _endpoint;
    private int _count;
    private bool _wasAbandoned;

    public int EndpointCount => _route.Count;

    public bool KeepsContext => false;

    public bool IsRepeatable => call.IsRepeatable;

    public bool PrefersLongAttempts => call.PrefersLongAttempts;

    public bool IsBulk => call.IsBulk;

    public bool AwaitsSlowAnswer => call.AwaitsSlowAnswer;

    public TimeSpan TransferTime { get; private set; }

    private TimeSpan Now => environment.Endpoints.Now;

    /// <inheritdoc cref="RetryLoop.RunAsync"/>
    public async ValueTask<TResult> RunAsync(TimeSpan? timeout, TimeSpan? timeToLive, CancellationToken cancellationToken)
    {
        var (started, outcome) = (Now, CallOutcomes.Failed);
        var activity = environment.Telemetry.Start(call.Operation, environment.Keyspace ?? StoreKeyspace.DefaultName);
        call.MaxAnswerBytes = environment.Options.MaxAnswerBytes;
        try
        {
            // Short attempts help only if there is another endpoint to try.
            var result = await environment.Retries
                .RunAsync<HttpAttempts<TResult>, TResult>(this, timeout, EndpointCount > 1 ? timeToLive : null, cancellationToken).ConfigureAwait(false);
            outcome = CallOutcomes.Answered;
            return result;
        }
        catch (OutcomeUnknownException)
        {
            outcome = CallOutcomes.Unknown;
            throw;
        }
        catch (OperationCanceledException)
        {
            outcome = CallOutcomes.Cancelled;
            throw;
        }
        catch (StoreException e) when (e.Code is ErrorCode.LockHeld or ErrorCode.PreconditionFailed or ErrorCode.NotFound)
        {
            outcome = CallOutcomes.Answered;
            throw;
        }
        finally
        {
            call.End(_wasAbandoned);
            activity?.SetTag("server.address", _endpoint?.Location.Host).SetTag("server.port", _endpoint?.Location.Port);
            environment.Telemetry.End(activity, call.Operation, outcome, _count, Now - started);
        }
    }

    public async ValueTask<Attempt<TResult>> SendAsync(TimeSpan timeout, TimeSpan serverTimeout, CancellationToken cancellationToken)
    {
        var leader = _count == 0 ? FindLeader() : null;
        var endpoint = leader ?? _route.Next(Now);
        if (leader is not null && environment.Options.AttemptTimeout / 2 is var half && half < timeout)
        {
            // The other datacenters replace a leader that hangs within about this time, so waiting longer for it would prolong the outage.
            (timeout, serverTimeout) = (half, TimeSpan.FromMilliseconds(Math.Max(1, serverTimeout.TotalMilliseconds * (half / timeout))));
        }

        if (_count++ > 0)
        {
            environment.Telemetry.CountRetry(call.Operation, isFailover: _endpoint != endpoint);
        }

        _endpoint = endpoint;
        using var message = CreateMessage(endpoint, serverTimeout);
        var sentAt = Now;
        var (isProbe, blame) = (endpoint.Health.Enter(sentAt), Blame.Undecided);
        using var timer = environment.Timers.Start(timeout + call.WorkTime, cancellationToken);
        if (message.Content is RequestBody { IsTransfer: true } transfer)
        {
            TrackProgress(transfer, timer, timeout);
        }

        try
        {
            if (call.AwaitsSlowAnswer && EndpointCount > 1 && await FindSilenceAsync(endpoint, timeout, cancellationToken).ConfigureAwait(false) is { } silence)
            {
                blame = silence.Blame;
                return silence;
            }

            var sent = FindSentPosition(message);
            using var response = await environment.Invoker.SendAsync(message, timer.Token).ConfigureAwait(false);
            var attempt = await call.ReadAsync(response, timer.Token).ConfigureAwait(false);
            if (seen is not null && attempt.Verdict == AttemptVerdict.Answered
                && !(response.Headers.NonValidated.TryGetValues(HeaderNames.Position, out var position) && seen.TryAdd(position.ToString(), sent)))
            {
                // A proxy may have dropped the position.
                seen.Forget();
            }

            if (environment.Leaders is { } leaders && call.LeaderKey is not null
                && response.Headers.NonValidated.TryGetValues(HintHeaders.Leader, out var hint))
            {
                leaders.Learn(environment.Keyspace, hint.ToString());
            }

            blame = attempt.Blame;
            return attempt;
        }
        catch (Exception e) when ((TransportFailure.Is(e) || e is OperationCanceledException) && !cancellationToken.IsCancellationRequested)
        {
            var attempt = FailedExchange<TResult>.Classify(e, message.Content as RequestBody, endpoint);
            _wasAbandoned |= attempt.Verdict == AttemptVerdict.Lost;
            blame = attempt.Blame;
            return attempt;
        }
        catch (StoreException e) when (TokenHandler.IsWithoutToken(e))
        {
            cancellationToken.ThrowIfCancellationRequested();
            return e.Code == ErrorCode.Unavailable ? Attempt<TResult>.NotServed(Blame.Undecided, e) : Attempt<TResult>.Refused(e);
        }
        catch (ObjectDisposedException e) when (_count > 1)
        {
            // No more attempts are sent, but the outcome of the earlier ones must still be reported.
            return Attempt<TResult>.Refused(new StoreException(ErrorCode.Closed, "The store object was disposed of during the call.", innerException: e));
        }
        catch (Exception e) when (TransportFailure.Is(e) || e is OperationCanceledException)
        {
            _wasAbandoned = true;
            throw new OperationCanceledException("The call was cancelled. A write that was already sent may still take effect.", e, cancellationToken);
        }
        finally
        {
            // The duration of a transfer says nothing about the latency of the endpoint.
            var (elapsed, body) = (Now - sentAt, message.Content as RequestBody);
            body?.OnProgress = null;
            TransferTime += elapsed < call.WorkTime ? elapsed : call.WorkTime;
            environment.Endpoints.Report(endpoint, isProbe, blame, body is { IsTransfer: true } || call.WorkTime > TimeSpan.Zero ? null : elapsed);
            if (leader is not null && blame is Blame.Slow or Blame.Broken)
            {
                environment.Leaders!.Distances.Forget(leader);
            }
        }
    }

    // Another endpoint may accept a retry sooner than the one that requested a delay.
    public TimeSpan Fail(TimeSpan backoff, TimeSpan retryAfter)
    {
        _route.Failed(_endpoint!, Now + retryAfter);
        return backoff;
    }

    public TimeSpan GetRemainingDelay() => _route.WaitFor(_route.Next(Now), Now);

    public TResult GiveUp(bool mayBeUnderWay, StoreException fault) => call.GiveUp(mayBeUnderWay, fault);

    /// <summary>Checks that an endpoint responds at all, because a frozen one would use up the whole call. Returns null if it does.</summary>
    private async ValueTask<Attempt<TResult>?> FindSilenceAsync(Endpoint endpoint, TimeSpan timeout, CancellationToken cancellationToken)
    {
        // Each round over the endpoints waits longer, in case all of them are slow.
        var wait = environment.Options.AttemptTimeout * (1 + ((_count - 1) / EndpointCount));
        using var timer = environment.Timers.Start(wait < timeout ? wait : timeout, cancellationToken);
        using var probe = new HttpRequestMessage(HttpMethod.Get, endpoint.Address("/health/live"));
        try
        {
            using var response = await environment.Invoker.SendAsync(probe, timer.Token).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when ((TransportFailure.Is(e) || e is OperationCanceledException) && !cancellationToken.IsCancellationRequested)
        {
            return FailedExchange<TResult>.Classify(e, body: null, endpoint) with { Verdict = AttemptVerdict.NotServed };
        }
    }

    private Endpoint? FindLeader()
    {
        var now = Now;
        return environment.Leaders is { } leaders && call.LeaderKey is { } key
            ? leaders.Find(_route.List, _route.Next(now), environment.Keyspace, key, now)
            : null;
    }

    private void TrackProgress(RequestBody transfer, TimerPool.Timer timer, TimeSpan timeout)
    {
        var (earlier, startedAt) = (TransferTime, Now);
        transfer.OnProgress = () =>
        {
            timer.Restart(timeout);
            TransferTime = earlier + (Now - startedAt);
        };
    }

    /// <summary>Returns the current position if a message carries it. The address may be older than the attempt.</summary>
    private string? FindSentPosition(HttpRequestMessage message) =>
        seen is { HasForgotten: true } && seen.ToString() is var token && message.RequestUri!.OriginalString.Contains(token, StringComparison.Ordinal)
            ? token
            : null;

    private HttpRequestMessage CreateMessage(Endpoint endpoint, TimeSpan serverTimeout)
    {
        var message = call.CreateMessage(endpoint.In(environment.Keyspace));
        if (message.Method != HttpMethod.Get && message.Method != HttpMethod.Head)
        {
            // If a connection ends before the response, .NET silently repeats a request that has no content. A refused second connection would then
            // look as if the request had never been sent.
            message.Content ??= new RequestBody(default, "") { HasLeft = true };
        }

        message.Headers.TryAddWithoutValidation(HeaderNames.Timeout, ((int)serverTimeout.TotalMilliseconds).ToString(CultureInfo.InvariantCulture));
        if (environment.AsksForHints && call.IsMultiplexed)
        {
            message.Headers.TryAddWithoutValidation(HintHeaders.Request, "1");
        }

        if (Activity.Current is { IdFormat: ActivityIdFormat.W3C, Id: { } id } activity)
        {
            message.Headers.TryAddWithoutValidation(HeaderNames.TraceParent, id);
            if (activity.TraceStateString is { Length: > 0 } state)
            {
                message.Headers.TryAddWithoutValidation(HeaderNames.TraceState, state);
            }
        }

        return message;
    }
}
