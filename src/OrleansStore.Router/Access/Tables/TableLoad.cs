namespace OrleansStore.Service.Access.Tables;

/// <summary>Builds a table from all stored records, one page at a time. It shares the unchanged ones with an earlier table.</summary>
internal sealed class TableLoad(AccessTable earlier)
{
    private readonly HashSet<string> _missing = new(earlier.Entries.Keys, StringComparer.Ordinal);
    private AccessTable _table = earlier.WithVersion(Revision.None);

    public void Add(IEnumerable<StoreRecord> records)
    {
        foreach (var record in records)
        {
            var key = AccessRecords.SuffixOf(record.Key);
            _missing.Remove(key);
            _table = record.Key == AccessRecords.VersionKey ? _table.WithVersion(record.ModifyRevision) : AccessRecords.Apply(_table, key, record.Value.Span);
        }
    }

    public AccessTable Finish() => _missing.Aggregate(_table, static (table, key) => table.With(key, entry: null));
}
