using OrleansStore.Buckets.Tables;

namespace OrleansStore.Buckets.Records;

/// <summary>Counts the effect of a selection on the stored records and their indexes, before it is put in force. It takes no files.</summary>
internal sealed class RecordSweep(RecordSelection selection)
{
    public RecordSelection Selection => selection;

    public Sweep<ByKey> ByKey { get; } = new(selection);

    public Sweep<ByExpiry> ByExpiry { get; } = new(selection);

    public Sweep<ByOwner> ByOwner { get; } = new(selection);

    public long FreedBytes { get; private set; }

    public void Count(PackedRecord record)
    {
        var result = selection.Apply(record.Item);
        FreedBytes += record.Item.Length - (result?.Length ?? 0);
        ByKey.Count(record.Item, result);
        if (record.ExpiresAt is not null)
        {
            ByExpiry.Count(record.Item, result);
        }

        if (record.Owner is not null)
        {
            ByOwner.Count(record.Item, result);
        }
    }
}
