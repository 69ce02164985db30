namespace OrleansStore.Verification;

/// <summary>
/// The properties that a store is checked for. This project has a checker for each, except <see cref="Liveness"/>: the caller checks that by waiting for the
/// store to make progress.
/// </summary>
public enum VerifiedProperty
{
    /// <summary>Clients see one copy of the data.</summary>
    Linearizability = 1,

    /// <summary>A bucket's revisions rise in the order of real time, and no two changes share one.</summary>
    RevisionOrder = 2,

    /// <summary>A term has at most one leader (Raft figure 3, election safety).</summary>
    LeaderPerTerm = 3,

    /// <summary>Two logs that hold an entry of one index and term are equal up to it (Raft figure 3, log matching).</summary>
    LogMatching = 4,

    /// <summary>Equal applied index, equal state (Raft figure 3, state machine safety).</summary>
    StateEquality = 5,

    /// <summary>Every entry that is committed, or was acknowledged to a client, is durable on a quorum.</summary>
    QuorumDurability = 6,

    /// <summary>A request takes effect at most once, only if its answers allow it, and every answer about its outcome is true.</summary>
    AtMostOnce = 7,

    /// <summary>Two replicas of a bucket never hold the leader lease at the same time.</summary>
    LeaseExclusion = 8,

    /// <summary>Epochs, terms, revisions, commit indexes and applied indexes never decrease.</summary>
    Progress = 9,

    /// <summary>The change history has every revision once, with equal content everywhere.</summary>
    ChangeHistory = 10,

    /// <summary>Storage recovers only data that was written, including every write that it acknowledged.</summary>
    Recovery = 11,

    /// <summary>A log's prefix is dropped only when a durable snapshot covers it.</summary>
    Truncation = 12,

    /// <summary>A healthy store answers requests, reaches its intended membership, and lets idle buckets sleep.</summary>
    Liveness = 13,

    /// <summary>A lock protects its records from former holders, and does not end before the deadline given to its holder.</summary>
    Locks = 14,

    /// <summary>
    /// A watch delivers every change of a bucket once and in order, with the changes of a revision together, even if it moves between datacenters.
    /// </summary>
    Watches = 15,

    /// <summary>In a cluster of mixed releases, no replica receives a command that its release does not support.</summary>
    Releases = 16,

    /// <summary>All datacenters report the same topology for an epoch.</summary>
    Topology = 17,

    /// <summary>A lease does not end before the deadline given to its owner. The lease of a dead client ends, and its records are deleted.</summary>
    Leases = 18,

    /// <summary>Historical data is accurate: the previous record of each change, and reads at earlier revisions and times.</summary>
    Past = 19,

    /// <summary>A session read returns a state at least as new as the one its client has already seen, whichever replica answers.</summary>
    Sessions = 20,

    /// <summary>A bounded-staleness read is no older than its bound.</summary>
    Staleness = 21,

    /// <summary>A keyspace contains the writes acknowledged in it, and serves no requests after it is deleted.</summary>
    Keyspaces = 22,

    /// <summary>Files are linearizable and return the bytes that were written, and the disks hold exactly the copies that the records name.</summary>
    Files = 23,

    /// <summary>A successful backup restores to the state of one instant, which is not earlier than its start.</summary>
    Backups = 24,

    /// <summary>The disks of a datacenter with a master key hold no plaintext.</summary>
    Encryption = 25,

    /// <summary>A request without the necessary right never succeeds.</summary>
    Access = 26,

    /// <summary>The store's lists and approvals agree with the copies that exist, and no copy is dropped before its replacement is there.</summary>
    Copies = 27,

    /// <summary>Applying an entry takes bounded memory.</summary>
    Memory = 28,

    /// <summary>Indexes agree with their documents, no unique value has two holders, and a query sees every acknowledged write.</summary>
    Indexes = 29,

    /// <summary>No job is lost or doubled, its completion commits at most once, and each time of a schedule adds at most one job.</summary>
    Jobs = 30,
}
