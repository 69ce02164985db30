using System.Collections.Immutable;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Discovery.State;

/// <summary>All records of one node. Every change of the registry concerns exactly one node.</summary>
internal sealed record NodeState
{
    public static readonly NodeState Empty = new();

    /// <summary>The node; null if it does not exist.</summary>
    public RegistryNode? Node { get; init; }

    public ImmutableSortedDictionary<string, ServiceInstance> Instances { get; init; } =
        ImmutableSortedDictionary.Create<string, ServiceInstance>(StringComparer.Ordinal);

    public ImmutableSortedDictionary<string, HealthCheck> Checks { get; private init; } =
        ImmutableSortedDictionary.Create<string, HealthCheck>(StringComparer.Ordinal);

    /// <summary>The leases of the TTL checks whose time has not passed, by check id.</summary>
    public ImmutableDictionary<string, LeaseId> Heartbeats { get; init; } = ImmutableDictionary<string, LeaseId>.Empty;

    /// <summary>The revision of the last change; none if the node does not exist.</summary>
    public Revision Version { get; init; }

    public int ItemCount => (Node is null ? 0 : 1) + Instances.Count + Checks.Count;

    // Invariant: it has the same checks as Checks, by instance id and in order of their ids.
    private ImmutableDictionary<string, ImmutableArray<HealthCheck>> ChecksByInstance { get; init; } =
        ImmutableDictionary<string, ImmutableArray<HealthCheck>>.Empty;

    /// <summary>Returns the checks of an instance, or those of the node itself for an empty id.</summary>
    public ImmutableArray<HealthCheck> ChecksOf(string instanceId) => ChecksByInstance.GetValueOrDefault(instanceId, []);

    public ServiceEntry EntryOf(ServiceInstance instance) => new(Node!, instance, ChecksOf("").AddRange(ChecksOf(instance.Id)));

    /// <summary>Returns the datacenter that runs a check.</summary>
    public string DatacenterOf(HealthCheck check) => Instances.GetValueOrDefault(check.InstanceId)?.Datacenter ?? Node!.Datacenter;

    /// <summary>Returns the stored size of the node, an instance or a check; 0 if there is none.</summary>
    public int SizeOf(RecordKind kind, string id) => kind switch
    {
        RecordKind.Node when Node is not null => RegistryJson.Encode(Node).Length,
        RecordKind.Instance when Instances.TryGetValue(id, out var instance) => RegistryJson.Encode(instance).Length,
        RecordKind.Check when Checks.TryGetValue(id, out var check) => RegistryJson.Encode(check).Length,
        _ => 0,
    };

    public NodeState WithCheck(HealthCheck check)
    {
        var rest = WithoutCheck(check.Id);
        var siblings = rest.ChecksOf(check.InstanceId).Add(check).Sort(static (left, right) => string.CompareOrdinal(left.Id, right.Id));
        return rest with { Checks = rest.Checks.Add(check.Id, check), ChecksByInstance = rest.ChecksByInstance.SetItem(check.InstanceId, siblings) };
    }

    public NodeState WithoutCheck(string id)
    {
        if (!Checks.TryGetValue(id, out var check))
        {
            return this;
        }

        var siblings = ChecksOf(check.InstanceId).RemoveAll(each => each.Id == id);
        return this with
        {
            Checks = Checks.Remove(id),
            ChecksByInstance = siblings.IsEmpty ? ChecksByInstance.Remove(check.InstanceId) : ChecksByInstance.SetItem(check.InstanceId, siblings),
        };
    }

    /// <summary>Returns the state after a record was written, or deleted if it is null.</summary>
    public NodeState Apply(RecordKind kind, string id, StoreRecord? record) => kind switch
    {
        RecordKind.Node => this with { Node = record is null ? null : RegistryJson.Decode<RegistryNode>(record) },
        RecordKind.Instance =>
            this with { Instances = record is null ? Instances.Remove(id) : Instances.SetItem(id, RegistryJson.Decode<ServiceInstance>(record)) },
        RecordKind.Check => record is null ? WithoutCheck(id) : WithCheck(RegistryJson.Decode<HealthCheck>(record)),
        RecordKind.Heartbeat => this with { Heartbeats = record?.Owner is { } lease ? Heartbeats.SetItem(id, new(lease.Id)) : Heartbeats.Remove(id) },
        RecordKind.Version => this with { Version = record?.ModifyRevision ?? Revision.None },

        // A later release may add kinds.
        _ => this,
    };
}
