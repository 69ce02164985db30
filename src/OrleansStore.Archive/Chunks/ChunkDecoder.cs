using System.Text;
using OrleansStore.Archive.Manifests;

namespace OrleansStore.Archive.Chunks;

/// <summary>Decodes the format of <see cref="ChunkBuilder"/>.</summary>
internal sealed class ChunkDecoder
{
    // The count in the manifest is unchecked until all records are read.
    private const int MaxReservedRecords = 4096;

    private ReadOnlyMemory<byte> _rest;
    private ReadOnlyMemory<byte> _contentTypeBytes;
    private string _contentType = string.Empty;

    private ChunkDecoder(ReadOnlyMemory<byte> plain) => _rest = plain;

    /// <summary>Returns the records of a chunk. They refer to the memory of <paramref name="plain"/>.</summary>
    /// <exception cref="InvalidDataException">The chunk is malformed, its keys do not ascend, or it differs from its description.</exception>
    public static List<BackupRecord> Decode(ReadOnlyMemory<byte> plain, ChunkReference chunk)
    {
        var decoder = new ChunkDecoder(plain);
        var records = new List<BackupRecord>(Math.Min(chunk.Records, MaxReservedRecords));
        var blobs = default(BlobTotals);
        while (!decoder._rest.IsEmpty)
        {
            var record = decoder.ReadRecord();
            if (records.Count > 0 && record.Record.Key <= records[^1].Record.Key)
            {
                throw new InvalidDataException("its keys are not in order");
            }

            records.Add(record);
            blobs = record.Blob is { } blob ? blobs.Add(blob.Object) : blobs;
        }

        return records.Count == chunk.Records && records[0].Record.Key == chunk.GetFirstKey() && blobs == chunk.Blobs
            ? records
            : throw new InvalidDataException("its records differ from those that the manifest describes");
    }

    private static InvalidDataException Malformed() => new("it has a malformed record");

    private BackupRecord ReadRecord()
    {
        var namespaceId = new NamespaceId((uint)ReadNumber(uint.MaxValue));
        var key = ReadBytes(namespaceId.MaxKeyBytes);
        var contentType = ReadContentType();
        var (created, modified, version) = (ReadNumber(), ReadNumber(), ReadNumber());
        var expiry = (long)ReadNumber(WallTime.MaxUnixMilliseconds + 1);
        var flags = (uint)ReadNumber(uint.MaxValue);
        var value = ReadBytes(ObjectReference.MaxBytes);
        var options = ReadNumber(ChunkBuilder.Tombstone);
        var isExtended = (options & ChunkBuilder.WithExtension) != 0;
        var record = new StoreRecord
        {
            Key = key.IsEmpty ? throw Malformed() : new StoreKey(namespaceId, key),
            Value = value,
            ValueBytes = value.Length,
            ContentType = contentType,
            CreateRevision = new Revision(created),
            ModifyRevision = new Revision(modified),
            Version = version,
            ExpiresAt = expiry == 0 ? null : new WallTime(expiry - 1),
            Flags = flags,
            UpperFlags = isExtended ? (uint)ReadNumber(uint.MaxValue) : 0,
            LockIndex = isExtended ? ReadNumber() : 0,
        };
        return new BackupRecord(record, (options & ChunkBuilder.WithBlob) == 0 ? null : ReadBlob()) { IsTombstone = options == ChunkBuilder.Tombstone };
    }

    private BlobReference ReadBlob()
    {
        var run = new BackupId((long)ReadNumber(WallTime.MaxUnixMilliseconds / 1000), (uint)ReadNumber(uint.MaxValue), ReadNumber());
        var blob = new ObjectReference(
            run,
            (long)ReadNumber(long.MaxValue),
            Convert.ToHexStringLower(ReadBytes(ObjectReference.HashBytes).Span),
            (int)ReadNumber(int.MaxValue),
            (int)ReadNumber(int.MaxValue),
            (uint)ReadNumber(uint.MaxValue));
        return blob.IsValid() ? new BlobReference(blob) : throw Malformed();
    }

    // Neighbors usually have the same content type, so they share one string.
    private string ReadContentType()
    {
        var bytes = ReadBytes(StoreLimits.MaxContentTypeBytes);
        if (!bytes.Span.SequenceEqual(_contentTypeBytes.Span))
        {
            (_contentTypeBytes, _contentType) = (bytes, Encoding.UTF8.GetString(bytes.Span));
        }

        return _contentType;
    }

    private ReadOnlyMemory<byte> ReadBytes(int maxLength)
    {
        var length = (int)ReadNumber((ulong)maxLength);
        var bytes = length <= _rest.Length ? _rest[..length] : throw Malformed();
        _rest = _rest[length..];
        return bytes;
    }

    private ulong ReadNumber(ulong max = ulong.MaxValue)
    {
        var bytes = _rest.Span;
        var number = 0UL;
        for (var i = 0; i < Math.Min(bytes.Length, 10); i++)
        {
            number |= (ulong)(bytes[i] & 0x7F) << (7 * i);
            if (bytes[i] < 0x80)
            {
                _rest = _rest[(i + 1)..];
                return number <= max ? number : throw Malformed();
            }
        }

        throw Malformed();
    }
}
