using System.Runtime.CompilerServices;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Watches;

/// <summary>Watches through one datacenter after the other: where one cannot go on, the next does from the last token.</summary>
internal sealed class WatchRun(CallEnvironment environment, WatchRequest request)
{
    private CallRoute _route = new(environment.Endpoints);
    private EndpointList _endpoints = environment.Endpoints.Current;
    private readonly WatchProgress _progress = new(request);

    /// <exception cref="StoreException">The store refuses the watch, or cannot begin it in time, or changes were missed: <see cref="ErrorCode.Compacted"/>.</exception>
    public async IAsyncEnumerable<WatchEvent> RunAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var began = environment.Endpoints.Now;
        while (true)
        {
            if (_endpoints != environment.Endpoints.Current)
            {
                // A watch goes on for days, and datacenters come and go.
                (_route, _endpoints) = (new CallRoute(environment.Endpoints), environment.Endpoints.Current);
            }

            var endpoint = _route.Next(environment.Endpoints.Now);
            var (connection, fault) = await OpenAsync(endpoint, cancellationToken).ConfigureAwait(false);
            if (connection is not null)
            {
                using (connection)
                {
                    while (await ReadAsync(connection, endpoint, cancellationToken).ConfigureAwait(false) is { } told)
                    {
                        yield return told;
                    }
                }
            }
            else if (!_progress.HasBegun && environment.Endpoints.Now - began >= environment.Options.Timeout)
            {
                throw fault!;
            }

            _route.Failed(endpoint, environment.Endpoints.Now);
            var options = environment.Options;
            await Task.Delay(_progress.NextPause(options.InitialBackoff, options.MaxBackoff, environment.Random.NextFraction()), environment.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask<(WatchConnection? Connection, StoreException? Fault)> OpenAsync(Endpoint endpoint, CancellationToken cancellationToken)
    {
        var isProbe = endpoint.Health.Enter(environment.Endpoints.Now);
        var blame = Blame.Undecided;
        try
        {
            var connection = await WatchConnection.OpenAsync(environment, endpoint, request, _progress.Token, cancellationToken).ConfigureAwait(false);
            blame = Blame.None;
            return (connection, null);
        }
        catch (StoreException fault) when (fault.IsTransient)
        {
            blame = Blame.Slow;
            return (null, fault);
        }
        catch (Exception e) when (IsBroken(e, cancellationToken))
        {
            blame = Blame.Broken;
            return (null, new StoreException(ErrorCode.Unavailable, $"{endpoint.Origin} cannot be reached.", isTransient: true, e));
        }
        finally
        {
            environment.Endpoints.Report(endpoint, isProbe, blame);
        }
    }

    /// <returns>Null where another datacenter has to go on.</returns>
    private async ValueTask<WatchEvent?> ReadAsync(WatchConnection connection, Endpoint endpoint, CancellationToken cancellationToken)
    {
        while (true)
        {
            WatchEvent? told;
            try
            {
                told = await connection.ReadAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (IsBroken(e, cancellationToken))
            {
                environment.Endpoints.Report(endpoint, isProbe: false, Blame.Broken);
                return null;
            }

            if (_progress.Take(told) is var isTold and not false)
            {
                return isTold is null ? null : told;
            }
        }
    }

    private static bool IsBroken(Exception exception, CancellationToken cancellationToken) =>
        TransportFailure.Is(exception) || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested);
}
