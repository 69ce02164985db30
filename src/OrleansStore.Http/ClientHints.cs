using System.Globalization;
using OrleansStore.Contract;
using OrleansStore.Contract.Multiplexing;

namespace OrleansStore.Http;

/// <summary>Adds the <see cref="HintHeaders"/> to the responses of a client that asks for them.</summary>
internal static class ClientHints
{
    /// <summary>Names the leader of the request's bucket if that is another silo, and offers the multiplexed transport.</summary>
    public static void AddRoutes(Exchange exchange, BucketId bucket)
    {
        if (!AreWanted(exchange))
        {
            return;
        }

        var headers = exchange.Response.Headers;
        if (exchange.Store.FindRoute(bucket) is (var count, var local, var leader) route && leader != local && leader != DatacenterId.None)
        {
            headers[HintHeaders.Leader] = string.Create(CultureInfo.InvariantCulture, $"{leader.Value} {route.PositionOf(bucket)} {count}");
        }

        OfferMultiplexing(exchange);
    }

    public static void OfferMultiplexing(Exchange exchange)
    {
        if (AreWanted(exchange) && exchange.MayMultiplex)
        {
            exchange.Response.Headers[HintHeaders.Multiplex] = Frame.Protocol;
        }
    }

    /// <summary>Names this silo and those near it, so that the client can tell which of its addresses reaches a leader.</summary>
    public static void AddDatacenter(Exchange exchange)
    {
        if (AreWanted(exchange) && exchange.Store.FindRoute(default) is { Local: var local, Near: var near })
        {
            exchange.Response.Headers[HintHeaders.Datacenter] = local.Value.ToString(CultureInfo.InvariantCulture);
            exchange.Response.Headers[HintHeaders.Near] = near.Count > 0 ? string.Join(' ', near.Select(static silo => silo.Value)) : null;
        }
    }

    private static bool AreWanted(Exchange exchange) => exchange.Headers[HintHeaders.Request] == "1";
}
