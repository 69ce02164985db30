using OrleansStore.Buckets.Map;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Locks;

/// <summary>Finds the lock records among all records.</summary>
internal static class LockRecords
{
    /// <summary>Returns a cursor positioned before the first lock record.</summary>
    public static TreeCursor<ByKey> Begin(RecordReader records)
    {
        Span<byte> start = stackalloc byte[PackedRecord.NamespaceBytes];
        PackedRecord.WriteMapKey(start, NamespaceId.System, []);
        return records.SeekSystem(start);
    }

    public static bool TryNext(ref TreeCursor<ByKey> cursor, out PackedRecord record)
    {
        while (cursor.MoveNext())
        {
            record = new PackedRecord(cursor.Current);
            if (record.Namespace != NamespaceId.System)
            {
                break;
            }

            if (record.IsLockEntry)
            {
                return true;
            }
        }

        record = default;
        return false;
    }
}
