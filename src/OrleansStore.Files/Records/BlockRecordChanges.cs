using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Records;

/// <summary>Changes the copies of a block. Every change compares the record's revision, so a record that is gone never comes back.</summary>
internal static class BlockRecordChanges
{
    /// <summary>Marks a copy as damaged, so that the keeper replaces it. Does nothing if the record no longer names the copy.</summary>
    /// <returns>Whether this call marked it.</returns>
    public static async ValueTask<bool> MarkDamagedAsync(this FileRecords records, StoreKey key, CopyId copy, CancellationToken cancellationToken)
    {
        while (await records.GetAsync(key, cancellationToken) is { } record)
        {
            var block = BlockRecord.Decode(record.Value);
            if (!block.Copies.Any(named => named.Id == copy && !named.IsDamaged))
            {
                return false;
            }

            var marked = block with { Copies = [.. block.Copies.Select(named => named.Id == copy ? named with { IsDamaged = true } : named)] };
            var change = Transaction.Of(Operation.Put(key, marked.Encode()), Guard.RevisionIn(key, record.ModifyRevision));
            if (await records.TryWriteAsync(change, cancellationToken))
            {
                return true;
            }
        }

        return false;
    }
}
