using System.Buffers.Binary;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.Map;

/// <summary>Up to <see cref="Capacity"/> items in ascending order of their keys: the content of a tree node.</summary>
/// <remarks>
/// A search usually dereferences only one item. Each item has a <em>head</em> stored next to it: the eight key bytes after the node's common prefix, as a
/// big-endian number. Shorter keys are padded with zeros, so if two heads are equal, the full keys are compared. Without heads, each step of the binary search
/// would cause a cache miss.
/// </remarks>
internal struct SortedSlots<TKey>
    where TKey : struct, IItemKey
{
    public const int Capacity = 64;

    private static readonly byte[][] NoItems = [];
    private static readonly ulong[] NoHeads = [];

    private byte[][] _items;
    private ulong[] _heads;

    // Invariant: every key in the slots starts with these bytes. The array is never written again, so copies of a node share it.
    private byte[] _shared;
    private int _count;

    private SortedSlots(byte[][] items, ulong[] heads, byte[] shared, int count)
    {
        _items = items;
        _heads = heads;
        _shared = shared;
        _count = count;
    }

    public static SortedSlots<TKey> Empty => new(NoItems, NoHeads, [], 0);

    public readonly int Count => _count;

    public readonly ReadOnlySpan<byte[]> Items => _items.AsSpan(0, _count);

    public readonly byte[] this[int index] => Items[index];

    /// <summary>Creates slots that hold <paramref name="items"/>, which must be sorted.</summary>
    public static SortedSlots<TKey> From(ReadOnlySpan<byte[]> items)
    {
        Invariant.Check(items.Length <= Capacity, $"items={items.Length}");
        var size = SizeFor(items.Length);
        var slots = new SortedSlots<TKey>(new byte[size][], new ulong[size], [], items.Length);
        items.CopyTo(slots._items);
        slots.ShareLongestPrefix();
        return slots;
    }

    /// <summary>Returns a copy with its own arrays and the same items.</summary>
    public readonly SortedSlots<TKey> Copy() => new([.. _items], [.. _heads], _shared, _count);

    /// <summary>The index of the first item whose key is not below <paramref name="key"/>; <see cref="Count"/> if there is none.</summary>
    public readonly int Search(ReadOnlySpan<byte> key, out bool found)
    {
        found = false;
        var shared = _shared;
        var order = key[..Math.Min(key.Length, shared.Length)].SequenceCompareTo(shared);
        if (order != 0)
        {
            return order < 0 ? 0 : _count;
        }

        var wanted = HeadOf(key, shared.Length);
        var low = 0;
        var high = _count;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            var head = _heads[middle];
            order = head == wanted ? TKey.Of(_items[middle]).SequenceCompareTo(key) : head.CompareTo(wanted);
            if (order == 0)
            {
                found = true;
                return middle;
            }

            if (order < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    /// <summary>Replaces an item with one that has the same key.</summary>
    public readonly byte[] Replace(int index, byte[] item)
    {
        var replaced = _items[index];
        _items[index] = item;
        return replaced;
    }

    /// <summary>Inserts an item at the index returned by <see cref="Search"/>. The slots must not be full.</summary>
    public void Insert(int index, byte[] item)
    {
        Invariant.Check(_count < Capacity, $"count={_count}");
        if (_count == _items.Length)
        {
            Grow();
        }

        var key = TKey.Of(item);
        if (!key.StartsWith(_shared))
        {
            Share(key[..key.CommonPrefixLength(_shared)].ToArray());
        }

        _items.AsSpan(index, _count - index).CopyTo(_items.AsSpan(index + 1));
        _heads.AsSpan(index, _count - index).CopyTo(_heads.AsSpan(index + 1));
        _items[index] = item;
        _heads[index] = HeadOf(key, _shared.Length);
        _count++;
    }

    public void RemoveAt(int index)
    {
        _count--;
        _items.AsSpan(index + 1, _count - index).CopyTo(_items.AsSpan(index));
        _heads.AsSpan(index + 1, _count - index).CopyTo(_heads.AsSpan(index));

        // Clear the slot, or it could keep a value of several megabytes alive.
        _items[_count] = null!;
    }

    private static int SizeFor(int count) => count switch
    {
        <= 4 => 4,
        <= 8 => 8,
        _ => Math.Min(Capacity, (count + 15) & ~15),
    };

    private static ulong HeadOf(ReadOnlySpan<byte> key, int skip)
    {
        var rest = key[skip..];
        if (rest.Length >= sizeof(ulong))
        {
            return BinaryPrimitives.ReadUInt64BigEndian(rest);
        }

        var head = 0UL;
        for (var i = 0; i < rest.Length; i++)
        {
            head |= (ulong)rest[i] << (56 - (8 * i));
        }

        return head;
    }

    private void Grow()
    {
        var size = SizeFor(_count + 1);
        Array.Resize(ref _items, size);
        Array.Resize(ref _heads, size);

        // Removals since the last computation may allow a longer common prefix.
        ShareLongestPrefix();
    }

    private void ShareLongestPrefix()
    {
        if (_count < 2)
        {
            // A single key would be its own common prefix, and the next insert would shorten it again.
            Share([]);
            return;
        }

        // The items are sorted, so the common prefix of the first and the last key is common to all.
        var first = TKey.Of(_items[0]);
        Share(first[..first.CommonPrefixLength(TKey.Of(_items[_count - 1]))].ToArray());
    }

    private void Share(byte[] shared)
    {
        _shared = shared;
        for (var i = 0; i < _count; i++)
        {
            _heads[i] = HeadOf(TKey.Of(_items[i]), shared.Length);
        }
    }
}
