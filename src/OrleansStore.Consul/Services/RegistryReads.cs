using System.Collections.Immutable;
using OrleansStore.Consul.Calls;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Consul.Services;

/// <summary>The queries of the registry that several routes share. Each may block.</summary>
internal static class RegistryReads
{
    /// <summary>Returns the selected instances of the service that the path names, those of the nearest datacenter first.</summary>
    public static async Task<IEnumerable<ServiceEntry>> ReadInstancesAsync(this ConsulCall call)
    {
        var (name, selection, datacenters) = (call.ReadArgument("service name"), new Selection(call), call.Registry.Datacenters);
        var entries = await call.ReadRegistryAsync((query, context, token) => call.Registry.GetServiceAsync(name, query, context, token));
        var servers = await ServerEntries.OfServiceAsync(call.Registry, name, call.Context, call.Aborted);
        return entries.Concat(servers).Where(selection.Includes).OrderBy(entry => (uint)datacenters.IndexOf(entry.Instance.Datacenter));
    }

    public static async Task<NodeEntry?> ReadNodeAsync(this ConsulCall call, string name) =>
        await call.ReadRegistryAsync((query, context, token) => call.Registry.GetNodeAsync(name, query, context, token))
        ?? await ServerEntries.FindNodeAsync(call.Registry, name, call.Context, call.Aborted);

    public static Task<ImmutableArray<NodeEntry>> ReadNodesAsync(this ConsulCall call, bool wakeOnHealth) =>
        call.ReadRegistryAsync((query, context, token) => call.Registry.ListNodesAsync(wakeOnHealth, query, context, token));
}
