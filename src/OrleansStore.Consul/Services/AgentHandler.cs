using Microsoft.AspNetCore.Http;
using OrleansStore.Consul.Calls;
using OrleansStore.Consul.Filters;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Consul.Services;

/// <summary>Serves the services and checks of <c>/v1/agent</c>. They belong to the node of the caller's address.</summary>
internal static class AgentHandler
{
    public static async Task RegisterServiceAsync(ConsulCall call)
    {
        var body = await call.ReadFieldsAsync();
        var (instance, definitions) = (Definitions.ReadInstance(body, "Name"), Definitions.ListChecks(body));
        var checks = definitions.Select((fields, i) =>
        {
            var id = fields.Text("CheckID") ?? (definitions.Count == 1 ? $"service:{instance.Id}" : $"service:{instance.Id}:{i + 1}");
            var name = fields.Text("Name") ?? $"Service '{instance.Service}' check";
            return Definitions.ReadAgentCheck(fields, id, call.Node) with { Name = name, InstanceId = instance.Id };
        });
        await RegisterAsync(call, new(call.Node) { Instance = instance, Checks = [.. checks], ReplaceChecks = call.Query.Flag("replace-existing-checks") });
    }

    public static async Task RegisterCheckAsync(ConsulCall call)
    {
        var body = await call.ReadFieldsAsync();
        var name = body.Text("Name") ?? throw ConsulException.BadRequest("Missing check name");
        var check = Definitions.ReadAgentCheck(body, body.Text("ID") ?? body.Text("CheckID") ?? name, call.Node);
        await RegisterAsync(call, new(call.Node) { Checks = [check] });
    }

    public static async Task DeregisterServiceAsync(ConsulCall call)
    {
        var id = call.ReadArgument("service ID");
        if (!await call.Registry.DeregisterInstanceAsync(call.Node.Name, id, call.Enter(isWrite: true), call.Aborted))
        {
            await RefuseIfElsewhereAsync(call, "service", id, node => node.Instances.Any(instance => instance.Id == id));
        }

        await call.SendEmptyAsync();
    }

    public static async Task DeregisterCheckAsync(ConsulCall call)
    {
        var id = call.ReadArgument("check ID");
        if (!await call.Registry.DeregisterCheckAsync(call.Node.Name, id, call.Enter(isWrite: true), call.Aborted))
        {
            await RefuseIfElsewhereAsync(call, "check", id, node => node.Checks.Any(check => check.Id == id));
        }

        await call.SendEmptyAsync();
    }

    public static Task SetCheckAsync(ConsulCall call, CheckStatus status) => SetCheckAsync(call, status, call.Query.Text("note"));

    public static async Task UpdateCheckAsync(ConsulCall call)
    {
        var body = await call.ReadFieldsAsync();
        await SetCheckAsync(call, Definitions.ParseStatus(body.Text("Status")), body.Text("Output"));
    }

    public static Task SetNodeMaintenanceAsync(ConsulCall call) => SetMaintenanceAsync(call, null);

    public static Task SetServiceMaintenanceAsync(ConsulCall call) => SetMaintenanceAsync(call, call.ReadArgument("service ID"));

    public static async Task ListServicesAsync(ConsulCall call)
    {
        var filter = call.ReadFilter<Shapes.Instance>();
        await call.SendJsonAsync(filter(Shapes.InstancesOf(await ReadOwnNodeAsync(call))).ToDictionary(static instance => instance.ID));
    }

    public static async Task ListChecksAsync(ConsulCall call)
    {
        var filter = call.ReadFilter<Shapes.Check>();
        await call.SendJsonAsync(filter(Shapes.ChecksOf(await ReadOwnNodeAsync(call))).ToDictionary(static check => check.CheckID));
    }

    public static async Task GetServiceAsync(ConsulCall call)
    {
        var id = call.ReadArgument("service ID");
        var instance = (await ReadOwnNodeAsync(call)).Instances.FirstOrDefault(each => each.Id == id);
        await call.SendJsonAsync(new Shapes.Instance(instance ?? throw Unknown(call, "service", id)));
    }

