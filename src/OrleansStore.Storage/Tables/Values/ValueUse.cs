using OrleansStore.Storage.Tables.Reading;

namespace OrleansStore.Storage.Tables.Values;

/// <summary>Measures how much of each source a sound chain refers to, and chooses the sources that a merge empties.</summary>
/// <remarks>A replaced entry refers to its value until a merge drops it, and a shared value counts for each entry. All uses are thus upper bounds.</remarks>
internal sealed class ValueUse
{
    // A source is emptied when less than this share of it is in use.
    private const double SparseShare = 0.6;
    private const double ShortSparseShare = 0.9;

    // The sparse sources start a merge of their own when they waste this share of the bucket's files.
    private const double WasteShare = 0.1;

    // Scattered overwrites make all sources sparse at once. A merge takes no further one after this share of the values, so that it needs little space.
    private const double MovedShare = 0.25;

    // A source is also emptied if it has less than this part of the bucket's values, which bounds the number of files.
    private const int MaxSources = 64;

    // A full merge also empties the oldest source if its number lies this far back, so that deleted data does not stay on the disk forever.
    private const ulong MinAge = 64;

    private readonly Dictionary<ulong, Source> _sources = [];
    private readonly Table[] _chain;
    private readonly long _minSourceBytes;

    public ValueUse(Table[] chain, TableOptions options)
    {
        _chain = chain;
        foreach (var (position, table) in chain.Index())
        {
            foreach (var (number, storedBytes, length) in table.Root.Values.Sources)
            {
                var known = _sources.TryGetValue(number, out var source) ? source : new Source(table.SourceOf(number), position, 0, 0);
                _sources[number] = known with { StoredBytes = known.StoredBytes + storedBytes, Length = known.Length + length };
            }
        }

        _minSourceBytes = Math.Max(options.MinSourceBytes, _sources.Values.Sum(static source => source.UsedBytes) / MaxSources);
    }

    /// <summary>Returns the uncompressed bytes of a table that a merge copies: its entries, and its values if they are too few to stay.</summary>
    public long CopiedBytesOf(Table table) =>
        table.UncompressedBytes - (table.Root.Values.HeldBytes < _minSourceBytes ? 0 : table.Root.Values.HeldUncompressedBytes);

    /// <summary>Whether a full merge is worth its cost only for the space of the sources that it empties.</summary>
    public bool IsWorthMerging(Plan plan) =>
        plan.FreedBytes > 0 && plan.FreedBytes >= Table.WithSources(_chain).Sum(static table => table.Bytes) * WasteShare;

    /// <summary>Chooses the sources that a merge of the tables from a position on empties. It takes the sparsest ones first.</summary>
    public Plan Choose(int first, TableSpace space)
    {
        var plan = new Plan([], MovedBytes: 0, FreedBytes: 0);
        var sparseShare = space.IsShort ? ShortSparseShare : SparseShare;
        var enoughBytes = space.IsShort ? space.RoomBytes : _sources.Values.Sum(static source => source.Length) * MovedShare;
        var oldest = _sources.Keys.Min();
        var isOldestDue = first == 0 && _chain.Max(static table => table.Name.Number) >= oldest + MinAge;
        foreach (var source in _sources.Values.Where(source => source.FirstUser >= first).OrderBy(static source => source.Share))
        {
            var isSparse = source.Share < sparseShare && plan.MovedBytes <= enoughBytes;
            var isDue = isSparse || source.UsedBytes < _minSourceBytes || (isOldestDue && source.Table.Name.Number == oldest);
            if (isDue && plan.MovedBytes + source.Length <= space.RoomBytes)
            {
                // The entries of a table in the chain are no waste, because the merge writes them again.
                var bytes = _chain.Contains(source.Table) ? source.Table.Root.Values.HeldBytes : source.Table.Bytes;
                plan.Emptied.Add(source.Table.Name.Number);
                plan = plan with { MovedBytes = plan.MovedBytes + source.Length, FreedBytes = plan.FreedBytes + bytes - source.UsedBytes };
            }
        }

        return plan;
    }

    /// <summary>The numbers of the sources to empty, and estimates of the bytes that this writes and frees.</summary>
    internal readonly record struct Plan(HashSet<ulong> Emptied, long MovedBytes, long FreedBytes);

    /// <summary>A source, the position of the oldest table that refers to it, and the stored size and the length of the values that the chain uses.</summary>
    private readonly record struct Source(Table Table, int FirstUser, long StoredBytes, long Length)
    {
        public long UsedBytes => Math.Min(StoredBytes, Table.Root.Values.HeldBytes);

        public double Share => (double)UsedBytes / Table.Bytes;
    }
}
