namespace OrleansStore.Datacenters.Identity;

/// <summary>Provides the local <see cref="Roster"/> to the links, and learns from them that this datacenter was removed. Used on their scheduler.</summary>
internal interface IRosterExchange
{
    /// <summary>The datacenters that this process knows.</summary>
    Roster Roster { get; }

    /// <summary>Whether this datacenter knows that it was removed from the store.</summary>
    bool IsRemoved { get; }

    /// <summary>Reports that a later topology of the store no longer has this datacenter.</summary>
    void OnRemoved();
}
