using OrleansStore.Placement.Hashing;

namespace OrleansStore.Service.Watches;

/// <summary>One split of the bucket of a feed.</summary>
/// <remarks>A watch adds the child once it has delivered the parent up to the split. This keeps the order of each key, and old tokens stay valid.</remarks>
/// <param name="Revision">The last revision that both halves share. It changes no watched key.</param>
/// <param name="Child">The new bucket.</param>
/// <param name="Hashes">The hashes that the child takes.</param>
internal readonly record struct FeedSplit(Revision Revision, BucketId Child, HashRange Hashes)
{
    /// <summary>Whether the child takes a range whose keys share one hash.</summary>
    public bool Moves(KeyRange range) => Hashes.Contains(range.Namespace, (range.IsOneKey ? range.Start : range.CommonPrefix).Span);
}