    /// <summary>Reports the health of the caller's instances with an id or a name, also as the status of the response.</summary>
    public static async Task GetHealthAsync(ConsulCall call, bool byName)
    {
        var (subject, node) = (call.ReadArgument("service"), await ReadOwnNodeAsync(call));
        var entries = node.Instances
            .Where(instance => byName ? instance.Service.Equals(subject, StringComparison.OrdinalIgnoreCase) : instance.Id == subject)
            .Select(instance => new ServiceEntry(node.Node, instance, node.Checks.RemoveAll(each => each.InstanceId != "" && each.InstanceId != instance.Id)))
            .ToList();
        var worst = entries.Count > 0 ? entries.Max(static entry => entry.Status) : throw Unknown(call, "service", subject);
        var status = worst switch
        {
            CheckStatus.Passing => StatusCodes.Status200OK,
            CheckStatus.Warning => StatusCodes.Status429TooManyRequests,
            _ => StatusCodes.Status503ServiceUnavailable,
        };
        var reports = entries.ConvertAll(static entry =>
            new { AggregatedStatus = Shapes.NameOf(entry.Status), Service = new Shapes.Instance(entry.Instance), Checks = Shapes.ChecksOf(entry) });
        await (call.Query.Text("format") == "text" || call.Exchange.Headers.Accept == "text/plain"
            ? Answers.SendTextAsync(call.Exchange, status, Shapes.NameOf(worst))
            : call.SendJsonAsync<object>(byName ? reports : reports[0], status));
    }

    private static async Task<NodeEntry> ReadOwnNodeAsync(ConsulCall call) => await call.ReadNodeAsync(call.Node.Name) ?? new NodeEntry(call.Node, [], []);

    // Many programs deregister before they register. An id that no node has is therefore no error, and that of another machine must not be removed.
    private static async Task RefuseIfElsewhereAsync(ConsulCall call, string kind, string id, Func<NodeEntry, bool> hasId)
    {
        var (nodes, _) = await call.Registry.ListNodesAsync(wakeOnHealth: false, query: default, call.Enter(isWrite: false), call.Aborted);
        if (nodes.FirstOrDefault(hasId) is { Node.Name: var other })
        {
            throw ConsulException.NotFound(
                $"Unknown {kind} ID \"{id}\" on the node {call.Node.Name}, but the node {other} has it. Nothing was changed. " +
                "Send the request from the address that registered it, or name that node in /v1/catalog/deregister.");
        }
    }

    private static async Task RegisterAsync(ConsulCall call, Registration registration)
    {
        await call.Registry.RegisterAsync(registration, call.Enter(isWrite: true), call.Aborted);
        await call.SendEmptyAsync();
    }

    private static async Task SetCheckAsync(ConsulCall call, CheckStatus status, string? output)
    {
        var id = call.ReadArgument("check ID");
        var isKnown = await call.Registry.UpdateCheckAsync(call.Node.Name, id, status, output ?? "", call.Enter(isWrite: true), call.Aborted);
        await ConfirmAsync(call, isKnown, "check", id);
    }

    private static async Task SetMaintenanceAsync(ConsulCall call, string? instanceId)
    {
        var enable = call.Query.Text("enable") is null ? throw ConsulException.BadRequest("Missing value for enable") : call.Query.Flag("enable");
        var reason = call.Query.Text("reason") ?? "";
        var isKnown = await call.Registry.SetMaintenanceAsync(call.Node, instanceId, enable, reason, call.Enter(isWrite: true), call.Aborted);
        await ConfirmAsync(call, isKnown || instanceId is null, "service", instanceId);
    }

    private static Task ConfirmAsync(ConsulCall call, bool isKnown, string kind, string? id) => isKnown ? call.SendEmptyAsync() : throw Unknown(call, kind, id);

    private static ConsulException Unknown(ConsulCall call, string kind, string? id) =>
        ConsulException.NotFound($"Unknown {kind} ID \"{id}\" on the node {call.Node.Name}. Send the request from the address that registered it.");
}
