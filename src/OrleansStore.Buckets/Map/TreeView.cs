namespace OrleansStore.Buckets.Map;

/// <summary>The items of a <see cref="ByteTree{TKey}"/> at one moment.</summary>
internal readonly struct TreeView<TKey>
    where TKey : struct, IItemKey
{
    private readonly TreeNode _root;

    public TreeView(TreeNode root, int count)
    {
        _root = root;
        Count = count;
    }

    public int Count { get; }

    /// <summary>The root, exposed so that tests can check the shape of the tree.</summary>
    public TreeNode Root => _root;

    /// <summary>The item with this key; null if there is none.</summary>
    public byte[]? Find(ReadOnlySpan<byte> key)
    {
        var node = _root;
        while (node is TreeBranch branch)
        {
            node = branch.Child(branch.IndexOf(key));
        }

        ref var slots = ref ((TreeLeaf<TKey>)node).Slots;
        var index = slots.Search(key, out var found);
        return found ? slots[index] : null;
    }

    /// <summary>Counts the items whose key is below <paramref name="key"/>. It visits one path, and the branches that changed since the last count.</summary>
    public int CountBelow(ReadOnlySpan<byte> key)
    {
        var (node, count) = (_root, 0);
        while (node is TreeBranch branch)
        {
            var index = branch.IndexOf(key);
            count += branch.CountItemsBefore(index);
            node = branch.Child(index);
        }

        return count + ((TreeLeaf<TKey>)node).Slots.Search(key, out _);
    }

    /// <summary>The item with the lowest key; null if there is none.</summary>
    public byte[]? First()
    {
        // Every command and every turn looks at the indexes by time, which are often empty.
        return Count > 0 && Seek([]) is var cursor && cursor.MoveNext() ? cursor.Current : null;
    }

    /// <summary>A cursor before the first item whose key is not below <paramref name="start"/>.</summary>
    public TreeCursor<TKey> Seek(ReadOnlySpan<byte> start) => new(_root, start);

    /// <summary>Returns the items whose key is below <paramref name="end"/>, in descending order.</summary>
    public IEnumerable<byte[]> Below(byte[] end) => Below(_root, end);

    private static IEnumerable<byte[]> Below(TreeNode node, byte[] end)
    {
        if (node is TreeLeaf<TKey> leaf)
        {
            for (var i = leaf.Slots.Search(end, out _) - 1; i >= 0; i--)
            {
                yield return leaf.Slots[i];
            }

            yield break;
        }

        var branch = (TreeBranch)node;
        for (var i = branch.IndexOf(end); i >= 0; i--)
        {
            foreach (var item in Below(branch.Child(i), end))
            {
                yield return item;
            }
        }
    }
}
