using System.Runtime.CompilerServices;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http.Watches;

/// <summary>Watches through one datacenter after the other: if one cannot continue, the next resumes from the last token.</summary>
internal sealed class WatchRun(CallEnvironment environment, WatchRequest request)
{
    private readonly WatchProgress _progress = new(request);

    // The endpoints that were tried since the watch was last served.
    private readonly HashSet<Endpoint> _tried = [];
    private CallRoute _route = new(environment.Endpoints);
    private EndpointList _endpoints = environment.Endpoints.Current;
    private TimeSpan _servedAt;
    private TimeSpan? _refusedSince;

    /// <exception cref="StoreException">The store or a proxy refuses the watch, it cannot begin in time, or it cannot continue from its position.</exception>
    public async IAsyncEnumerable<WatchEvent> RunAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        _servedAt = environment.Endpoints.Now;
        while (true)
        {
            if (_endpoints != environment.Endpoints.Current)
            {
                // A watch can run for days, and datacenters are added and removed meanwhile.
                (_route, _endpoints) = (new CallRoute(environment.Endpoints), environment.Endpoints.Current);
            }

            var endpoint = _route.Next(environment.Endpoints.Now);
            var (connection, fault) = await OpenAsync(endpoint, cancellationToken).ConfigureAwait(false);
            if (connection is not null)
            {
                using (connection)
                {
                    while (await ReadAsync(connection, endpoint, cancellationToken).ConfigureAwait(false) is { } received)
                    {
                        yield return received;
                    }
                }

                (_servedAt, _refusedSince) = (environment.Endpoints.Now, null);
                _tried.Clear();
                if (connection.HasOldCredential)
                {
                    // The datacenter has not failed, so the choice begins again with the best one.
                    _route = new CallRoute(environment.Endpoints);
                    continue;
                }
            }
            else if (HandleFailure(endpoint, fault!) is { } outage)
            {
                yield return outage;
            }

            _route.Failed(endpoint, environment.Endpoints.Now);
            await Task.Delay(_progress.NextPause(environment.Retries), environment.Retries.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private static bool IsBroken(Exception exception, CancellationToken cancellationToken) =>
        TransportFailure.Is(exception) || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested);

    /// <summary>Handles a failed attempt to open the watch.</summary>
    /// <returns>The event that reports an outage, if one is due.</returns>
    /// <exception cref="StoreException">The watch has not begun in time, or a refusal has lasted.</exception>
    private WatchEvent? HandleFailure(Endpoint endpoint, StoreException fault)
    {
        var (now, timeout) = (environment.Endpoints.Now, environment.Options.Timeout);
        _refusedSince ??= fault.IsTransient ? null : now;
        _tried.Add(endpoint);

        // One frozen datacenter uses up the whole timeout, so the others get their turn first. The route may pass over one that failed recently.
        var isEveryEndpointTried = _tried.Count >= _route.Count || now - _servedAt >= timeout * 2 * _route.Count;
        if (now - _servedAt < timeout || !isEveryEndpointTried)
        {
            return null;
        }

        return !_progress.HasBegun || (!fault.IsTransient && now - _refusedSince >= timeout) ? throw fault : _progress.ReportOutage(fault.Message);
    }

    /// <returns>The connection, or a fault. A fault that is not transient is a refusal by a proxy, which another endpoint may not repeat.</returns>
    private async ValueTask<(WatchConnection? Connection, StoreException? Fault)> OpenAsync(Endpoint endpoint, CancellationToken cancellationToken)
    {
        var isProbe = endpoint.Health.Enter(environment.Endpoints.Now);
        var blame = Blame.Undecided;
        try
        {
            var opened = await WatchConnection.OpenAsync(environment, endpoint, request, _progress.Token, cancellationToken).ConfigureAwait(false);
            blame = opened.Connection is null ? Blame.Slow : Blame.None;
            return opened;
        }
        catch (Exception e) when (IsBroken(e, cancellationToken))
        {
            blame = Blame.Broken;
            return (null, new StoreException(ErrorCode.Unavailable, TransportFailure.DescribeUnreachable(endpoint.Origin, e), isTransient: true, e));
        }
        catch (StoreException e) when (TokenHandler.IsWithoutToken(e))
        {
            cancellationToken.ThrowIfCancellationRequested();
            return (null, e);
        }
        finally
        {
            environment.Endpoints.Report(endpoint, isProbe, blame);
        }
    }

    /// <returns>Null if another datacenter has to continue.</returns>
    private async ValueTask<WatchEvent?> ReadAsync(WatchConnection connection, Endpoint endpoint, CancellationToken cancellationToken)
    {
        while (true)
        {
            WatchEvent? received;
            try
            {
                received = await connection.ReadAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (IsBroken(e, cancellationToken))
            {
                environment.Endpoints.Report(endpoint, isProbe: false, Blame.Broken);
                return null;
            }
            catch (StoreException e) when (e.Code is ErrorCode.Unauthenticated or ErrorCode.AccessStale)
            {
                // Reopening renews an expired token. If the credential was revoked, that request is refused, which ends the watch.
                return null;
            }

            if (!_progress.Take(received, out var deliver) || deliver is not null)
            {
                return deliver;
            }
        }
    }
}
