using OrleansStore.Consensus;

namespace OrleansStore.Storage;

/// <summary>The handle of a durable snapshot, as used by consensus and by the leader's snapshot transfer. It does not contain the snapshot's bytes.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Revision">The bucket's revision as of the snapshot.</param>
/// <param name="Metadata">Index, term and configuration as of the snapshot.</param>
/// <param name="SizeBytes">The length in its stored form, which is also what is sent to other datacenters.</param>
public sealed record SnapshotDescriptor(BucketId Bucket, Revision Revision, SnapshotMetadata Metadata, long SizeBytes)
{
    /// <summary>The mark of the tables that hold the rest of the state, or 0 if the snapshot holds all of it. Only the latter kind is sent as it is.</summary>
    internal ulong TableMark { get; init; }

    /// <summary>
    /// Whether this snapshot takes the place of another one. At the same index, one with tables replaces the full snapshot from which it was converted, and a
    /// full one replaces tables, which may be damaged. A log-only snapshot, which has no revision, replaces the records of a bucket that has left.
    /// </summary>
    internal bool Replaces(SnapshotDescriptor other) => Metadata.Index == other.Metadata.Index
        ? (TableMark == 0) != (other.TableMark == 0) || (Revision == Revision.None && other.Revision != Revision.None)
        : Metadata.Index > other.Metadata.Index;
}
