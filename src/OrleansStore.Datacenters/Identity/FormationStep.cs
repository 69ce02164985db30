namespace OrleansStore.Datacenters.Identity;

/// <summary>The steps of forming a store. Each is one durable change of the folder's record.</summary>
internal enum FormationStep
{
    /// <summary>No step is possible until a peer's state changes.</summary>
    Wait = 1,

    /// <summary>The coordinator generates a store id and proposes a store of the connected folders. The proposal is also its own promise.</summary>
    Propose = 2,

    /// <summary>A folder promises to found no other store than the proposed one.</summary>
    Promise = 3,

    /// <summary>The folder becomes a founding member.</summary>
    Form = 4,

    /// <summary>The folder adopts the store's identity, with an incarnation that is not a founder's.</summary>
    Join = 5,
}
