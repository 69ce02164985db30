using System.Diagnostics.Metrics;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Authentication;

/// <summary>Authenticates a request and applies the <see cref="RouteEntry"/> of its route, before anything else of the request is read.</summary>
/// <remarks>A stranger therefore cannot learn which paths and keyspaces exist, or make the server buffer a body.</remarks>
/// <param name="facade">The facade.</param>
/// <param name="meter">The meter of the facade; not owned.</param>
internal sealed class Entrance(FacadeContext facade, Meter meter) : IDisposable
{
    // A service that an application has implemented has no access control.
    private readonly RequestAuthenticator? _authenticator = facade.Store.FindAccessControl() is { } access ? new(facade, access, meter) : null;

    /// <exception cref="StoreException">The caller may not enter.</exception>
    public async ValueTask EnterAsync(Exchange exchange)
    {
        if (_authenticator is not null && exchange.Route.Entry != RouteEntry.Open)
        {
            await _authenticator.AuthenticateAsync(exchange);
            await RequireAsync(exchange);
        }
    }

    public void Dispose() => _authenticator?.Dispose();

    private ValueTask RequireAsync(Exchange exchange)
    {
        var (store, operation, context, aborted) = (facade.Store, exchange.Operation ?? "unknown", exchange.Context, exchange.Http.RequestAborted);
        return exchange.Route.Entry switch
        {
            RouteEntry.Optional => default,
            RouteEntry.Accepted when exchange.Caller?.Rejection is null => default,
            RouteEntry.Accepted or RouteEntry.Authenticated => store.RequireAuthenticatedAsync(operation, context, aborted),
            RouteEntry.Administrator => store.RequireAdministratorAsync(operation, context, aborted),
            RouteEntry.Monitor => store.RequireMonitorAsync(operation, context, aborted),
            _ => store.RequireEntryAsync(operation, exchange.Target.Keyspace, context, aborted),
        };
    }
}
