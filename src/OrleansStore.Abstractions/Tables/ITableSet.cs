namespace OrleansStore.Tables;

/// <summary>Builds the caller's form of an entry. The spans are valid only during the call.</summary>
internal delegate byte[] EntryDecoder(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

/// <summary>An immutable ordered map that consists of sorted tables on disk. Safe for concurrent use.</summary>
/// <remarks>
/// <para>The first byte of a key is its section. Cursors and counts stay within one section.</para>
/// <para>
/// Reads block, and need a pin. They throw <see cref="CorruptionException"/> if a table is damaged, and a transient <see cref="StoreException"/> if it cannot
/// be read now. A failed read is never a result.
/// </para>
/// </remarks>
internal interface ITableSet
{
    /// <summary>Names the content among all that its bucket has had in this storage. It is never 0, and merges do not change it.</summary>
    ulong Mark { get; }

    /// <summary>Whether reads that miss the cache have lately waited for a device, so that they are worth moving to another thread.</summary>
    bool IsSlow { get; }

    /// <summary>How much of the tables one command keeps in memory before it refers to them instead. Other limits follow from it. Tests lower it.</summary>
    int LoadBytes => 256 * 1024;

    /// <summary>Returns the decoded entry of a key, or null if there is none.</summary>
    /// <param name="key">The key.</param>
    /// <param name="decode">Builds the result.</param>
    /// <param name="maxKeptBytes">The caller keeps an entry up to this size itself and will replace it, so the cache needs only its neighbors.</param>
    /// <param name="decodeOutline">If given, it builds the result for a separated value from its <see cref="ITableCursor.TryGetOutline">outline</see>.</param>
    byte[]? Find(ReadOnlySpan<byte> key, EntryDecoder decode, int maxKeptBytes = 0, EntryDecoder? decodeOutline = null);

    /// <summary>As <see cref="Find"/>, but returns false instead of reading. Without a decoder, the entry is always null.</summary>
    bool TryFindCached(ReadOnlySpan<byte> key, EntryDecoder? decode, out byte[]? entry, EntryDecoder? decodeOutline = null);

    /// <summary>Returns a cursor before the first entry that is not below a key. It ends with the section of that key.</summary>
    ITableCursor Seek(ReadOnlySpan<byte> start);

    /// <summary>Returns a cursor over the entries below a key, in descending order. It stays in the section of that key.</summary>
    ITableCursor SeekBelow(ReadOnlySpan<byte> end);

    /// <summary>Sums the weights of the entries that are in the section of a key, and below that key.</summary>
    long CountBelow(ReadOnlySpan<byte> key);

    /// <summary>Returns another pin, or null if the last one has been released.</summary>
    TablePin? TryPin();

    /// <summary>Returns a pinned set with the same content in newer tables, or null if no table of this one has been replaced. It does no IO.</summary>
    TablePin? PinMerged();
}
