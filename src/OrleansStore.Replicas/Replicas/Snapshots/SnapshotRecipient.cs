using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Replicas.Snapshots;

/// <summary>The local replica to which a snapshot is offered.</summary>
/// <param name="Id">Its incarnation.</param>
/// <param name="Status">Its last status; null if it was never loaded.</param>
/// <param name="Mailbox">Receives the snapshot.</param>
internal sealed record SnapshotRecipient(ReplicaId Id, ReplicaStatus? Status, Mailbox Mailbox);
