using System.Runtime.InteropServices;
using OrleansStore.Tables;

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
    private List<(byte[] Key, int MaxBytes, EntryDecoder? DecodeHead)>? _missing;

    /// <summary>The number of keys that need a read from storage.</summary>
    public int MissingCount => _missing?.Count ?? 0;

    /// <summary>Looks up a key in the cache, or leaves it to <see cref="ReadMissing"/>.</summary>
    /// <param name="key">The key.</param>
    /// <param name="maxBytes">The size of the largest item to keep, or 0 to keep no result. The cache holds the others.</param>
    /// <param name="decodeHead">As for <see cref="StoredItems{TKey}.Find"/>.</param>
    public void Add(byte[] key, int maxBytes, EntryDecoder? decodeHead)
    {
        byte[]? item = null;
        if (maxBytes == 0 ? stored.IsCached(key) : stored.TryFindCached(key, decodeHead, out item))
        {
            Keep(key, item, maxBytes, decodeHead);
        }
        else
        {
            (_missing ??= []).Add((key, maxBytes, decodeHead));
        }
    }

    /// <summary>Reads the keys that were not cached. It touches only the tables, so any thread may call it while the tree changes.</summary>
    public void ReadMissing()
    {
        foreach (var (key, maxBytes, decodeHead) in CollectionsMarshal.AsSpan(_missing))
        {
            Keep(key, stored.FindToKeep(key, maxBytes, decodeHead), maxBytes, decodeHead);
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
    public bool TryFind(ReadOnlySpan<byte> key, bool takesHead, out byte[]? item)
    {
        var position = CollectionsMarshal.AsSpan(_results).BinarySearch(new WantedKey(key));
        item = position < 0 ? null : _results[position].Item;
        return position >= 0 && (takesHead || !_results[position].MayBeHead);
    }

    private void Keep(byte[] key, byte[]? item, int maxBytes, EntryDecoder? decodeHead)
    {
        if (maxBytes > 0 && (item?.Length ?? 0) <= maxBytes)
        {
            _results.Add(new Result(key, item, MayBeHead: item is not null && decodeHead is not null));
        }
    }

    private readonly record struct Result(byte[] Key, byte[]? Item, bool MayBeHead);

    private readonly ref struct WantedKey(ReadOnlySpan<byte> key) : IComparable<Result>
    {
        private readonly ReadOnlySpan<byte> _key = key;

        public int CompareTo(Result other) => _key.SequenceCompareTo(other.Key);
    }
}
