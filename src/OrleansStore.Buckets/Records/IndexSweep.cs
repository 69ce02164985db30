using OrleansStore.Buckets.Tables;

namespace OrleansStore.Buckets.Records;

/// <summary>Counts the stored index entries that a rule removes, for <see cref="RecordTable.Add(IndexSweep)"/>. Entries have no expiry or owner.</summary>
internal sealed class IndexSweep(ISweepRule rule)
{
    public Sweep<ByKey> ByKey { get; } = new(rule);

    public long FreedBytes { get; private set; }

    public void Count(PackedRecord entry)
    {
        FreedBytes += entry.Item.Length;
        ByKey.Count(entry.Item, result: null);
    }
}
