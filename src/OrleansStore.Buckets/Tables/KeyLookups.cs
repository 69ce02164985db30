using System.Runtime.InteropServices;

namespace OrleansStore.Buckets.Tables;

/// <summary>Looks up the keys of one command ahead of its apply, and keeps the results, so that the apply need not search the tables again.</summary>
/// <remarks>
/// Only the stored items that were searched get the results, and they never change. A result can therefore be needless, but never outdated. Call
/// <see cref="Add"/>, <see cref="ReadMissing"/> and <see cref="Offer"/> in this order, and one at a time.
/// </remarks>
internal sealed class KeyLookups<TKey>(StoredItems<TKey> stored)
    where TKey : struct, IStoredKey
{
    private readonly List<Result> _results = [];
    private List<(byte[] Key, int MaxBytes)>? _missing;

    /// <summary>The number of keys that need a read from storage.</summary>
    public int MissingCount => _missing?.Count ?? 0;

    /// <summary>Looks up a key in the cache, or leaves it to <see cref="ReadMissing"/>.</summary>
    /// <param name="key">The key.</param>
    /// <param name="maxBytes">The size of the largest item to keep, or 0 to keep no result. The cache holds the others.</param>
    public void Add(byte[] key, int maxBytes)
    {
        byte[]? item = null;
        if (maxBytes == 0 ? stored.IsCached(key) : stored.TryFindCached(key, out item))
        {
            Keep(key, item, maxBytes);
        }
        else
        {
            (_missing ??= []).Add((key, maxBytes));
        }
    }

    /// <summary>Reads the keys that were not cached. It touches only the tables, so any thread may call it while the tree changes.</summary>
    public void ReadMissing()
    {
        foreach (var (key, maxBytes) in CollectionsMarshal.AsSpan(_missing))
        {
            Keep(key, stored.FindToKeep(key, maxBytes), maxBytes);
        }
    }

    /// <summary>Lets the stored items answer from the results, until <see cref="Withdraw"/>.</summary>
    public void Offer()
    {
        _results.Sort(static (left, right) => left.Key.AsSpan().SequenceCompareTo(right.Key));
        stored.LookedUp = this;
    }

    public void Withdraw() => stored.LookedUp = null;

    /// <summary>Returns false if there is no result for a key. Otherwise, the item is null if the key does not exist.</summary>
    public bool TryFind(ReadOnlySpan<byte> key, out byte[]? item)
    {
        var position = CollectionsMarshal.AsSpan(_results).BinarySearch(new WantedKey(key));
        item = position < 0 ? null : _results[position].Item;
        return position >= 0;
    }

    private void Keep(byte[] key, byte[]? item, int maxBytes)
    {
        if (maxBytes > 0 && (item?.Length ?? 0) <= maxBytes)
        {
            _results.Add(new Result(key, item));
        }
    }

    private readonly record struct Result(byte[] Key, byte[]? Item);

    private readonly ref struct WantedKey(ReadOnlySpan<byte> key) : IComparable<Result>
    {
        private readonly ReadOnlySpan<byte> _key = key;

        public int CompareTo(Result other) => _key.SequenceCompareTo(other.Key);
    }
}
