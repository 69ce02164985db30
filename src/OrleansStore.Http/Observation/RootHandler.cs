using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Observation;

/// <summary>GET and HEAD of the root, which names the service and links to the rest of the API. Parameters are ignored.</summary>
internal static class RootHandler
{
    public static Task HandleAsync(Exchange exchange) =>
        Reply.JsonAsync(exchange, StatusCodes.Status200OK, exchange.Facade.Store.Datacenter, static (json, datacenter) =>
        {
            var writer = json.Writer;
            writer.WriteStartObject();
            writer.WriteString("service"u8, "OrleansStore"u8);
            writer.WriteString("datacenter"u8, datacenter);
            writer.WriteStartObject("links"u8);
            writer.WriteString("keys"u8, "/v1/kv"u8);
            writer.WriteString("status"u8, "/v1/status"u8);
            writer.WriteString("ready"u8, "/health/ready"u8);
            writer.WriteString("live"u8, "/health/live"u8);
            writer.WriteString("metrics"u8, "/metrics"u8);
            writer.WriteString("openapi"u8, "/openapi/v1.json"u8);
            writer.WriteEndObject();
            writer.WriteEndObject();
        });
}
