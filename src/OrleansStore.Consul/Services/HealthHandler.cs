using OrleansStore.Consul.Calls;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Consul.Services;

/// <summary>Serves <c>/v1/health</c>.</summary>
internal static class HealthHandler
{
    public static async Task GetServiceAsync(ConsulCall call)
    {
        var onlyPassing = call.Query.Flag("passing");
        var entries = await call.ReadInstancesAsync();
        await call.SendJsonAsync(entries.Where(entry => !onlyPassing || entry.Status == CheckStatus.Passing).Select(Shapes.Health));
    }

    public static async Task ListServiceChecksAsync(ConsulCall call) => await call.SendJsonAsync((await call.ReadInstancesAsync())
        .SelectMany(static entry => Shapes.Checks(entry, entry.Checks.Where(static check => check.InstanceId.Length > 0))));

    public static async Task ListNodeChecksAsync(ConsulCall call)
    {
        var node = await call.ReadNodeAsync(call.ReadArgument("node name"));
        await call.SendJsonAsync(node is null ? [] : Shapes.ChecksOf(node).Select(each => Shapes.Check(node.Node, each.Instance, each.Check)));
    }

    public static async Task ListChecksInStateAsync(ConsulCall call)
    {
        var (state, selection) = (call.ReadArgument("check state"), new Selection(call));
        var nodes = await call.ReadNodesAsync(wakeOnHealth: true);
        await call.SendJsonAsync(nodes.SelectMany(node => Shapes.ChecksOf(node)
            .Where(each => (state == "any" || state == Shapes.NameOf(each.Check.Status)) && selection.Includes(node.Node, each.Instance))
            .Select(each => Shapes.Check(node.Node, each.Instance, each.Check))));
    }
}
