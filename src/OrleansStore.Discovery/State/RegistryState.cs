using System.Collections.Immutable;
using System.Net;
using OrleansStore.Discovery.Model;
using Members = System.Collections.Immutable.ImmutableSortedSet<(string Node, string Id)>;

namespace OrleansStore.Discovery.State;

/// <summary>The whole registry at one revision. Immutable.</summary>
internal sealed record RegistryState
{
    public static readonly RegistryState Empty = new();

    // Indexes of deleted services and nodes are kept, so that a query learns of the deletion. This bounds their number.
    private const int MaxDeletedTopics = 10_000;

    private const int ItemOverheadBytes = 1024;

    private static readonly Members NoMembers = Members.Empty.WithComparer(Comparer<(string Node, string Id)>.Create(
        static (left, right) => string.CompareOrdinal(left.Node, right.Node) is not 0 and var order ? order : string.CompareOrdinal(left.Id, right.Id)));

    /// <summary>The nodes by folded name.</summary>
    public ImmutableSortedDictionary<string, NodeState> Nodes { get; private init; } =
        ImmutableSortedDictionary.Create<string, NodeState>(StringComparer.Ordinal);

    /// <summary>The revision of the last change of a node, instance or check.</summary>
    public Revision Revision { get; private init; }

    public int ItemCount { get; private init; }

    /// <summary>An estimate of its memory. Text takes twice its stored size.</summary>
    public long MemoryBytes => (2 * StoredBytes) + ((long)ItemCount * ItemOverheadBytes);

    /// <summary>The folded names of the services, in order.</summary>
    public IEnumerable<string> ServiceNames => Services.Keys;

    private long StoredBytes { get; init; }

    private ImmutableSortedDictionary<string, Members> Services { get; init; } = ImmutableSortedDictionary.Create<string, Members>(StringComparer.Ordinal);

    // The nodes and instances by IP address, so that a reverse lookup needs no scan.
    private ImmutableSortedDictionary<string, Members> Addresses { get; init; } = ImmutableSortedDictionary.Create<string, Members>(StringComparer.Ordinal);

    private ImmutableDictionary<Topic, Revision> Indexes { get; init; } = ImmutableDictionary<Topic, Revision>.Empty;

    // Invariant: no topic that is missing from Indexes has changed after this revision.
    private Revision OldestIndex { get; init; }

    /// <summary>Returns a revision after which the topic has not changed. It is at least 1, and every change of the registry has a higher one.</summary>
    public ulong IndexOf(Topic topic) => Math.Max(1, Indexes.GetValueOrDefault(topic, OldestIndex).Value);

    public NodeState NodeOf(string foldedName) => Nodes.GetValueOrDefault(foldedName, NodeState.Empty);

    public ImmutableArray<ServiceEntry> EntriesOf(string service) =>
    [
        .. from member in Services.GetValueOrDefault(RegistryKeys.Fold(service), NoMembers)
           let node = Nodes[member.Node]
           select node.EntryOf(node.Instances[member.Id]),
    ];

    /// <summary>Returns the instances and nodes that were registered with an address. A node has an empty id.</summary>
    public Members MembersAt(IPAddress address) => Addresses.GetValueOrDefault(address.ToString(), NoMembers);

    /// <summary>Returns the state in which every topic counts as changed at the current revision. A listing does not show what was deleted before it.</summary>
    public RegistryState ForgetIndexes() => this with { Indexes = Indexes.Clear(), OldestIndex = Revision };

    /// <summary>Applies the changes of one revision, and adds the topics that they concern to a set.</summary>
    public RegistryState Apply(RevisionChanges changes, HashSet<Topic> topics)
    {
        var state = this;
        foreach (var change in changes.Changes)
        {
            var record = change.Kind == RecordChangeKind.Put ? change.Record : null;
            if (change.Key == RegistryKeys.Version)
            {
                state = state.Reach(change.Revision);
            }
            else if (RegistryKeys.Parse(change.Key) is var (node, kind, id))
            {
                // After a restore, the version of a node may be newer than that of the registry.
                state = (kind == RecordKind.Version ? state.Reach(change.Revision) : state).Apply(node, kind, id, record, topics);
            }
        }

        return state.Indexes.Count > state.Nodes.Count + state.Services.Count + MaxDeletedTopics
            ? state.ForgetIndexes()
            : state with { Indexes = state.Indexes.SetItems(topics.Select(topic => KeyValuePair.Create(topic, changes.Revision))) };
    }

    private static IEnumerable<ServiceInstance> InstancesAffected(NodeState node, RecordKind kind, string id)
    {
        var instanceId = kind switch
        {
            RecordKind.Node => "",
            RecordKind.Instance => id,
            _ => node.Checks.GetValueOrDefault(id)?.InstanceId,
        };
        return instanceId is null ? [] : instanceId.Length == 0 ? node.Instances.Values : node.Instances.TryGetValue(instanceId, out var one) ? [one] : [];
    }

    private RegistryState Reach(Revision revision) => revision > Revision ? this with { Revision = revision } : this;

    private RegistryState Apply(string name, RecordKind kind, string id, StoreRecord? record, HashSet<Topic> topics)
    {
        var before = NodeOf(name);
        var after = before.Apply(kind, id, record);
        if (kind is RecordKind.Node or RecordKind.Instance or RecordKind.Check)
        {
            topics.UnionWith([Topic.Everything, Topic.Node(name), kind == RecordKind.Check ? Topic.Everything : Topic.Catalog]);
            topics.UnionWith(InstancesAffected(before, kind, id).Concat(InstancesAffected(after, kind, id)).Select(static each => Topic.Service(each.Service)));
        }

        var isGone = after.ItemCount == 0 && after.Heartbeats.IsEmpty && after.Version == Revision.None;
        return this with
        {
            Nodes = isGone ? Nodes.Remove(name) : Nodes.SetItem(name, after),
            Services = kind == RecordKind.Instance
                ? MoveMember(Services, (name, id), before.Instances.GetValueOrDefault(id)?.Service, after.Instances.GetValueOrDefault(id)?.Service)
                : Services,
            Addresses = kind is RecordKind.Node or RecordKind.Instance
                ? MoveMember(Addresses, (name, id), AddressOf(before, id), AddressOf(after, id))
                : Addresses,
            ItemCount = ItemCount - before.ItemCount + after.ItemCount,
            StoredBytes = StoredBytes - before.SizeOf(kind, id) + after.SizeOf(kind, id),
        };
    }

    // The zone of an IPv6 address is dropped, because its number depends on the current interfaces of this machine.
    private static string? AddressOf(NodeState node, string id) =>
        IPAddress.TryParse(id is "" ? node.Node?.Address : node.Instances.GetValueOrDefault(id)?.Address, out var address)
            ? new IPAddress(address.GetAddressBytes()).ToString()
            : null;

    private static ImmutableSortedDictionary<string, Members> MoveMember(
        ImmutableSortedDictionary<string, Members> groups, (string Node, string Id) member, string? from, string? to)
    {
        if (from is not null)
        {
            var (name, rest) = (RegistryKeys.Fold(from), groups[RegistryKeys.Fold(from)].Remove(member));
            groups = rest.IsEmpty ? groups.Remove(name) : groups.SetItem(name, rest);
        }

        return to is null ? groups : groups.SetItem(RegistryKeys.Fold(to), groups.GetValueOrDefault(RegistryKeys.Fold(to), NoMembers).Add(member));
    }
}
