using OrleansStore.Storage.Tables.Format;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables.Reading;

/// <summary>Looks up single keys in a chain of tables, which is ordered from the oldest to the newest.</summary>
internal static class TableLookup
{
    /// <summary>Finds the newest entry of a key.</summary>
    /// <param name="chain">The tables.</param>
    /// <param name="key">The key.</param>
    /// <param name="decode">Null to probe the cache without reading.</param>
    /// <param name="entry">The decoded entry, or null if the key does not exist.</param>
    /// <returns>False if a probe needs a block that is not cached.</returns>
    public static bool TryFind(Table[] chain, ReadOnlySpan<byte> key, EntryDecoder? decode, out byte[]? entry)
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

            using var index = Get(table, BlockReader.Seek(section.TopIndex, key).Handle, isIndex: true);
            if (index is not null && !IndexBlock.MayContain(index.Content, hash))
            {
                continue;
            }

            if (index is not null && table.TryFindCached(key, decode, out entry))
            {
                break;
            }

            using var data = index is null ? null : Get(table, BlockReader.Seek(IndexBlock.EntriesOf(index.Content), key).Handle, isIndex: false);
            if (data is null)
            {
                return false;
            }

            var found = BlockReader.Seek(data.Content, key);
            if (found.Suffix.SequenceEqual(key[found.Shared..]))
            {
                entry = found.Weight < 0 ? null : decode?.Invoke(key, found.Value);
                if (entry is not null)
                {
                    table.Cache(key, found.Value, wasRead: true);
                }

                break;
            }
        }

        return true;

        BlockCache.Page? Get(Table table, BlockHandle block, bool isIndex) =>
            decode is null ? table.FindCached(block, isProbe: true) : table.Fetch(block, isIndex);
    }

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
