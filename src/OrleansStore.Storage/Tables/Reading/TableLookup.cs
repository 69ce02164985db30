using OrleansStore.Storage.Tables.Format;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables.Reading;

/// <summary>Looks up single keys in a chain of tables, which is ordered from the oldest to the newest.</summary>
internal static class TableLookup
{
    // A block with fewer entries than this has too few neighbors of a replaced entry to be worth its place in the cache.
    private const int MinUsefulEntries = 8;

    /// <summary>Returns the address of the value that follows some inline bytes in the newest entry of a key, or null if that entry is different.</summary>
    public static ValueAddress? FindAddress(Table[] chain, ReadOnlySpan<byte> key, ReadOnlySpan<byte> inline)
    {
        var hash = IndexBlock.HashOf(key);
        for (var i = chain.Length - 1; i >= 0; i--)
        {
            if (FindPartition(chain[i], key) is not { } partition)
            {
                continue;
            }

            using var index = chain[i].Fetch(partition, isIndex: true);
            if (!IndexBlock.MayContain(index.Content, hash))
            {
                continue;
            }

            // A large block has one inline entry. If its key is the wanted one, an older entry is merely another candidate.
            var block = BlockReader.Seek(IndexBlock.EntriesOf(index.Content), key).Handle;
            using var data = block.Length > TableBuilder.MaxBlockBytes ? null : chain[i].Fetch(block, isIndex: false);
            if (data is not null && BlockReader.Seek(data.Content, key) is var found && found.Suffix.SequenceEqual(key[found.Shared..]))
            {
                var pieces = new ValuePieces(found.Value);
                return found.IsSeparated && pieces.MoveNext() && pieces.IsLast && pieces.Inline.SequenceEqual(inline) ? pieces.Address : null;
            }
        }

        return null;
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

    /// <summary>Finds the newest entry of a key. Returns false if that needs a read which is not allowed.</summary>
    public static bool TryFind(Table[] chain, ReadOnlySpan<byte> key, in Request request, out byte[]? entry)
    {
        var (decode, _, mayRead, maxKeptBytes) = request;
        entry = null;
        var hash = IndexBlock.HashOf(key);
        for (var i = chain.Length - 1; i >= 0; i--)
        {
            var table = chain[i];
            if (FindPartition(table, key) is not { } partition)
            {
                continue;
            }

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
            if (isFound && found.IsSeparated)
            {
                if (cached is null)
                {
                    table.Cache(block, data, isIndex: false);
                }

                return TryDecodeSeparated(table, key, found.Value, request, out entry);
            }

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

    private static BlockHandle? FindPartition(Table table, ReadOnlySpan<byte> key) =>
        table.Root.SectionOf(key) is { } section && !section.StartsAbove(key) && !section.EndsBelow(key)
            ? BlockReader.Seek(section.TopIndex, key).Handle
            : null;

    private static bool TryDecodeSeparated(Table holder, ReadOnlySpan<byte> key, ReadOnlySpan<byte> stored, in Request request, out byte[]? entry)
    {
        entry = null;
        using var whole = new PooledBuffer();
        if (request.DecodeOutline is { } decodeOutline)
        {
            entry = decodeOutline(key, ValuePieces.Outline(stored, whole));
            return true;
        }

        // A probe copies nothing.
        var value = request.Decode is null ? [] : ValuePieces.Outline(stored, whole).AsSpan();
        var isKept = key.Length + value.Length <= request.MaxKeptBytes;
        for (var pieces = new ValuePieces(stored); pieces.MoveNext() && pieces.Address is { } address;)
        {
            var source = holder.SourceOf(address);
            var target = value.IsEmpty ? [] : value.Slice(pieces.PartOffset, address.Length);
            if (source.TryCopyCached(address, target))
            {
                continue;
            }

            if (!request.MayRead)
            {
                return false;
            }

            using var page = source.ReadPage(address.Block, isMetered: true);
            page.Content.AsSpan().CopyTo(target);
            if (!isKept)
            {
                source.Cache(address, target, page);
            }
        }

        entry = request.Decode?.Invoke(key, value);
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

    /// <summary>The arguments of <see cref="ITableSet.Find"/> or <see cref="ITableSet.TryFindCached"/>, and whether the lookup may read from storage.</summary>
    internal readonly record struct Request(EntryDecoder? Decode, EntryDecoder? DecodeOutline, bool MayRead, int MaxKeptBytes);
}
