using System.Buffers;
using OrleansStore.Buckets.Map;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.Tables;

/// <summary>The items of a <see cref="LayeredTree{TKey}"/> at one moment. Its tables must be pinned while it is read.</summary>
/// <param name="resident">The items in memory.</param>
/// <param name="hidden">The keys of the stored items that were replaced or removed. It is not valid without <paramref name="stored"/>.</param>
/// <param name="stored">The items in tables; null if there are no tables.</param>
internal readonly struct LayeredView<TKey>(TreeView<TKey> resident, TreeView<WholeItem> hidden = default, StoredItems<TKey>? stored = null)
    where TKey : struct, IStoredKey
{
    public TreeView<TKey> Resident => resident;

    /// <summary>The keys of the stored items that were replaced or removed.</summary>
    public IEnumerable<byte[]> HiddenKeys
    {
        get
        {
            for (var keys = hidden.Count > 0 ? hidden.Seek([]) : default; hidden.Count > 0 && keys.MoveNext();)
            {
                yield return keys.Current;
            }
        }
    }

    public int Count => checked(resident.Count + StoredCount);

    /// <summary>The number of items that are only in tables.</summary>
    public int StoredCount => stored is null ? 0 : stored.Count - hidden.Count;

    /// <summary>The item with this key; null if there is none.</summary>
    public byte[]? Find(ReadOnlySpan<byte> key) => resident.Find(key) ?? FindStored(key);

    /// <summary>The item with this key, if it is only in tables.</summary>
    public byte[]? FindStored(ReadOnlySpan<byte> key) => Hides(key) ? null : stored?.Find(key);

    /// <summary>Whether the tables have an outdated item with this key.</summary>
    public bool Hides(ReadOnlySpan<byte> key) => hidden.Count > 0 && hidden.Find(key) is not null;

    /// <summary>Whether <see cref="Find"/> needs no read from storage.</summary>
    public bool IsCached(ReadOnlySpan<byte> key) => stored is null || resident.Find(key) is not null || Hides(key) || stored.IsCached(key);

    /// <summary>Brings the blocks of a key into the cache. It touches only the tables, so any thread may call it while the tree changes.</summary>
    public void Prefetch(ReadOnlySpan<byte> key) => stored?.Find(key);

    /// <summary>Counts the items whose key is below <paramref name="key"/>, with one search in each table.</summary>
    public int CountBelow(ReadOnlySpan<byte> key) => resident.CountBelow(key) + (stored is null ? 0 : stored.CountBelow(key) - hidden.CountBelow(key));

    /// <summary>Returns the items whose key is not below <paramref name="start"/>, in key order.</summary>
    public IEnumerable<byte[]> From(byte[] start)
    {
        var cursor = resident.Seek(start);
        var hasResident = cursor.MoveNext();
        foreach (var item in StoredFrom(start))
        {
            for (; hasResident && TKey.Of(cursor.Current).SequenceCompareTo(TKey.Of(item)) < 0; hasResident = cursor.MoveNext())
            {
                yield return cursor.Current;
            }

            yield return item;
        }

        for (; hasResident; hasResident = cursor.MoveNext())
        {
            yield return cursor.Current;
        }
    }

    /// <summary>As <see cref="From"/>, for the items that are only in tables.</summary>
    public IEnumerable<byte[]> StoredFrom(byte[] start) => StoredCount == 0 ? [] : ReadStored(start);

    /// <summary>Returns the entries of the table that brings the stored items up to this view.</summary>
    public IEnumerable<TableChange> ListChanges(ArrayBufferWriter<byte> buffer)
    {
        var puts = resident.Seek([]);
        var removals = hidden.Count > 0 ? hidden.Seek([]) : default;
        for (var (hasPut, hasRemoval) = (puts.MoveNext(), hidden.Count > 0 && removals.MoveNext()); hasPut || hasRemoval;)
        {
            var order = !hasRemoval ? -1 : !hasPut ? 1 : TKey.Of(puts.Current).SequenceCompareTo(removals.Current);
            if (order > 0)
            {
                yield return StoredItems<TKey>.EncodeRemoval(removals.Current, buffer);
            }
            else if (!TKey.StaysInMemory(puts.Current))
            {
                yield return StoredItems<TKey>.EncodePut(puts.Current, replaces: order == 0, buffer);
            }

            hasPut = order <= 0 ? puts.MoveNext() : hasPut;
            hasRemoval = order >= 0 ? removals.MoveNext() : hasRemoval;
        }
    }

    private IEnumerable<byte[]> ReadStored(byte[] start)
    {
        using var cursor = stored!.Seek(start);
        while (cursor.MoveNext())
        {
            if (!Hides(cursor.Key[1..]))
            {
                yield return StoredItems<TKey>.Decode(cursor.Key, cursor.Value);
            }
        }
    }
}
