using System.Collections.Immutable;
using System.Net;
using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.State;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Discovery.Access;

/// <summary>Builds the results of queries from the parts of the registry that a caller may read.</summary>
internal static class VisibleItems
{
    public static ImmutableArray<ServiceSummary> Services(RegistryState state, KeyspaceRights? rights) =>
    [
        .. from name in state.ServiceNames
           where rights.MayRead(AccessKeys.OfService(name))
           let entries = state.EntriesOf(name)
           select new ServiceSummary(entries[0].Instance.Service, entries),
    ];

    public static ImmutableArray<NodeEntry> Nodes(RegistryState state, KeyspaceRights? rights) =>
        [.. state.Nodes.Values.Select(node => Node(node, rights)).OfType<NodeEntry>()];

    public static ImmutableArray<AddressOwner> Owners(RegistryState state, IPAddress address, KeyspaceRights? rights) =>
    [
        .. from member in state.MembersAt(address)
           let node = state.NodeOf(member.Node)
           let instance = node.Instances.GetValueOrDefault(member.Id)
           where instance is null ? Node(node, rights) is not null : rights.MayRead(AccessKeys.OfService(instance.Service))
           select new AddressOwner(node.Node!, instance),
    ];

    /// <summary>Returns a node if the caller may read it or one of its instances.</summary>
    public static NodeEntry? Node(NodeState state, KeyspaceRights? rights)
    {
        ImmutableArray<ServiceInstance> instances = [.. state.Instances.Values.Where(each => rights.MayRead(AccessKeys.OfService(each.Service)))];
        if (state.Node is not { } node || (instances.IsEmpty && !rights.MayRead(AccessKeys.OfNode(node.Name))))
        {
            return null;
        }

        var ids = instances.Select(static instance => instance.Id).Append("").ToHashSet();
        return new NodeEntry(node, instances, [.. state.Checks.Values.Where(check => ids.Contains(check.InstanceId))]);
    }
}
