namespace OrleansStore.Buckets.Map;

/// <summary>A node of a <see cref="ByteTree{TKey}"/>.</summary>
internal abstract class TreeNode(long era)
{
    /// <summary>
    /// The era of the tree in which the node was created. The tree modifies nodes of its current era in place, and copies older ones because views may share
    /// them.
    /// </summary>
    public long Era { get; } = era;

    /// <summary>The number of items in this node and all nodes below it.</summary>
    public abstract int CountItems();
}
