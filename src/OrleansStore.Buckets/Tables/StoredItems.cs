using System.Buffers;
using System.Collections.Immutable;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.Tables;

/// <summary>The items of one section of a set of tables, as its sweeps leave them. Safe for concurrent use.</summary>
/// <remarks>The key of an item is stored only once. The value of its entry is: offset of the key 1 | bytes before the key | bytes after it.</remarks>
internal sealed class StoredItems<TKey>(ITableSet tables, int count, ImmutableArray<Sweep<TKey>> sweeps, Gap[] gaps)
    where TKey : struct, IStoredKey
{
    /// <summary>The largest item that is kept after its lookup.</summary>
    public const int MaxRememberedBytes = 16 * 1024;

    private const int MaxGaps = 8;

    // A write looks up its key several times. The tables never change, so the last results stay true.
    private volatile byte[]? _lastFound;
    private volatile byte[]? _lastMissingKey;
    private volatile KeyLookups<TKey>? _lookedUp;

    // The most recent one is first. A concurrent update may be lost, which only costs time.
    private volatile Gap[] _gaps = gaps;

    public ITableSet Tables => tables;

    /// <summary>The number of items that no sweep has removed.</summary>
    public int Count => count;

    public ImmutableArray<Sweep<TKey>> Sweeps => sweeps;

    public Gap[] Gaps => _gaps;

    /// <summary>The keys that were looked up for the command that is being applied; null if there are none.</summary>
    public KeyLookups<TKey>? LookedUp { get => _lookedUp; set => _lookedUp = value; }

    /// <summary>Encodes an item that is new or replaces a stored one. The result is valid until the buffer is used again.</summary>
    public static TableChange EncodePut(byte[] item, bool replaces, ArrayBufferWriter<byte> buffer)
    {
        var key = TKey.Of(item);
        _ = item.AsSpan().Overlaps(key, out var offset);
        var keyBytes = EncodeRemoval(key, buffer).Key.Length;
        buffer.Write([checked((byte)offset)]);
        buffer.Write(item.AsSpan(0, offset));
        buffer.Write(TKey.IsIndex ? [] : item.AsSpan(offset + key.Length));
        return new TableChange(buffer.WrittenMemory[..keyBytes], buffer.WrittenMemory[keyBytes..], Weight: replaces ? 0 : 1);
    }

    /// <summary>Encodes the removal of a stored item. The result is valid until the buffer is used again.</summary>
    public static TableChange EncodeRemoval(ReadOnlySpan<byte> key, ArrayBufferWriter<byte> buffer)
    {
        buffer.ResetWrittenCount();
        buffer.Advance(InSection(key, buffer.GetSpan(1 + key.Length)).Length);
        return new TableChange(buffer.WrittenMemory, default, Weight: -1);
    }

    public static byte[] Decode(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        LargeArrays.MakeRoom(value.Length);
        return [.. value.Slice(1, value[0]), .. key[1..], .. value[(1 + value[0])..]];
    }

    /// <summary>Returns an item as the tables have it, without regard to sweeps; null if they have none.</summary>
    public static byte[]? Read(ITableSet source, ReadOnlySpan<byte> key) => source.Find(InSection(key, stackalloc byte[1 + key.Length]), Decode);

    /// <param name="key">The key.</param>
    /// <param name="decodeHead">If given, the result may be what it makes of an outline, so that a separated value need not be read.</param>
    public byte[]? Find(ReadOnlySpan<byte> key, EntryDecoder? decodeHead = null)
    {
        if (count == 0 || key.SequenceEqual(_lastMissingKey))
        {
            return null;
        }

        if (_lookedUp is { } lookups && lookups.TryFind(key, takesHead: decodeHead is not null, out var known))
        {
            return known;
        }

        if (_lastFound is { } last && key.SequenceEqual(TKey.Of(last)))
        {
            return last;
        }

        var item = FindToKeep(key, maxBytes: 0, decodeHead);
        if (item is null)
        {
            _lastMissingKey = key.ToArray();
        }
        else if (decodeHead is null && item.Length <= MaxRememberedBytes)
        {
            _lastFound = item;
        }

        return item;
    }

    /// <summary>As <see cref="Find"/>, for a caller that keeps an item up to a size until it replaces it.</summary>
    public byte[]? FindToKeep(ReadOnlySpan<byte> key, int maxBytes, EntryDecoder? decodeHead) =>
        ApplySweeps(tables.Find(InSection(key, stackalloc byte[1 + key.Length]), Decode, maxBytes, UnlessSwept(decodeHead)));

    /// <summary>As <see cref="Find"/>, but returns false instead of reading from storage.</summary>
    public bool TryFindCached(ReadOnlySpan<byte> key, EntryDecoder? decodeHead, out byte[]? item)
    {
        item = null;
        var isCached = count == 0 || tables.TryFindCached(InSection(key, stackalloc byte[1 + key.Length]), Decode, out item, UnlessSwept(decodeHead));
        item = ApplySweeps(item);
        return isCached;
    }

    /// <inheritdoc cref="ISweepRule.Apply"/>
    public byte[]? ApplySweeps(byte[]? item)
    {
        for (var i = 0; i < sweeps.Length && item is not null; i++)
        {
            item = sweeps[i].Apply(item);
        }

        return item;
    }

    public void Remember(Gap gap) => _gaps = [gap, .. _gaps.Where(each => !gap.Contains(each.Start)).Take(MaxGaps - 1)];

    public bool IsCached(ReadOnlySpan<byte> key) => count == 0 || tables.TryFindCached(InSection(key, stackalloc byte[1 + key.Length]), decode: null, out _);

    /// <summary>Counts the entries of the tables below a key, including those that a sweep has removed.</summary>
    public int CountBelow(ReadOnlySpan<byte> key) => (int)tables.CountBelow(InSection(key, stackalloc byte[1 + key.Length]));

    /// <summary>Returns a cursor whose keys begin with the section.</summary>
    public ITableCursor Seek(ReadOnlySpan<byte> start) => tables.Seek(InSection(start, stackalloc byte[1 + start.Length]));

    /// <summary>As <see cref="Seek"/>, for the keys below an end in descending order.</summary>
    public ITableCursor SeekBelow(ReadOnlySpan<byte> end) => tables.SeekBelow(InSection(end, stackalloc byte[1 + end.Length]));

    // A record that a sweep has changed cannot be read from the tables again.
    private EntryDecoder? UnlessSwept(EntryDecoder? decodeHead) => sweeps.IsEmpty ? decodeHead : null;

    private static Span<byte> InSection(ReadOnlySpan<byte> key, Span<byte> buffer)
    {
        buffer[0] = (byte)TKey.Section;
        key.CopyTo(buffer[1..]);
        return buffer[..(1 + key.Length)];
    }
}
