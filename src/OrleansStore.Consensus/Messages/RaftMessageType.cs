namespace OrleansStore.Consensus.Messages;

/// <summary>The type of a <see cref="RaftMessage"/>. The values are sent on the wire, so they are append-only; 0 is never valid.</summary>
public enum RaftMessageType : byte
{
    /// <summary>Asks whether the recipient would vote for the sender (Raft thesis, section 9.6).</summary>
    PreVote = 1,

    /// <summary>The response to <see cref="PreVote"/>.</summary>
    PreVoteResponse = 2,

    /// <summary>Requests a vote (RequestVote, Raft figure 2).</summary>
    Vote = 3,

    /// <summary>The response to <see cref="Vote"/>.</summary>
    VoteResponse = 4,

    /// <summary>Replicates entries to a follower (AppendEntries, Raft figure 2).</summary>
    Append = 5,

    /// <summary>
    /// The response to <see cref="Append"/> and <see cref="InstallSnapshot"/>. It reports that the entries are durable, or that they do not match the
    /// follower's log.
    /// </summary>
    AppendResponse = 6,

    /// <summary>Asserts that the sender leads this term, and carries the read round to confirm.</summary>
    Heartbeat = 7,

    /// <summary>The response to <see cref="Heartbeat"/>.</summary>
    HeartbeatResponse = 8,

    /// <summary>Replaces the recipient's log with a snapshot (InstallSnapshot, Raft section 7).</summary>
    InstallSnapshot = 9,

    /// <summary>Makes the recipient campaign immediately (leadership transfer, Raft thesis section 3.10).</summary>
    TimeoutNow = 10,

    /// <summary>Forwards proposals from a follower to the leader.</summary>
    Propose = 11,

    /// <summary>A member asks the leader for a read index (Raft thesis, section 6.4).</summary>
    ReadIndex = 12,

    /// <summary>The response to <see cref="ReadIndex"/>.</summary>
    ReadIndexResponse = 13,

    /// <summary>Forwards a leadership transfer request from a follower to the leader. <see cref="RaftMessage.From"/> is the transfer target.</summary>
    TransferLeadership = 14,

    /// <summary>Asks a member of an idle group to release its vote promise to the sender and to sleep at the given index.</summary>
    Hibernate = 15,

    /// <summary>The response to <see cref="Hibernate"/>.</summary>
    HibernateResponse = 16,

    /// <summary>
    /// Reports that the sender's state is damaged, and asks for a snapshot that reaches <see cref="RaftMessage.Index"/>. The driver handles it, not the core.
    /// </summary>
    SnapshotRequest = 17,

    /// <summary>Lets the recipient commit the entries of this term up to <see cref="RaftMessage.Index"/>, once they are durable on its own disk.</summary>
    CommitOffer = 18,

    /// <summary>Asks a voter for a read lease that starts at <see cref="RaftMessage.SentAt"/> on the sender's clock.</summary>
    ReadLeaseRequest = 19,

    /// <summary>Grants a read lease. In the grant of the leader, <see cref="RaftMessage.Index"/> is the entry that the holder must apply first.</summary>
    ReadLeaseGrant = 20,
}
