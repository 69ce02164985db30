using OrleansStore.Contract;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Administration;

/// <summary>Lists the client addresses that the datacenters have announced.</summary>
internal static class EndpointsHandler
{
    public static async Task ReadAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        var (store, datacenter, endpoints) = await exchange.ExecuteAsync(new EndpointsRequest(), isWrite: false);
        await Reply.JsonAsync(exchange, new EndpointsAnswer(
            store.ToString(), datacenter, [.. endpoints.Select(static each => new EndpointEntry(each.Datacenter, each.Address))]));
    }
}
