using OrleansStore.Buckets.Map;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Locks;

/// <summary>
/// A summary of a lock's wait queue (its line). The first entries hold the lock, up to the number of permits they requested. Entries that requested different
/// numbers never hold it together.
/// </summary>
/// <param name="Count">The number of entries.</param>
/// <param name="Holders">How many of them hold the lock.</param>
/// <param name="First">The first entry. Not valid if the queue is empty.</param>
internal readonly record struct LockQueue(int Count, int Holders, PackedRecord First)
{
    private bool IsHeldByAll => Count == Holders;

    /// <summary>Whether a new request would get the lock immediately.</summary>
    public bool HasCapacityFor(int permits) => IsHeldByAll && Count < permits && (Count == 0 || First.Flags == permits);

    /// <summary>Scans the whole queue.</summary>
    /// <param name="records">The records.</param>
    /// <param name="place">The key of any entry in the queue. The entry need not exist.</param>
    public static LockQueue Of(RecordReader records, StoreKey place)
    {
        var line = default(LockQueue);
        var cursor = Begin(records, place);
        while (TryNext(ref cursor, place, out var record))
        {
            var first = line.Count == 0 ? record : line.First;
            var holds = line.IsHeldByAll && record.Flags == first.Flags && line.Count < record.Flags;
            line = new LockQueue(line.Count + 1, line.Holders + (holds ? 1 : 0), first);
        }

        return line;
    }

    /// <summary>Whether this queue entry holds the lock. Examines at most as many entries as there are permits.</summary>
    public static bool IsHeldFrom(RecordReader records, StoreKey place)
    {
        if (!records.TryGet(place, out var own))
        {
            return false;
        }

        var cursor = Begin(records, place);
        for (var before = 0; before < own.Flags && TryNext(ref cursor, place, out var record) && record.Flags == own.Flags; before++)
        {
            if (record.Key.Span.SequenceEqual(place.Bytes.Span))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the entries that have become holders through the removal of an entry.</summary>
    public static List<PackedRecord> FindPromoted(RecordReader records, PackedRecord removed)
    {
        var place = new StoreKey(removed.Namespace, removed.Key);
        var (cursor, promoted, permits, ahead) = (Begin(records, place), new List<PackedRecord>(), 0u, 0);
        for (; TryNext(ref cursor, place, out var record) && (permits = ahead == 0 ? record.Flags : permits) == record.Flags && ahead < permits; ahead++)
        {
            // A holder has waited for the removed entry if that had another number of permits, or took the last one.
            if (record.Key.Span.SequenceCompareTo(removed.Key.Span) > 0 && (removed.Flags != permits || ahead == permits - 1))
            {
                promoted.Add(record);
            }
        }

        return promoted;
    }

    private static TreeCursor<ByKey> Begin(RecordReader records, StoreKey place)
    {
        var line = LockToken.LineOf(place).Span;
        Span<byte> start = stackalloc byte[PackedRecord.NamespaceBytes + line.Length];
        PackedRecord.WriteMapKey(start, NamespaceId.System, line);
        return records.SeekSystem(start);
    }

    private static bool TryNext(ref TreeCursor<ByKey> cursor, StoreKey place, out PackedRecord record)
    {
        record = default;
        if (!cursor.MoveNext())
        {
            return false;
        }

        record = new PackedRecord(cursor.Current);
        return record.Namespace == NamespaceId.System && record.Key.Span.StartsWith(LockToken.LineOf(place).Span);
    }
}
