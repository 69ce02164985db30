using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Service.Status;

namespace OrleansStore.Http.Observation;

/// <summary>Lists the client addresses that the datacenters have announced.</summary>
internal static class EndpointsHandler
{
    /// <summary>GET and HEAD.</summary>
    public static async Task ReadAsync(Exchange exchange)
    {
        if (!QueryParameters.TryRead(exchange.Target.Query, [], out _, out var problem))
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        var endpoints = await exchange.Facade.Store.GetEndpointsAsync(exchange.Enter(isWrite: false), exchange.Http.RequestAborted);
        await Reply.JsonAsync(exchange, StatusCodes.Status200OK, endpoints, static (reply, endpoints) => Write(reply.Writer, endpoints));
    }

    private static void Write(Utf8JsonWriter writer, StoreEndpoints endpoints)
    {
        writer.WriteStartObject();
        writer.WriteString("store"u8, endpoints.StoreId.ToString());
        writer.WriteString("datacenter"u8, endpoints.Datacenter);
        writer.WriteStartArray("endpoints"u8);
        foreach (var endpoint in endpoints.Datacenters)
        {
            writer.WriteStartObject();
            writer.WriteString("datacenter"u8, endpoint.Datacenter);
            writer.WriteString("address"u8, endpoint.Address);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
        writer.WriteEndObject();
    }
}
