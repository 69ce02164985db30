using OrleansStore.Storage.Tables.Format;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables.Reading;

/// <summary>Looks up single keys in a chain of tables, which is ordered from the oldest to the newest.</summary>
internal static class TableLookup
{
    // A block with fewer entries than this has too few neighbors of a replaced entry to be worth its place in the cache.
    private const int MinUsefulEntries = 8;

    /// <inheritdoc cref="ITableSet.Find"/>
    public static byte[]? Find(Table[] chain, ReadOnlySpan<byte> key, EntryDecoder decode, int maxKeptBytes) =>
        TryFind(chain, key, decode, mayRead: true, maxKeptBytes, out var entry) ? entry : null;

    /// <inheritdoc cref="ITableSet.TryFindCached"/>
    public static bool TryFindCached(Table[] chain, ReadOnlySpan<byte> key, EntryDecoder? decode, out byte[]? entry) =>
        TryFind(chain, key, decode, mayRead: false, maxKeptBytes: 0, out entry);

    /// <inheritdoc cref="ITableSet.CountBelow"/>
    public static long CountBelow(Table[] chain, ReadOnlySpan<byte> key)
    {
        var sum = 0L;
        foreach (var table in chain)
        {
            if (table.Root.SectionOf(key) is { } section && !section.StartsAbove(key))
            {
                sum += section.EndsBelow(key) ? section.Weight : CountWithin(table, section, key);
            }
        }

        return sum;
    }

    /// <summary>Finds the newest entry of a key. Returns false if that needs a read which is not allowed.</summary>
    private static bool TryFind(Table[] chain, ReadOnlySpan<byte> key, EntryDecoder? decode, bool mayRead, int maxKeptBytes, out byte[]? entry)
    {
        entry = null;
        var hash = IndexBlock.HashOf(key);
        for (var i = chain.Length - 1; i >= 0; i--)
        {
            var table = chain[i];
            if (table.Root.SectionOf(key) is not { } section || section.StartsAbove(key) || section.EndsBelow(key))
            {
                continue;
            }

            var partition = BlockReader.Seek(section.TopIndex, key).Handle;
            using var index = mayRead ? table.Fetch(partition, isIndex: true) : table.FindCached(partition, isProbe: decode is null);
            if (index is null)
            {
                return false;
            }

            if (!IndexBlock.MayContain(index.Content, hash))
            {
                continue;
            }

            if (table.TryFindCached(key, decode, out entry))
            {
                return true;
            }

            var block = BlockReader.Seek(IndexBlock.EntriesOf(index.Content), key).Handle;
            var cached = table.FindCached(block, isProbe: decode is null);
            using var data = cached ?? (mayRead ? table.ReadPage(block, isMetered: true) : null);
            if (data is null)
            {
                return false;
            }

            var found = BlockReader.Seek(data.Content, key);
            var isFound = found.Suffix.SequenceEqual(key[found.Shared..]);
            entry = isFound && found.Weight >= 0 ? decode?.Invoke(key, found.Value) : null;
            var isKept = entry?.Length <= maxKeptBytes;
            if (cached is null && !(isKept && found.Value.Length > data.Content.Count / MinUsefulEntries))
            {
                table.Cache(block, data, isIndex: false);
            }

            if (entry is not null && !isKept)
            {
                table.Cache(key, found.Value, wasRead: true);
            }

            if (isFound)
            {
                return true;
            }
        }

        return true;
    }

    private static long CountWithin(Table table, TableSection section, ReadOnlySpan<byte> key)
    {
        using var index = table.Fetch(BlockReader.Seek(section.TopIndex, key).Handle, isIndex: true);
        var block = BlockReader.Seek(IndexBlock.EntriesOf(index.Content), key).Handle;
        if (block.Length > TableBuilder.MaxBlockBytes)
        {
            // The block's only entry is not below the key.
            return block.WeightBefore;
        }

        using var data = table.Fetch(block, isIndex: false);
        return block.WeightBefore + new BlockReader(data.Content).SkipBelow(key);
    }
}
