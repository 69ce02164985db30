using System.Runtime.CompilerServices;
using OrleansStore.Client.Retries;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Watches through routers: if one cannot continue, or its silo dies or freezes, the next resumes from the last token.</summary>
internal sealed class GrainWatch(RouterSource routers, RetryLoop retries, WatchRequest request)
{
    // A silo sends a heartbeat every 2 s.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(5);

    // A silo answers within 5 s, even if it cannot serve the watch.
    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(7);

    // Until the cluster notices a frozen silo, the next grain may be placed on it again.
    private static readonly TimeSpan FirstResumeTimeout = TimeSpan.FromSeconds(1);

    private readonly WatchProgress _progress = new(request);
    private TimeSpan _openTimeout = OpenTimeout;
    private long _servedAt;
    private string? _lastFault;
    private ErrorCode _lastCode = ErrorCode.Unavailable;

    // The router whose token the store has refused, until the provider has supplied another token.
    private (IStoreRouter Router, StoreException Refusal)? _refused;

    // False from a refusal until the watch is open again, so that a provider of invalid tokens cannot keep the watch alive.
    private bool _mayRenew = true;

    /// <exception cref="StoreException">The store refuses the watch, it cannot begin in time, or it cannot continue from its position.</exception>
    public async IAsyncEnumerable<WatchEvent> RunAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        _servedAt = retries.Time.GetTimestamp();
        while (true)
        {
            var wasOpen = false;
            if (await FindRouterAsync(cancellationToken) is { } router)
            {
                var resumed = request with { From = _progress.Token };
                await using var stream = new GrainWatchStream(router, resumed, retries.Time, cancellationToken) { Timeout = _openTimeout };
                while (await NextAsync(router, stream, cancellationToken) is { } received)
                {
                    yield return received;
                }

                wasOpen = stream.IsOpen;
            }

            _openTimeout = wasOpen ? FirstResumeTimeout : TimeSpan.FromTicks(Math.Min(_openTimeout.Ticks * 3 / 2, OpenTimeout.Ticks));
            _servedAt = wasOpen ? retries.Time.GetTimestamp() : _servedAt;
            if (retries.Time.GetElapsedTime(_servedAt) >= retries.Options.Timeout)
            {
                if (!_progress.HasBegun)
                {
                    throw new StoreException(_lastCode, $"The store cannot be watched now. {_lastFault}".TrimEnd(), isTransient: true);
                }

                if (_progress.ReportOutage(_lastFault) is { } outage)
                {
                    yield return outage;
                }
            }

            await Task.Delay(_progress.NextPause(retries), retries.Time, cancellationToken);
        }
    }

    /// <summary>Returns the router with the current token, which is a new one after a refusal. Returns null if the token provider fails.</summary>
    private async ValueTask<IStoreRouter?> FindRouterAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_refused is var (router, refusal) && !await routers.TryRenewAsync(router, retries.Options.Timeout, cancellationToken))
            {
                throw refusal;
            }

            _refused = null;
            return await routers.GetAsync(retries.Options.Timeout, cancellationToken);
        }
        catch (Exception reason) when (reason is TimeoutException or StoreException { IsTransient: true })
        {
            (_lastCode, _lastFault) = (ErrorCode.Unauthenticated, (reason is TimeoutException late ? Verdicts.NoTokenInTime(late) : reason).Message);
            return null;
        }
    }

    /// <returns>Null if another router has to continue.</returns>
    private async ValueTask<WatchEvent?> NextAsync(IStoreRouter router, GrainWatchStream stream, CancellationToken cancellationToken)
    {
        while (true)
        {
            // Mode audit would never end the watch for its old token.
            if (stream.IsOpen && routers.IsOutdated(router))
            {
                return null;
            }

            RouterAnswer<WatchEvent>? answer;
            try
            {
                answer = await stream.ReadAsync();
            }
            catch (Exception reason) when (!cancellationToken.IsCancellationRequested)
            {
                // Orleans reports a lost silo with many exception types. The events so far are valid, and the token says where to resume.
                (_lastCode, _lastFault) = (ErrorCode.Unavailable, reason.Message);
                return null;
            }

            if (answer is { Result: null })
            {
                var refusal = Verdicts.RefusalOf(answer);
                if (refusal.Code != ErrorCode.Unauthenticated || routers.Fixed is not null || !_mayRenew)
                {
                    throw refusal;
                }

                (_refused, _mayRenew, _lastCode, _lastFault) = ((router, refusal), false, refusal.Code, refusal.Message);
                return null;
            }

            if (answer?.Result is { Kind: WatchEventKind.Open })
            {
                // The router of this process sends no heartbeats.
                stream.Timeout = Timeout.InfiniteTimeSpan;
                _mayRenew = true;
            }
            else if (answer?.Result is { } received && _progress.IsHeartbeat(received))
            {
                stream.Timeout = MaxSilence;
            }

            if (!_progress.Take(answer?.Result, out var deliver))
            {
                (_lastCode, _lastFault) = (answer?.TransientError ?? ErrorCode.Unavailable, _progress.EndReason);
                return null;
            }

            if (deliver is not null)
            {
                return deliver;
            }
        }
    }
}
