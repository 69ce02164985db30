using OrleansStore.Consul.Calls;
using OrleansStore.Consul.Filters;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Consul.Services;

/// <summary>Serves <c>/v1/health</c>.</summary>
internal static class HealthHandler
{
    public static async Task GetServiceAsync(ConsulCall call)
    {
        var (onlyPassing, filter) = (call.Query.Flag("passing"), call.ReadFilter<Shapes.Health>());
        var entries = (await call.ReadInstancesAsync()).Where(entry => !onlyPassing || entry.Status == CheckStatus.Passing);
        await call.SendJsonAsync(filter(entries.Select(static entry => new Shapes.Health(entry))));
    }

    public static async Task ListServiceChecksAsync(ConsulCall call)
    {
        var filter = call.ReadFilter<Shapes.Check>();
        await call.SendJsonAsync(filter((await call.ReadInstancesAsync()).SelectMany(Shapes.ChecksOf).Where(static check => check.ServiceID.Length > 0)));
    }

    public static async Task ListNodeChecksAsync(ConsulCall call)
    {
        var filter = call.ReadFilter<Shapes.Check>();
        await call.SendJsonAsync(await call.ReadNodeAsync(call.ReadArgument("node name")) is { } node ? filter(Shapes.ChecksOf(node)) : []);
    }

    public static async Task ListChecksInStateAsync(ConsulCall call)
    {
        var (state, selection, filter) = (call.ReadArgument("check state"), new Selection(call), call.ReadFilter<Shapes.Check>());
        var nodes = await call.ReadNodesAsync(wakeOnHealth: true);
        await call.SendJsonAsync(filter(nodes.SelectMany(node => Shapes.ChecksOf(node, selection)).Where(check => state == "any" || state == check.Status)));
    }
}
