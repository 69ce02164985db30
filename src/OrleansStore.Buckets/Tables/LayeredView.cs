using System.Buffers;
using System.Collections.Immutable;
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
    // Passing fewer removed items costs about as much as a seek.
    private const int MinGapItems = 16;

    private static readonly TreeView<TKey> NoItems = new ByteTree<TKey>().View();

    public TreeView<TKey> Resident => resident;

    /// <summary>The items that are only in tables. Keeping this view keeps no resident item in memory.</summary>
    public LayeredView<TKey> StoredOnly => new(NoItems, hidden, stored);

    /// <summary>The sweeps since the last flush, oldest first.</summary>
    public ImmutableArray<Sweep<TKey>> Sweeps => stored?.Sweeps ?? [];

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
    public byte[]? Find(ReadOnlySpan<byte> key) => FindResident(key) ?? FindStored(key);

    /// <summary>The item with this key, if it is in memory.</summary>
    public byte[]? FindResident(ReadOnlySpan<byte> key) => resident.Find(key) is { } item ? Complete(item) : null;

    /// <summary>The item with this key, if it is only in tables.</summary>
    /// <inheritdoc cref="StoredItems{TKey}.Find"/>
    public byte[]? FindStored(ReadOnlySpan<byte> key, EntryDecoder? decodeHead = null) => Hides(key) ? null : stored?.Find(key, decodeHead);

    /// <summary>Whether the tables have an outdated item with this key.</summary>
    public bool Hides(ReadOnlySpan<byte> key) => hidden.Count > 0 && hidden.Find(key) is not null;

    /// <summary>Whether <see cref="Find"/> needs no read from storage.</summary>
    public bool IsCached(ReadOnlySpan<byte> key) => stored is null || resident.Find(key) is not null || Hides(key) || stored.IsCached(key);

    /// <summary>As <see cref="KeyLookups{TKey}.Add"/>, if only the tables can have the key. The first such key creates the lookups.</summary>
    public void LookAhead(ReadOnlySpan<byte> key, int maxBytes, EntryDecoder? decodeHead, ref KeyLookups<TKey>? lookups)
    {
        if (stored is not null && resident.Find(key) is null && !Hides(key))
        {
            (lookups ??= new KeyLookups<TKey>(stored)).Add(key.ToArray(), maxBytes, decodeHead);
        }
    }

    /// <summary>Counts the items in [start, end), with two searches in each table. It scans only where a sweep is in force.</summary>
    public int CountIn(byte[] start, byte[] end) => CountBelow(end) - CountBelow(start)
        - (Sweeps.IsEmpty ? 0 : ListSwept(start, end).Count(static swept => swept.Item is null));

    /// <summary>Returns the items whose key is not below <paramref name="start"/>, in key order.</summary>
    public IEnumerable<byte[]> From(byte[] start)
    {
        var cursor = resident.Seek(start);
        var hasResident = cursor.MoveNext();
        foreach (var item in StoredFrom(start))
        {
            for (; hasResident && TKey.Of(cursor.Current).SequenceCompareTo(TKey.Of(item)) < 0; hasResident = cursor.MoveNext())
            {
                yield return Complete(cursor.Current);
            }

            yield return item;
        }

        for (; hasResident; hasResident = cursor.MoveNext())
        {
            yield return Complete(cursor.Current);
        }
    }

    /// <summary>Returns the items whose key is below <paramref name="end"/>, in descending order.</summary>
    public IEnumerable<byte[]> Below(byte[] end)
    {
        using var cursor = resident.Below(end).GetEnumerator();
        var hasResident = cursor.MoveNext();
        foreach (var item in StoredCount == 0 ? [] : ReadStoredBelow(end))
        {
            for (; hasResident && TKey.Of(cursor.Current).SequenceCompareTo(TKey.Of(item)) > 0; hasResident = cursor.MoveNext())
            {
                yield return Complete(cursor.Current);
            }

            yield return item;
        }

        for (; hasResident; hasResident = cursor.MoveNext())
        {
            yield return Complete(cursor.Current);
        }
    }

    /// <summary>As <see cref="From"/>, for the items that are only in tables.</summary>
    public IEnumerable<byte[]> StoredFrom(byte[] start) => StoredCount == 0 ? [] : ReadStored(start);

    /// <summary>Returns the entries of the table that brings the stored items up to this view.</summary>
    public IEnumerable<TableChange> ListChanges(ArrayBufferWriter<byte> buffer)
    {
        var puts = resident.Seek([]);
        using var removals = ListOutdated().GetEnumerator();
        for (var (hasPut, hasRemoval) = (puts.MoveNext(), removals.MoveNext()); hasPut || hasRemoval;)
        {
            var order = !hasRemoval ? -1 : !hasPut ? 1 : TKey.Of(puts.Current).SequenceCompareTo(removals.Current.Key);
            if (order > 0)
            {
                yield return removals.Current.Item is { } changed
                    ? StoredItems<TKey>.EncodePut(changed, replaces: true, buffer)
                    : StoredItems<TKey>.EncodeRemoval(removals.Current.Key, buffer);
            }
            else if (!TKey.StaysInMemory(puts.Current))
            {
                yield return StoredItems<TKey>.EncodePut(Complete(puts.Current), replaces: order == 0, buffer);
            }

            hasPut = order <= 0 ? puts.MoveNext() : hasPut;
            hasRemoval = order >= 0 ? removals.MoveNext() : hasRemoval;
        }
    }

    private byte[] Complete(byte[] item) => stored is null ? item : TKey.Complete(item, stored.Tables);

    private int CountBelow(byte[] key) => resident.CountBelow(key) + (stored is null ? 0 : stored.CountBelow(key) - hidden.CountBelow(key));

    /// <summary>Lists the keys whose entries in the tables are hidden or swept, each with the item that a sweep has made of it.</summary>
    private IEnumerable<(byte[] Key, byte[]? Item)> ListOutdated()
    {
        using var keys = HiddenKeys.GetEnumerator();
        var hasKey = keys.MoveNext();
        foreach (var swept in ListSwept([], end: null))
        {
            for (; hasKey && keys.Current.SequenceCompareTo(swept.Key) < 0; hasKey = keys.MoveNext())
            {
                yield return (keys.Current, null);
            }

            yield return swept;
        }

        for (; hasKey; hasKey = keys.MoveNext())
        {
            yield return (keys.Current, null);
        }
    }

    private IEnumerable<(byte[] Key, byte[]? Item)> ListSwept(byte[] start, byte[]? end)
    {
        foreach (var sweep in Sweeps.Sort(static (left, right) => left.First.SequenceCompareTo(right.First)))
        {
            byte[] after = end is not null && end.SequenceCompareTo(sweep.Last) <= 0 ? end : [.. sweep.Last, 0];
            start = start.SequenceCompareTo(sweep.First) < 0 ? sweep.First : start;
            if (start.SequenceCompareTo(after) >= 0)
            {
                continue;
            }

            using var cursor = stored!.Seek(start);
            while (cursor.MoveNext() && cursor.Key[1..].SequenceCompareTo(after) < 0)
            {
                if (ReadUnlessHidden(cursor) is { } item && stored.ApplySweeps(item) is var result && result != item)
                {
                    yield return (cursor.Key[1..].ToArray(), result);
                }
            }

            start = after;
        }
    }

    private IEnumerable<byte[]> ReadStored(byte[] start)
    {
        var gap = FindGap(start);
        if (gap is { End: null })
        {
            yield break;
        }

        using var cursor = stored!.Seek(gap?.End ?? start);
        var item = ReadNext(cursor, out var skipped);
        if (skipped + cursor.Skipped >= MinGapItems)
        {
            stored.Remember(new Gap(gap?.Start ?? start, item is null ? null : TKey.Of(item).ToArray(), hidden.Count));
        }

        for (; item is not null; item = ReadNext(cursor, out _))
        {
            yield return item;
        }
    }

    private IEnumerable<byte[]> ReadStoredBelow(byte[] end)
    {
        var gap = FindGap(end, isEnd: true);
        using var cursor = stored!.SeekBelow(gap?.Start ?? end);
        var item = ReadNext(cursor, out var skipped);
        if (skipped + cursor.Skipped >= MinGapItems)
        {
            stored.Remember(new Gap(item is null ? [] : KeyRange.SuccessorOf(TKey.Of(item)), gap is null ? end : gap.End, hidden.Count));
        }

        for (; item is not null; item = ReadNext(cursor, out _))
        {
            yield return item;
        }
    }

    private Gap? FindGap(byte[] key, bool isEnd = false)
    {
        foreach (var gap in stored!.Gaps)
        {
            if (gap.Hidden <= hidden.Count && (isEnd ? gap.Reaches(key) : gap.Contains(key)))
            {
                return gap;
            }
        }

        return null;
    }

    private byte[]? ReadNext(ITableCursor cursor, out int skipped)
    {
        for (skipped = 0; cursor.MoveNext(); skipped++)
        {
            if (stored!.ApplySweeps(ReadUnlessHidden(cursor)) is { } item)
            {
                return item;
            }
        }

        return null;
    }

    private byte[]? ReadUnlessHidden(ITableCursor cursor) => Hides(cursor.Key[1..]) ? null : StoredItems<TKey>.Decode(cursor.Key, cursor.Value);
}
