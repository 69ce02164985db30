using System.Buffers;
using System.Buffers.Binary;
using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Restores;

/// <summary>The records that one step loads into a bucket. Each has a length (4 bytes, little-endian) and its packed form.</summary>
internal sealed class RecordBatch
{
    /// <summary>The size at which a batch should be sent. One more record of any size still fits into a transaction.</summary>
    public const int FullBytes = 256 * 1024;

    private readonly ArrayBufferWriter<byte> _bytes = new();

    public int Count { get; private set; }

    public ReadOnlyMemory<byte> Bytes => _bytes.WrittenMemory;

    /// <summary>Decodes a batch into records that own their bytes. Returns null if it is malformed.</summary>
    public static List<PackedRecord>? TryRead(ReadOnlySpan<byte> bytes)
    {
        List<PackedRecord> records = [];
        var reader = new SpanReader(bytes, "A batch of records");
        try
        {
            while (reader.Remaining > 0)
            {
                records.Add(PackedRecord.Parse(reader.Take(reader.ReadLength("record length", 1, PackedRecord.MaxExtendedBytes), "record").ToArray()));
            }
        }
        catch (CorruptionException)
        {
            // The log has verified these bytes, so the sender is at fault. It gets a refusal, and the replicas continue.
            return null;
        }

        return records;
    }

    public void Add(StoreRecord record)
    {
        var put = Operation.Put(record.Key, record.Value, record.ContentType, owner: record.Owner, flags: record.Flags);
        var extension = new RecordExtension(record.UpperFlags, record.LockIndex);
        var packed = PackedRecord.Pack(put, record.CreateRevision, record.ModifyRevision, record.Version, record.ExpiresAt, extension).Bytes.Span;
        BinaryPrimitives.WriteInt32LittleEndian(_bytes.GetSpan(sizeof(int)), packed.Length);
        _bytes.Advance(sizeof(int));
        _bytes.Write(packed);
        Count++;
    }
}
