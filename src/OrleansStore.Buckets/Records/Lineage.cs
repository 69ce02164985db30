using System.Collections.Immutable;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Records;

/// <summary>The splits that a bucket and its ancestors have passed. Unlike their events, it outlives the history. Immutable.</summary>
/// <param name="FoundingBits">The logarithm of the keyspace's first bucket count; meaningless without a split.</param>
/// <param name="Revisions">The revision of each split, in order.</param>
internal sealed record Lineage(byte FoundingBits, ImmutableArray<Revision> Revisions)
{
    public static readonly Lineage None = new(0, []);

    public int Count => Revisions.Length;

    /// <summary>Returns the hashes of a bucket's ancestor after some splits. From the split that created the bucket on, that is the bucket itself.</summary>
    public HashRange AncestorOf(BucketId bucket, int splits) =>
        new(Count == 0 ? bucket.Number : bucket.Number & ((1u << (FoundingBits + splits)) - 1), FoundingBits, (byte)splits);
}
