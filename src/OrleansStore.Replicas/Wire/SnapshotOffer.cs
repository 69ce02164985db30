using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;
using OrleansStore.Diagnostics;
using OrleansStore.Storage;

namespace OrleansStore.Service.Wire;

/// <summary>
/// A leader's announcement of a snapshot transfer. It describes the snapshot and the install-snapshot message that the receiver passes to its Raft core when
/// the transfer is complete. Immutable.
/// </summary>
/// <param name="Epoch">The sender's topology epoch; not <see cref="Epoch.None"/>.</param>
/// <param name="TransferId">The id in the chunks and progress messages of this transfer. The sender never reuses it.</param>
/// <param name="Snapshot">The descriptor from the sender's snapshot store. Its log position is not empty, and its size is above 0.</param>
/// <param name="From">The leader.</param>
/// <param name="To">The recipient.</param>
/// <param name="Term">The leader's term; at least the snapshot's.</param>
/// <param name="SentAt">When the leader's consensus sent the message, by its own clock.</param>
public sealed record SnapshotOffer(
    Epoch Epoch, ulong TransferId, SnapshotDescriptor Snapshot, ReplicaId From, ReplicaId To, Term Term, MonotonicTime SentAt)
{
    /// <summary>Creates the offer for an install-snapshot message.</summary>
    /// <param name="epoch">The topology epoch.</param>
    /// <param name="transferId">The id of the transfer.</param>
    /// <param name="snapshot">The snapshot to send: that of the message, or a newer one whose term is at most the message's.</param>
    /// <param name="message">A message of type <see cref="RaftMessageType.InstallSnapshot"/>.</param>
    public static SnapshotOffer For(Epoch epoch, ulong transferId, SnapshotDescriptor snapshot, in RaftMessage message)
    {
        Invariant.Check(message.Type == RaftMessageType.InstallSnapshot, $"{message.Type} announces no snapshot");
        return new SnapshotOffer(epoch, transferId, snapshot, message.From, message.To, message.Term, message.SentAt);
    }

    /// <summary>Creates the message for the receiver's Raft core.</summary>
    /// <param name="durable">The receiver's durable snapshot: the announced one, or a newer one that it already had.</param>
    /// <param name="handle">The receiver's own handle of it.</param>
    public RaftMessage ToMessage(SnapshotMetadata durable, ulong handle) => new()
    {
        Type = RaftMessageType.InstallSnapshot,
        From = From,
        To = To,
        Term = Term,
        SentAt = SentAt,
        Snapshot = new RaftSnapshot(durable, handle),
    };
}
