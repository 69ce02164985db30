using System.Buffers.Binary;
using OrleansStore.Consensus;
using OrleansStore.Storage.Checksums;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Storage.Log;

/// <summary>The on-disk format of a record.</summary>
/// <remarks>
/// The layout is little-endian. Each record has its own checksum in addition to the batch's, because entries are read one record at a time long after recovery.
/// <code>
/// offset   0   4 bytes  CRC32C of bytes [4, 20 + length)
///          4   4        payload length
///          8   1        kind (RecordKind)
///          9   3        reserved, 0
///         12   8        bucket (BucketId.Packed)
///         20   n        payload
///
/// HardState            term 8, vote 8, commit 8
/// Compacted            term 8, index 8
/// SnapshotInstalled    term 8, index 8
/// BucketRemoved        nothing
/// DueTime              UTC ticks 8
/// Entries,             first index 8, count 4, reserved 4, then count times:
/// EntriesCopied          term 8, type 1, reserved 3, length 4, data
/// </code>
/// An encrypted entry has another type and data; see <see cref="EncryptedEntry"/>.
/// </remarks>
internal static class RecordFormat
{
    public const int HeaderBytes = 20;
    public const int HardStateBytes = 24;
    public const int EntryIdBytes = 16;
    public const int DueTimeBytes = 8;
    public const int EntriesHeadBytes = 16;
    public const int EntryHeadBytes = 16;

    /// <summary>Entries are split into records of about this size, so that reading a few entries does not read much other data.</summary>
    public const int MaxEntriesPayloadBytes = 256 << 10;

    /// <summary>Writes the header of a record, except for the checksum.</summary>
    public static void WriteHeader(Span<byte> record, RecordKind kind, BucketId bucket)
    {
        BinaryPrimitives.WriteInt32LittleEndian(record[4..], record.Length - HeaderBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(record[8..], (byte)kind);
        BinaryPrimitives.WriteUInt64LittleEndian(record[12..], bucket.Packed);
    }

    /// <summary>Writes the checksums of consecutive records whose other bytes are final.</summary>
    public static void WriteChecksums(Span<byte> records)
    {
        while (!records.IsEmpty)
        {
            var end = HeaderBytes + BinaryPrimitives.ReadInt32LittleEndian(records[4..]);
            BinaryPrimitives.WriteUInt32LittleEndian(records, Crc32C.Compute(records[4..end]));
            records = records[end..];
        }
    }

    public static void WriteHardState(Span<byte> payload, in HardState state)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(payload, state.Term.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(payload[8..], state.Vote.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(payload[16..], state.Commit.Value);
    }

    public static HardState ReadHardState(ReadOnlySpan<byte> payload) => new(
        new Term(BinaryPrimitives.ReadUInt64LittleEndian(payload)),
        new ReplicaId(BinaryPrimitives.ReadUInt64LittleEndian(payload[8..])),
        new LogIndex(BinaryPrimitives.ReadUInt64LittleEndian(payload[16..])));

    public static void WriteEntryId(Span<byte> payload, EntryId id)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(payload, id.Term.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(payload[8..], id.Index.Value);
    }

    public static EntryId ReadEntryId(ReadOnlySpan<byte> payload) => new(
        new Term(BinaryPrimitives.ReadUInt64LittleEndian(payload)),
        new LogIndex(BinaryPrimitives.ReadUInt64LittleEndian(payload[8..])));

    public static void WriteDueTime(Span<byte> payload, DueTime time) => BinaryPrimitives.WriteInt64LittleEndian(payload, time.UtcTicks);

    public static DueTime ReadDueTime(ReadOnlySpan<byte> payload) => new(BinaryPrimitives.ReadInt64LittleEndian(payload));

    /// <summary>
    /// Returns how many entries fit into the next record, and the size of its payload. At least one entry is included, regardless of its size.
    /// </summary>
    public static int Fit(ReadOnlySpan<Entry> entries, out int payloadBytes)
    {
        payloadBytes = EntriesHeadBytes + EntryHeadBytes + entries[0].Data.Length;
        var count = 1;
        while (count < entries.Length && payloadBytes + EntryHeadBytes + entries[count].Data.Length <= MaxEntriesPayloadBytes)
        {
            payloadBytes += EntryHeadBytes + entries[count].Data.Length;
            count++;
        }

        return count;
    }

    /// <summary>Writes entries. In an encrypted log their data gets the space for an envelope, which <see cref="LogEncryption"/> fills.</summary>
    public static void WriteEntries(Span<byte> payload, ReadOnlySpan<Entry> entries, bool isEncrypted)
    {
        var (before, overhead) = isEncrypted ? (Envelope.HeadBytes, Envelope.OverheadBytes) : (0, 0);
        BinaryPrimitives.WriteUInt64LittleEndian(payload, entries[0].Index.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(payload[8..], (uint)entries.Length);
        payload = payload[EntriesHeadBytes..];
        foreach (ref readonly var entry in entries)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(payload, entry.Term.Value);
            BinaryPrimitives.WriteUInt32LittleEndian(payload[8..], (byte)(isEncrypted ? EncryptedEntry.Mark(entry.Type) : entry.Type));
            BinaryPrimitives.WriteInt32LittleEndian(payload[12..], entry.Data.Length + overhead);
            entry.Data.Span.CopyTo(payload[(EntryHeadBytes + before)..]);
            payload = payload[(EntryHeadBytes + entry.Data.Length + overhead)..];
        }
    }

    public static (LogIndex First, int Count) ReadEntriesHead(ReadOnlySpan<byte> payload) => (
        new LogIndex(BinaryPrimitives.ReadUInt64LittleEndian(payload)),
        BinaryPrimitives.ReadInt32LittleEndian(payload[8..]));

    /// <summary>Adds the entries of a verified record with indexes in [first, last] to a list. Their data are slices of <paramref name="payload"/>.</summary>
    /// <returns>False if the payload is not a valid sequence of entries.</returns>
    public static bool TryReadEntries(ReadOnlyMemory<byte> payload, LogIndex first, LogIndex last, bool isEncrypted, List<Entry> target)
    {
        if (payload.Length < EntriesHeadBytes)
        {
            return false;
        }

        var (index, count) = ReadEntriesHead(payload.Span);
        var rest = payload[EntriesHeadBytes..];
        for (var i = 0; i < count; i++, index = index.Next)
        {
            if (rest.Length < EntryHeadBytes)
            {
                return false;
            }

            var head = rest.Span;
            var length = BinaryPrimitives.ReadInt32LittleEndian(head[12..]);
            var type = (EntryType)head[8];
            var plainType = isEncrypted ? EncryptedEntry.Unmark(type) : type;
            if (length < 0 || length > rest.Length - EntryHeadBytes || plainType is < EntryType.Normal or > EntryType.ConfigChange)
            {
                return false;
            }

            if (index >= first && index <= last)
            {
                var term = new Term(BinaryPrimitives.ReadUInt64LittleEndian(head));
                target.Add(new Entry(term, index, type, rest.Slice(EntryHeadBytes, length)));
            }

            rest = rest[(EntryHeadBytes + length)..];
        }

        return rest.IsEmpty;
    }
}
