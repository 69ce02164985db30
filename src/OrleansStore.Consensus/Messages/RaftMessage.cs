namespace OrleansStore.Consensus.Messages;

/// <summary>A message between the replicas of a group. Fields that the message type does not use have their default values.</summary>
/// <remarks>This is a flat struct because every append and heartbeat creates a message, and that must not allocate.</remarks>
public readonly record struct RaftMessage
{
    /// <summary>The message type.</summary>
    public required RaftMessageType Type { get; init; }

    /// <summary>The sender.</summary>
    public ReplicaId From { get; init; }

    /// <summary>The recipient. A message addressed to the sender is its own vote or acknowledgement, which counts only once it is durable.</summary>
    public ReplicaId To { get; init; }

    /// <summary>
    /// The sender's term. In a <see cref="RaftMessageType.PreVote"/> and in a response that grants it, this is the term that the candidate would start. It is 0
    /// in proposals and read requests that members forward to their leader.
    /// </summary>
    public Term Term { get; init; }

    /// <summary>
    /// A log index whose meaning depends on the type. In <see cref="RaftMessageType.Append"/>, it is the entry before <see cref="Entries"/>. In vote requests,
    /// it is the candidate's last entry. In <see cref="RaftMessageType.AppendResponse"/>, it is the last durable matching entry or, in a rejection, the missing
    /// entry. In <see cref="RaftMessageType.ReadIndexResponse"/>, it is the read index. In <see cref="RaftMessageType.Hibernate"/> and its response, it is the
    /// last entry of the sender's log.
    /// </summary>
    public LogIndex Index { get; init; }

    /// <summary>
    /// The term of the entry at <see cref="Index"/>. In a rejecting <see cref="RaftMessageType.AppendResponse"/>, it is the term of the entry at
    /// <see cref="RejectHint"/>. In <see cref="RaftMessageType.ReadIndex"/>, it is the asker's own term, or 0 if the asker confirms none.
    /// </summary>
    public Term LogTerm { get; init; }

    /// <summary>
    /// The leader's commit index. In a heartbeat, it is capped at the recipient's match index. In vote requests and responses, it is the sender's commit index.
    /// </summary>
    public LogIndex Commit { get; init; }

    /// <summary>Whether the request was rejected.</summary>
    public bool Reject { get; init; }

    /// <summary>In a rejecting <see cref="RaftMessageType.AppendResponse"/>: the largest index at which the logs may agree.</summary>
    public LogIndex RejectHint { get; init; }

    /// <summary>
    /// A value whose meaning depends on the type. In heartbeats, it is the read round to confirm. In <see cref="RaftMessageType.ReadIndex"/> and its response,
    /// it is the caller's request id. In vote requests and responses, it is the term of the entry at <see cref="Commit"/>. In
    /// <see cref="RaftMessageType.AppendResponse"/>, it is 1 if the follower wants immediate notice of each commit.
    /// </summary>
    public ulong Context { get; init; }

    /// <summary>
    /// In vote requests: whether the leader requested this election. The leader has then given up its lease, so voters ignore their promises to it.
    /// </summary>
    public bool IsTransfer { get; init; }

    /// <summary>
    /// In messages from the leader: the send time on the leader's clock. Responses echo the value. Other replicas never compare it with their own clocks.
    /// </summary>
    public MonotonicTime SentAt { get; init; }

    /// <summary>The entries to append, or the proposals that are forwarded (with term and index 0).</summary>
    public ReadOnlyMemory<Entry> Entries { get; init; }

    /// <summary><see cref="RaftMessageType.InstallSnapshot"/>: the snapshot; null in all other types.</summary>
    public RaftSnapshot? Snapshot { get; init; }

    /// <summary>Whether this is a response, which is accepted only from a member of the group.</summary>
    public bool IsResponse => Type is RaftMessageType.PreVoteResponse or RaftMessageType.VoteResponse or RaftMessageType.AppendResponse
        or RaftMessageType.HeartbeatResponse or RaftMessageType.HibernateResponse;

    /// <summary>Whether only the leader of <see cref="Term"/> sends this type of message, so that the message identifies the leader.</summary>
    public bool IsFromLeader => Type is RaftMessageType.Append or RaftMessageType.Heartbeat or RaftMessageType.InstallSnapshot
        or RaftMessageType.Hibernate;
}
