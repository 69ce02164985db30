using OrleansStore.Consul.Calls;
using OrleansStore.Consul.Filters;
using OrleansStore.Consul.Sessions;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Consul.Services;

/// <summary>Serves <c>/v1/catalog</c>.</summary>
internal static class CatalogHandler
{
    public static async Task RegisterAsync(ConsulCall call)
    {
        var body = await call.ReadFieldsAsync();
        var (name, address, skipsNode) = (ReadNodeName(body), body.Text("Address"), body.Flag("SkipNodeUpdate"));
        if (address is null && skipsNode)
        {
            address = (await call.Registry.GetNodeAsync(name, default, call.Enter(isWrite: false), call.Aborted)).Value?.Node.Address;
        }

        var node = new RegistryNode(name, address ?? throw ConsulException.BadRequest("Must provide address"))
        {
            Id = body.Text("ID") ?? "",
            Datacenter = ReadDatacenter(call, body) ?? "",
            Metadata = body.TextMap("NodeMeta"),
            TaggedAddresses = body.TextMap("TaggedAddresses"),
        };
        var registration = new Registration(node)
        {
            Instance = body.Contains("Service") ? Definitions.ReadInstance(body.Object("Service"), "Service") : null,
            Checks = [.. Definitions.ListChecks(body).Select(Definitions.ReadCatalogCheck)],
            SkipNodeUpdate = skipsNode,
        };
        await call.Registry.RegisterAsync(registration, call.Enter(isWrite: true), call.Aborted);
        await call.SendJsonAsync(true);
    }

    // As in Consul, removing something that does not exist succeeds.
    public static async Task DeregisterAsync(ConsulCall call)
    {
        var body = await call.ReadFieldsAsync();
        var (node, instance, check, _) = (ReadNodeName(body), body.Text("ServiceID"), body.Text("CheckID"), ReadDatacenter(call, body));
        var context = call.Enter(isWrite: true);
        await (instance is not null ? call.Registry.DeregisterInstanceAsync(node, instance, context, call.Aborted)
            : check is not null ? call.Registry.DeregisterCheckAsync(node, check, context, call.Aborted)
            : call.Registry.DeregisterNodeAsync(node, context, call.Aborted));
        if (instance is null && check is null)
        {
            await SessionHandler.EndAllOfNodeAsync(call, node);
        }

        await call.SendJsonAsync(true);
    }

    public static Task ListDatacentersAsync(ConsulCall call) => call.SendJsonAsync(call.Registry.Datacenters);

    public static async Task ListNodesAsync(ConsulCall call)
    {
        var (selection, filter) = (new Selection(call), call.ReadFilter<Shapes.CatalogNode>());
        var nodes = await call.ReadNodesAsync(wakeOnHealth: false);
        await call.SendJsonAsync(filter(nodes.Where(entry => selection.Includes(entry.Node)).Select(static entry => new Shapes.CatalogNode(entry.Node))));
    }

    public static async Task ListServicesAsync(ConsulCall call)
    {
        var (selection, filter) = (new Selection(call), call.ReadFilter<Shapes.CatalogService>());
        var services = await call.ReadRegistryAsync((query, context, token) => call.Registry.ListServicesAsync(wakeOnHealth: false, query, context, token));
        var entries = services.SelectMany(static service => service.Entries).Where(entry => selection.Includes(entry.Node, entry.Instance));
        await call.SendJsonAsync(filter(entries.Select(static entry => new Shapes.CatalogService(entry)))
            .GroupBy(static instance => instance.ServiceName, StringComparer.OrdinalIgnoreCase)
            .ToDictionary(static service => service.Key, static service => service.SelectMany(static instance => instance.ServiceTags).Distinct()));
    }

    public static async Task GetServiceAsync(ConsulCall call)
    {
        var filter = call.ReadFilter<Shapes.CatalogService>();
        await call.SendJsonAsync(filter((await call.ReadInstancesAsync()).Select(static entry => new Shapes.CatalogService(entry))));
    }

    public static async Task GetNodeAsync(ConsulCall call)
    {
        var filter = call.ReadFilter<Shapes.Instance>();
        await call.SendJsonAsync(await call.ReadNodeAsync(call.ReadArgument("node name")) is { } entry
            ? new { Node = new Shapes.CatalogNode(entry.Node), Services = filter(Shapes.InstancesOf(entry)).ToDictionary(static instance => instance.ID) }
            : null);
    }

    public static async Task ListNodeServicesAsync(ConsulCall call)
    {
        var filter = call.ReadFilter<Shapes.Instance>();
        var entry = await call.ReadNodeAsync(call.ReadArgument("node name"));
        await call.SendJsonAsync(new { Node = entry is null ? null : new Shapes.CatalogNode(entry.Node), Services = filter(Shapes.InstancesOf(entry)) });
    }

    private static string ReadNodeName(JsonFields body) => body.Text("Node") ?? throw ConsulException.BadRequest("Must provide node");

    private static string? ReadDatacenter(ConsulCall call, JsonFields body) => call.RequireDatacenter(body.Text("Datacenter") ?? call.Query.Text("dc"));
}
