using System.Diagnostics.Metrics;
using System.Net;
using OrleansStore.Service.Access;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Authentication;

/// <summary>Authenticates a request and applies the <see cref="RouteEntry"/> of its route, before anything else of the request is read.</summary>
/// <remarks>A stranger therefore cannot learn which paths and keyspaces exist, or make the server buffer a body.</remarks>
/// <param name="facade">The facade.</param>
/// <param name="meter">The meter of the facade; not owned.</param>
internal sealed class Entrance(FacadeContext facade, Meter meter) : IDisposable
{
    public const string OpenByAccident = "Access control is not on, so the store is served only on loopback. " +
        "In the options of the store, set Access.Mode to On, or to Off if everyone may use it.";

    // A service that an application has implemented has no access control.
    private readonly RequestAuthenticator? _authenticator = facade.Store.Access is { } access ? new(facade, access, meter) : null;

    private readonly AccessControl? _access = facade.Store.Access;

    /// <exception cref="StoreException">The caller may not enter.</exception>
    public async ValueTask EnterAsync(Exchange exchange)
    {
        // The start checks the store's own ports. An application's web server may listen anywhere.
        if (_access is { Mode: not AccessMode.On, Options.IsOffByChoice: false } && exchange.Http.Connection.LocalIpAddress is { } local
            && !IPAddress.IsLoopback(local.IsIPv4MappedToIPv6 ? local.MapToIPv4() : local))
        {
            throw new StoreException(ErrorCode.Forbidden, OpenByAccident);
        }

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
