namespace OrleansStore.Datacenters.Identity;

/// <summary>The state of a data folder in its store. The values are stored in files and sent on the wire: append only, and 0 is never valid.</summary>
public enum FormationPhase : byte
{
    /// <summary>It holds an incarnation and nothing else.</summary>
    Empty = 1,

    /// <summary>It has promised to found only the proposed store, for as long as the proposer may still decide it. It serves no requests.</summary>
    Promised = 2,

    /// <summary>It holds the store and takes part in it under its incarnation.</summary>
    Member = 3,

    /// <summary>
    /// It holds the store's identity, but its incarnation is not a founder's, because it was wiped or added later. It does not vote until its replicas have
    /// caught up and have been added to their Raft groups.
    /// </summary>
    Joining = 4,
}
