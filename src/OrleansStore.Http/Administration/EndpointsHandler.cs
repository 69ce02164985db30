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
        var known = await exchange.ExecuteAsync(new EndpointsRequest(), isWrite: false);
        var entries = known.Datacenters.Select(static each => new EndpointEntry(each.Datacenter, each.Address, each.Silo));
        await Reply.JsonAsync(exchange, new EndpointsAnswer(known.StoreId.ToString(), known.Datacenter, [.. entries], known.Silo));
    }
}
