namespace OrleansStore.Placement;

/// <summary>Reads and changes the rules of keyspaces, including the default one, which <see cref="Topology.Keyspaces"/> does not list.</summary>
internal static class TopologyPolicies
{
    /// <summary>Returns the rules of a keyspace. Null stands for the default keyspace.</summary>
    public static KeyspaceRules RulesOf(this Topology topology, Keyspace? keyspace) =>
        keyspace?.Rules ?? topology.KeyspaceSet.Default?.Rules ?? KeyspaceRules.None;

    /// <summary>Returns the epoch that created a keyspace or last changed its policy. Null stands for the default keyspace.</summary>
    public static Epoch LastChangeOf(this Topology topology, Keyspace? keyspace) =>
        keyspace?.Changed ?? topology.KeyspaceSet.Default?.Changed ?? Epoch.None.Next;

    /// <summary>Whether a keyspace has a directory with object lock. One that an unfinished restore has created does not count.</summary>
    public static bool HasLockedFiles(this Topology topology, string keyspace) =>
        topology.FindKeyspace(keyspace) is { State: KeyspaceState.Active } found && !topology.IsCreatedByRestore(found) && found.Rules.Versions.HasLock;

    /// <summary>Whether a keyspace did not exist before its unfinished restore. One that was changed since may be older, and does not count.</summary>
    public static bool IsCreatedByRestore(this Topology topology, Keyspace keyspace) => topology.FindRestore(keyspace.Id)?.Epoch == keyspace.Changed;

    /// <summary>Makes the topology of the next epoch with other rules for the default keyspace.</summary>
    public static Topology WithDefaultRules(this Topology topology, KeyspaceRules rules) =>
        topology.With(topology.KeyspaceSet with { Default = (rules, topology.Epoch.Next) });
}
