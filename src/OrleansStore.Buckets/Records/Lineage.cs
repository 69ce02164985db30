using System.Collections.Immutable;
using System.Numerics;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Records;

/// <summary>The splits that a bucket and its ancestors have passed. Unlike their events, it outlives the history. Immutable.</summary>
/// <param name="FoundingBits">The logarithm of the keyspace's first bucket count; meaningless without a split.</param>
/// <param name="Revisions">The revision of each split, in order.</param>
internal sealed record Lineage(byte FoundingBits, ImmutableArray<Revision> Revisions)
{
    public static readonly Lineage None = new(0, []);

    public int Count => Revisions.Length;

    /// <summary>The compacted revision at the last split, and the time since which the history was complete. A half may lack the event that shows it.</summary>
    public (Revision Compacted, WallTime Time)? HistoryStart { get; init; }

    /// <summary>Returns the revision of the split that created a bucket; <see cref="Revision.None"/> for a founding one.</summary>
    public Revision BirthOf(uint number) => Count > 0 && number >> FoundingBits is > 0 and var path ? Revisions[BitOperations.Log2(path)] : Revision.None;

    /// <summary>Returns the bucket or ancestor that recorded a revision. Only its history has all events of that revision.</summary>
    public BucketId RecorderOf(BucketId bucket, Revision revision) =>
        bucket with { Number = AncestorOf(bucket, Revisions.Count(split => split <= revision)).Number };

    /// <summary>Returns the hashes of a bucket's ancestor after some splits. From the split that created the bucket on, that is the bucket itself.</summary>
    public HashRange AncestorOf(BucketId bucket, int splits) =>
        new(Count == 0 ? bucket.Number : bucket.Number & ((1u << (FoundingBits + splits)) - 1), FoundingBits, (byte)splits);
}
