using OrleansStore.Storage.Tables.Reading;

namespace OrleansStore.Storage.Tables;

/// <summary>The tables of one bucket, as a graph in which marks are nodes and tables are edges. The <see cref="TableCatalog"/> guards it.</summary>
/// <remarks>A chain also needs the <i>sources</i> of its tables, which hold their separated values. A table that lacks one is in no chain.</remarks>
internal sealed class BucketTables(TableOptions options)
{
    private readonly List<Table> _tables = [];

    // The last table and the length of the shortest chain from 0 to each mark that has one.
    private readonly Dictionary<ulong, (Table Last, int Length)> _shortest = [];
    private ulong _highestCommitted;

    public IReadOnlyList<Table> Tables => _tables;

    /// <summary>The sets that have a pin.</summary>
    public List<TableSet> Sets { get; } = [];

    /// <summary>The inputs of the running merges.</summary>
    public List<Table> Merging { get; } = [];

    /// <summary>The tables that have left the graph and await their deletion.</summary>
    public List<Table> Garbage { get; } = [];

    /// <summary>At least the highest number or mark of which the medium may hold a trace.</summary>
    public ulong LastNumber { get; set; }

    /// <summary>The mark of the newest snapshot, or 0 if it has none. While it is unknown, nothing is merged or deleted.</summary>
    public ulong? CommittedMark { get; private set; }

    /// <summary>The chain of the newest snapshot; empty if it has none, or if a table is missing.</summary>
    public Table[] Committed { get; private set; } = [];

    /// <summary>That chain and its sources.</summary>
    public Table[] CommittedWithSources { get; private set; } = [];

    public bool MayHaveGarbage { get; set; }

    /// <summary>The tables that a new reader of the snapshot or of a pinned mark would get.</summary>
    public IEnumerable<Table> Current => Committed.Concat(Sets.SelectMany(set => ChainTo(set.Mark)));

    public static bool IsSound(Table[] chain) =>
        chain.Length > 0 && Array.TrueForAll(chain, static table => table.HasAllSources)
        && Array.TrueForAll(Table.WithSources(chain), static table => table.IsSound);

    /// <summary>Returns the shortest chain to a mark, oldest table first. It is empty if there is none.</summary>
    public Table[] ChainTo(ulong mark)
    {
        var chain = new Table[_shortest.GetValueOrDefault(mark).Length];
        for (var i = chain.Length - 1; i >= 0; mark = chain[i--].Name.From)
        {
            chain[i] = _shortest[mark].Last;
        }

        return chain;
    }

    /// <summary>Whether a table belongs to the newest snapshot, or may belong to a later one.</summary>
    public bool Matters(Table table) =>
        CommittedWithSources.Contains(table) || Table.WithSources([.. Current.Where(each => each.Name.To > _highestCommitted)]).Contains(table);

    public void Commit(ulong? mark)
    {
        (CommittedMark, Committed, MayHaveGarbage) = (mark, ChainTo(mark ?? 0), true);
        CommittedWithSources = Table.WithSources(Committed);
        _highestCommitted = Math.Max(_highestCommitted, mark ?? 0);
        LastNumber = Math.Max(LastNumber, _highestCommitted);
    }

    public void Change(IEnumerable<Table> added, IReadOnlyCollection<Table> removed)
    {
        _tables.RemoveAll(removed.Contains);
        _tables.AddRange(added);

        // Every table leads to a higher mark, so this is a topological order. Among chains of equal length, the newer table wins.
        _tables.Sort(static (left, right) => (left.Name.To, left.Name.Number).CompareTo((right.Name.To, right.Name.Number)));
        _shortest.Clear();
        var byNumber = _tables.DistinctBy(static table => table.Name.Number).ToDictionary(static table => table.Name.Number);
        foreach (var table in _tables)
        {
            table.Siblings = byNumber;
            var (_, from, to, number) = table.Name;
            var length = _shortest.GetValueOrDefault(from).Length + 1;
            if (table.HasAllSources && (from == 0 || length > 1) && (!_shortest.TryGetValue(to, out var other) || length <= other.Length))
            {
                _shortest[to] = (table, length);
            }

            LastNumber = Math.Max(LastNumber, number);
        }

        Commit(CommittedMark);
        foreach (var set in Sets.Where(set => !set.Chain.SequenceEqual(ChainTo(set.Mark))))
        {
            set.NoteReplaced();
        }
    }

    /// <summary>Moves the tables that nothing needs to <see cref="Garbage"/>.</summary>
    public void FindGarbage()
    {
        if (MayHaveGarbage && CommittedMark is { } mark)
        {
            // If the snapshot's chain is broken, any table up to its mark may hold the only copy of some data.
            var keptUpTo = IsSound(Committed) ? 0 : mark;

            // The sources of a table are unknown until it is loaded.
            Table[] used = [.. Current.Concat(Merging).Concat(Sets.SelectMany(static set => set.Chain))];
            keptUpTo = used.Where(static table => !table.IsSound).Select(static table => table.Name.To).Append(keptUpTo).Max();
            List<Table> garbage = [.. _tables.Where(table => table.Name.To > keptUpTo).Except(Table.WithSources(used))];
            Garbage.AddRange(garbage);
            Change(added: [], garbage);
            MayHaveGarbage = false;
        }
    }

    public MergePolicy.Choice? ChooseMerge(Table[] chain, TableSpace space) =>
        IsSound(chain) ? MergePolicy.Choose(chain, firstFree: Merging.Count == 0 ? 0 : Array.FindLastIndex(chain, Merging.Contains) + 1, space, options) : null;
}
