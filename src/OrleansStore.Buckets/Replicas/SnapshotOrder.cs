using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.Replicas;

/// <summary>
/// A snapshot to take. The driver streams the view while the bucket keeps running, then calls <see cref="BucketReplica.CompleteSnapshot"/> or
/// <see cref="BucketReplica.AbandonSnapshot"/>.
/// </summary>
/// <param name="View">An immutable view of the state.</param>
/// <param name="Metadata">The position of the snapshot in the log.</param>
public sealed record SnapshotOrder(BucketView View, SnapshotMetadata Metadata)
{
    /// <summary>The estimated size of the snapshot, or 0 if unknown.</summary>
    public long ExpectedBytes { get; init; }

    /// <summary>The changes to write to a table first, or null if the snapshot holds the whole state.</summary>
    internal StateFlush? Flush { get; init; }

    /// <summary>The pin of the tables of the view, which the driver releases.</summary>
    internal TablePin? Basis { get; init; }
}
