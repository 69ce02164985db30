using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.Map;

/// <summary>A node that holds children: separator <c>i</c> is above every key of child <c>i</c> and not above any key of child <c>i + 1</c>.</summary>
/// <remarks>
/// Separators are copies of the shortest distinguishing prefix. Referring to an item's key instead would keep the item and its value alive after deletion.
/// </remarks>
internal sealed class TreeBranch : TreeNode
{
    public const int MaxChildren = SortedSlots<WholeItem>.Capacity + 1;

    private TreeNode[] _children;
    private SortedSlots<WholeItem> _separators;

    // The cached result of CountItems, or 0. Several threads may count a shared node at once, but such a node never changes, so they store the same number.
    private int _itemCount;

    private TreeBranch(long era, TreeNode[] children, SortedSlots<WholeItem> separators)
        : base(era)
    {
        _children = children;
        _separators = separators;
    }

    public int ChildCount => _separators.Count + 1;

    public bool IsFull => ChildCount == MaxChildren;

    public ReadOnlySpan<TreeNode> Children => _children.AsSpan(0, ChildCount);

    public ReadOnlySpan<byte[]> Separators => _separators.Items;

    /// <summary>Creates a branch from children and the separators between them. Both are copied from the spans.</summary>
    public static TreeBranch From(long era, ReadOnlySpan<TreeNode> children, ReadOnlySpan<byte[]> separators)
    {
        Invariant.Check(children.Length == separators.Length + 1, $"children={children.Length} separators={separators.Length}");
        return new TreeBranch(era, children.ToArray(), SortedSlots<WholeItem>.From(separators));
    }

    public TreeBranch Copy(long era) => new(era, Children.ToArray(), _separators.Copy());

    public ref TreeNode Child(int index) => ref _children[index];

    public override int CountItems() => _itemCount > 0 ? _itemCount : _itemCount = CountItemsBefore(ChildCount);

    /// <summary>The number of items below the children that precede <paramref name="index"/>.</summary>
    public int CountItemsBefore(int index)
    {
        var count = 0;
        foreach (var child in _children.AsSpan(0, index))
        {
            count += child.CountItems();
        }

        return count;
    }

    /// <summary>Discards the cached count. Every write calls this on each branch of its path.</summary>
    public void ResetCount() => _itemCount = 0;

    /// <summary>The child whose range holds the key.</summary>
    public int IndexOf(ReadOnlySpan<byte> key)
    {
        var index = _separators.Search(key, out var found);
        return found ? index + 1 : index;
    }

    /// <summary>Inserts <paramref name="right"/> after the child at <paramref name="index"/>. The branch must not be full.</summary>
    public void InsertAfter(int index, byte[] separator, TreeNode right)
    {
        var count = ChildCount;
        if (count == _children.Length)
        {
            Array.Resize(ref _children, Math.Min(MaxChildren, count + Math.Max(2, count / 2)));
        }

        _children.AsSpan(index + 1, count - index - 1).CopyTo(_children.AsSpan(index + 2));
        _children[index + 1] = right;
        _separators.Insert(index, separator);
    }

    /// <summary>Replaces the child at <paramref name="index"/> and the next child with one node.</summary>
    public void ReplacePair(int index, TreeNode merged)
    {
        var count = ChildCount;
        _children[index] = merged;
        _children.AsSpan(index + 2, count - index - 2).CopyTo(_children.AsSpan(index + 1));
        _children[count - 1] = null!;
        _separators.RemoveAt(index);
    }

    /// <summary>Replaces the child at <paramref name="index"/> and the next child with two new nodes.</summary>
    public void ReplacePair(int index, TreeNode left, byte[] separator, TreeNode right)
    {
        _children[index] = left;
        _children[index + 1] = right;

        // The new separator belongs at the same position, but it may lack the node's common prefix, so it cannot be replaced in place.
        _separators.RemoveAt(index);
        _separators.Insert(index, separator);
    }
}
