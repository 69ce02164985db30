using OrleansStore.Contract;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Administration;

/// <summary>Names the service and links to the rest of the API. Parameters are ignored.</summary>
internal static class RootHandler
{
    private static readonly RootLinks Links = new("/v1/kv", "/v1/status", "/health/ready", "/health/live", "/metrics", "/openapi/v1.json", Route.ConsolePrefix);

    public static Task HandleAsync(Exchange exchange) => Reply.JsonAsync(exchange, new RootAnswer("OrleansStore", exchange.Facade.Store.Datacenter, Links));
}
