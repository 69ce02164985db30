using System.Buffers.Binary;
using OrleansStore.Buckets.Binary;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Records;

/// <summary>The system record with the hashes of a bucket that has split. Its put is the event of the split, at one revision in both halves.</summary>
/// <remarks>
/// Its value is: bucket number 4 | founding bits 1 | splits 1 | the revision of each split 8, all little-endian. From feature level 5,
/// <see cref="Lineage.HistoryStart"/> follows: revision 8 | time 8.
/// </remarks>
internal static class SplitRecord
{
    private const int RangeBytes = 6;

    public static StoreKey Key { get; } = new(NamespaceId.System, "split"u8.ToArray());

    /// <summary>Decodes a record, and returns null if it is a different one.</summary>
    public static HashRange? Read(PackedRecord record) =>
        record.Namespace == Key.Namespace && record.Key.Span.SequenceEqual(Key.Bytes.Span) && record.Value.Span is { Length: >= RangeBytes } value
            ? new HashRange(BinaryPrimitives.ReadUInt32LittleEndian(value), value[RangeBytes - 2], value[RangeBytes - 1])
            : null;

    /// <summary>Decodes the rest of a record that <see cref="Read"/> has recognized.</summary>
    public static Lineage ReadLineage(PackedRecord record)
    {
        var reader = new SpanReader(record.Value.Span[(RangeBytes - 2)..], "The record of a split");
        var (foundingBits, revisions) = (reader.ReadByte("founding bits"), new Revision[reader.ReadByte("splits")]);
        foreach (ref var revision in revisions.AsSpan())
        {
            revision = new Revision(reader.ReadUInt64("revision"));
        }

        return new Lineage(foundingBits, [.. revisions])
        {
            HistoryStart = reader.Remaining == 0 ? null : (new Revision(reader.ReadUInt64("compacted revision")), reader.ReadWallTime("time")),
        };
    }

    public static Operation Put(HashRange range, ReadOnlySpan<Revision> revisions, (Revision Compacted, WallTime Time)? historyStart = null)
    {
        var value = new byte[RangeBytes + (sizeof(ulong) * (revisions.Length + (historyStart is null ? 0 : 2)))];
        var writer = new SpanWriter(value);
        writer.Write(range.Number);
        writer.Write(range.FoundingBits);
        writer.Write(range.Splits);
        foreach (var revision in revisions)
        {
            writer.Write(revision.Value);
        }

        if (historyStart is var (compacted, time))
        {
            writer.Write(compacted.Value);
            writer.Write(time);
        }

        return Operation.Put(Key, value);
    }
}
