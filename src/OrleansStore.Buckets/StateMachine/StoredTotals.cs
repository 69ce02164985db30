using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>The totals of everything that a flushed state has in its tables. With them, a state is loaded without reading any table.</summary>
/// <remarks>
/// <code>
/// little-endian
/// magic "OSBT" 4 | records 4 | with an expiry 4 | with an owner 4 | bytes 8 | records of files 4 | names 4 | file bytes 8 | kept 4
/// idempotency keys 4 | bytes 8 | events 4 | bytes 8 | compacted revision 8
/// </code>
/// </remarks>
internal readonly record struct StoredTotals(RecordTotals Records, int Keys, long KeyBytes, int Events, long EventBytes, Revision Compacted)
{
    public const int EncodedBytes = 76;

    private const uint Magic = 0x5442_534F;
    private const int EntryOverheadBytes = 2;

    // A typical entry of an index.
    private const int IndexEntryBytes = 96;

    /// <summary>An estimate of the keys and values that the tables need.</summary>
    public long LiveBytes =>
        Records.Bytes + KeyBytes + EventBytes + (EntryOverheadBytes * ((long)Records.Count + Keys)) + ((long)HistoryEntries.OverheadBytes * Events)
        + (IndexEntryBytes * ((long)Records.Expiring + Records.Owned + Keys));

    /// <exception cref="CorruptionException">The bytes are not totals.</exception>
    public static StoredTotals Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new SpanReader(bytes, "A snapshot with tables");
        var magic = reader.ReadUInt32("magic");
        reader.Require(magic == Magic, "magic", magic);
        var records = new RecordTotals(
            Count(ref reader), Count(ref reader), Count(ref reader), Size(ref reader),
            new FileRecordCounts(Count(ref reader), Count(ref reader), Size(ref reader), Count(ref reader)));
        return new StoredTotals(records, Count(ref reader), Size(ref reader), Count(ref reader), Size(ref reader), new Revision(reader.ReadUInt64("revision")));

        static int Count(ref SpanReader reader) => reader.ReadLength("count", 0, int.MaxValue);

        static long Size(ref SpanReader reader) => (long)reader.ReadUInt64("size");
    }

    public byte[] Encode()
    {
        var bytes = new byte[EncodedBytes];
        var writer = new SpanWriter(bytes);
        writer.Write(Magic);
        writer.Write((uint)Records.Count);
        writer.Write((uint)Records.Expiring);
        writer.Write((uint)Records.Owned);
        writer.Write((ulong)Records.Bytes);
        writer.Write((uint)Records.Files.Records);
        writer.Write((uint)Records.Files.Names);
        writer.Write((ulong)Records.Files.FileBytes);
        writer.Write((uint)Records.Files.Kept);
        writer.Write((uint)Keys);
        writer.Write((ulong)KeyBytes);
        writer.Write((uint)Events);
        writer.Write((ulong)EventBytes);
        writer.Write(Compacted.Value);
        writer.Finish();
        return bytes;
    }
}
