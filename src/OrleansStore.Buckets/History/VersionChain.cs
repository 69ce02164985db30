using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.History;

/// <summary>Finds an earlier version of a record without a pass over the history: each record names the revision whose event has its predecessor.</summary>
internal static class VersionChain
{
    // Each step may read the disk, so a pass is cheaper for a key that changes often.
    private const int MaxSteps = 16;

    /// <summary>Returns the record that a key had at a revision which the history covers, or null if only a pass can tell.</summary>
    public static PackedRecord? Follow(RecordReader records, HistoryView history, StoreKey key, Revision moment)
    {
        // Records of other namespaces can change without an event.
        if (key.Namespace != NamespaceId.Default || !records.TryGet(key, out var record))
        {
            return null;
        }

        for (var steps = 0; record.IsValid && record.ModifyRevision > moment && steps < MaxSteps; steps++)
        {
            var revision = record.ModifyRevision;
            var changes = history.From(revision, needsValues: IsOfKey).TakeWhile(change => change.Revision == revision);
            record = changes.FirstOrDefault(IsOfKey).Previous;
        }

        return record.IsValid && record.ModifyRevision <= moment ? record : null;

        bool IsOfKey(ChangeEvent change) => change.StoreKey == key;
    }
}
