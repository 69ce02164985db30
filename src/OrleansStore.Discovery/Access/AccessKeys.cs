using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.State;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Discovery.Access;

/// <summary>The keys by which access rules name services and nodes. No records have these keys.</summary>
internal static class AccessKeys
{
    public const string Services = "_services/";
    public const string Nodes = "_nodes/";

    public static StoreKey OfService(string name) => StoreKey.FromText($"{Services}{RegistryKeys.Fold(name)}/");

    // A slash in the name must not make the node a part of another node's prefix.
    public static StoreKey OfNode(string name) => StoreKey.FromText($"{Nodes}{RegistryKeys.Fold(name).Replace("/", "%2F", StringComparison.Ordinal)}/");

    /// <summary>Returns the key of the service of an instance; none if the node lacks the instance.</summary>
    public static IEnumerable<StoreKey> OfInstance(NodeState node, string id) =>
        node.Instances.TryGetValue(id, out var found) ? [OfService(found.Service)] : [];

    /// <summary>Returns the key of the service or node that a check belongs to; none if the node lacks the check.</summary>
    public static IEnumerable<StoreKey> OfCheck(NodeState node, string id) => node.Checks.GetValueOrDefault(id) switch
    {
        null => [],
        { InstanceId: "" } => [OfNode(node.Node!.Name)],
        var check => OfInstance(node, check.InstanceId),
    };

    /// <summary>Returns the key of the target of an alias check. An instance that does not exist yet could belong to any service.</summary>
    public static StoreKey OfAliasTarget(NodeState target, HealthCheck alias) =>
        alias.Target is "" ? OfNode(alias.AliasNode!) : OfInstance(target, alias.Target).FirstOrDefault(StoreKey.FromText(Services));

    /// <summary>Returns the keys of everything that a registration creates or replaces.</summary>
    public static IEnumerable<StoreKey> OfRegistration(NodeState node, Registration registration)
    {
        var instance = registration.Instance;
        var changesNode = registration.Node.IsImplicit ? MovesOthers(node, registration) : !registration.SkipNodeUpdate || node.Node is null;
        var checksNode = registration.Checks.Any(static check => check.InstanceId.Length == 0);
        return
        [
            .. changesNode || checksNode ? [OfNode(registration.Node.Name)] : Array.Empty<StoreKey>(),
            .. instance is null ? [] : OfInstance(node, instance.Id).Append(OfService(instance.Service)),
            .. registration.Checks.SelectMany(check => OfCheck(node, check.Id).Concat(OfInstance(node, check.InstanceId))),
        ];
    }

    /// <summary>Whether a caller may read a key. Null rights mean that access control limits nothing.</summary>
    public static bool MayRead(this KeyspaceRights? rights, StoreKey key) => rights?.Covers(KeyRights.Read, key.Bytes.Span) ?? true;

    // Instances without an address of their own follow the address of their node.
    private static bool MovesOthers(NodeState node, Registration registration) =>
        node.Node is { IsImplicit: true } existing && existing.Address != registration.Node.Address && !registration.SkipNodeUpdate
        && node.Instances.Values.Any(other => other.Address.Length == 0 && other.Id != registration.Instance?.Id);
}
