using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using OrleansStore.Contract.Multiplexing;
using OrleansStore.Http.Listening;
using OrleansStore.Http.OpenApi;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Routing;

namespace OrleansStore.Http.Multiplexing;

/// <summary>Upgrades an HTTP/1.1 connection to one that carries many requests at a time.</summary>
/// <remarks>No browser can open one: scripts cannot set the <c>Upgrade</c> header, and a WebSocket uses GET and another protocol name.</remarks>
/// <param name="serve">Serves one request of such a connection, as the facade serves any other.</param>
/// <param name="stopping">Set when the process begins to stop.</param>
internal sealed class MultiplexHandler(RequestDelegate serve, CancellationToken stopping)
{
    public void Map(RouteGroup api) =>
        api.Post(Frame.Path, "multiplex", HandleAsync, "Upgrades the connection to the multiplexed transport of the .NET client.")
            .With(new ApiParameter("Upgrade", $"`{Frame.Protocol}`, together with `Connection: Upgrade`.", ApiLocation.Header))
            .Returns(101, "The connection now carries frames.");

    private async Task HandleAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        var http = exchange.Http;
        var upgrade = http.Features.Get<IHttpUpgradeFeature>();
        ProblemException.ThrowIfAny(
            !exchange.MayMultiplex ? Problem.BadRequest("This server does not multiplex requests. Use plain HTTP.")
            : upgrade is not { IsUpgradableRequest: true } || exchange.Headers.Upgrade != Frame.Protocol
                ? Problem.BadRequest($"The request needs HTTP/1.1, no body, and the headers Connection: Upgrade and Upgrade: {Frame.Protocol}.")
            : stopping.IsCancellationRequested ? new Problem(ProblemTypes.Unavailable, "The process is stopping.")
            : null);
        exchange.Response.Headers.Upgrade = Frame.Protocol;
        var stream = await upgrade!.UpgradeAsync();

        // Only the requests in frames make the connection busy, so that it can be evicted at the connection limit like any other idle one.
        var entry = http.Features.Get<ConnectionEntry>();
        entry?.End();
        try
        {
            using var connection = new ServerConnection(exchange, stream, serve);
            await connection.RunAsync(stopping);
        }
        finally
        {
            entry?.Begin();
        }
    }
}
