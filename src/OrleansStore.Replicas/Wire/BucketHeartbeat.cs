using OrleansStore.Consensus.Messages;

namespace OrleansStore.Service.Wire;

/// <summary>The entry of one bucket in a <see cref="HeartbeatsCodec"/> payload: a heartbeat or a heartbeat response.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Term">The sender's term; never <see cref="Term.None"/>.</param>
/// <param name="Commit">In a heartbeat, the leader's commit index, capped at the recipient's match index. In a response, <see cref="LogIndex.None"/>.</param>
/// <param name="Context">The read round to confirm, or that is confirmed; 0 for none.</param>
/// <param name="SentAt">When the leader sent the heartbeat, by its own clock.</param>
public readonly record struct BucketHeartbeat(BucketId Bucket, Term Term, LogIndex Commit, ulong Context, MonotonicTime SentAt)
{
    /// <summary>Converts the heartbeat to a Raft message.</summary>
    /// <param name="type">The type of all heartbeats of the payload.</param>
    /// <param name="from">The sender of the payload.</param>
    /// <param name="to">The recipient of the payload.</param>
    public RaftMessage ToMessage(RaftMessageType type, ReplicaId from, ReplicaId to) => new()
    {
        Type = type,
        From = from,
        To = to,
        Term = Term,
        Commit = Commit,
        Context = Context,
        SentAt = SentAt,
    };
}
