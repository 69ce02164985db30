using System.Text;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;

namespace OrleansStore.Archive.Chunks;

/// <summary>Encodes the records of a bucket, and decides where a chunk ends. Used by one caller at a time.</summary>
/// <remarks>
/// A chunk is a sequence of records. Each number is an unsigned LEB128, and each string of bytes follows its length:
/// <code>
/// namespace, key, content type, create revision, modify revision, version, expiry in Unix milliseconds + 1 (0 for none), flags, value
/// options: bit 0 a blob follows, bit 1 an extension follows, bit 2 it is a tombstone
/// extension: upper flags, lock index
/// blob: the run's seconds, store prefix and sequence, then number, hash, plain length, stored length, checksum
/// </code>
/// </remarks>
/// <param name="boundarySeed">Varies the boundaries.</param>
internal sealed class ChunkBuilder(ulong boundarySeed) : IDisposable
{
    public const int MinBytes = 64 * 1024;
    public const int AverageBytes = 256 * 1024;

    /// <summary>A chunk ends with the record that reaches this size.</summary>
    public const int FullBytes = 1024 * 1024;

    public const ulong WithBlob = 1;
    public const ulong WithExtension = 2;
    public const ulong Tombstone = 4;

    // Covers all numbers, the content type and a blob reference.
    private const int MaxOverheadBytes = 1024;

    private PooledBytes _buffer = new(4096);
    private int _length;

    public int Records { get; private set; }

    public BlobTotals Blobs { get; private set; }

    public StoreKey FirstKey { get; private set; }

    public ReadOnlySpan<byte> Bytes => _buffer.Span[.._length];

    /// <summary>Appends a record.</summary>
    /// <returns>Whether the chunk ends here.</returns>
    public bool Add(StoreRecord record, BlobReference? blob, bool isTombstone = false)
    {
        var start = _length;
        Reserve(record.Key.Bytes.Length + record.Value.Length + MaxOverheadBytes);
        if (Records++ == 0)
        {
            FirstKey = new StoreKey(record.Key.Namespace, record.Key.Bytes.ToArray());
        }

        Write(record.Key.Namespace.Value);
        Write(record.Key.Bytes.Span);
        Write((ulong)Encoding.UTF8.GetByteCount(record.ContentType));
        _length += Encoding.UTF8.GetBytes(record.ContentType, _buffer.Span[_length..]);
        Write(record.CreateRevision.Value);
        Write(record.ModifyRevision.Value);
        Write(record.Version);
        Write(record.ExpiresAt is { } expiry ? (ulong)expiry.UnixMilliseconds + 1 : 0);
        Write(record.Flags);
        Write(record.Value.Span);
        var isExtended = record.UpperFlags != 0 || record.LockIndex != 0;
        Write((blob is null ? 0 : WithBlob) | (isExtended ? WithExtension : 0) | (isTombstone ? Tombstone : 0));
        if (isExtended)
        {
            Write(record.UpperFlags);
            Write(record.LockIndex);
        }

        if (blob is not null)
        {
            Write(blob.Object);
            Blobs = Blobs.Add(blob.Object);
        }

        // The key decides, with a probability in proportion to the record's size. An insertion therefore moves no boundary but the nearest ones.
        return _length >= FullBytes || (_length >= MinBytes && Mix(record.Key) % (AverageBytes - MinBytes) < (ulong)(_length - start));
    }

    public void Clear() => (_length, Records, Blobs) = (0, 0, default);

    public void Dispose() => _buffer.Dispose();

    // The finalizer of SplitMix64 spreads the checksums of similar keys.
    private ulong Mix(StoreKey key)
    {
        var hash = Castagnoli.Append(key.Namespace.Value, key.Bytes.Span) ^ boundarySeed;
        hash = (hash ^ (hash >> 30)) * 0xBF58476D1CE4E5B9;
        hash = (hash ^ (hash >> 27)) * 0x94D049BB133111EB;
        return hash ^ (hash >> 31);
    }

    private void Reserve(int bytes)
    {
        if (_length + bytes > _buffer.Length)
        {
            var larger = new PooledBytes(Math.Max(_length + bytes, 2 * _buffer.Length));
            Bytes.CopyTo(larger.Span);
            _buffer.Dispose();
            _buffer = larger;
        }
    }

    private void Write(ObjectReference blob)
    {
        Write((ulong)blob.Run.UnixSeconds);
        Write(blob.Run.StorePrefix);
        Write(blob.Run.Sequence);
        Write((ulong)blob.Number);
        Write(Convert.FromHexString(blob.Hash));
        Write((ulong)blob.Bytes);
        Write((ulong)blob.StoredBytes);
        Write(blob.Checksum);
    }

    private void Write(ReadOnlySpan<byte> bytes)
    {
        Write((ulong)bytes.Length);
        bytes.CopyTo(_buffer.Span[_length..]);
        _length += bytes.Length;
    }

    private void Write(ulong number)
    {
        var buffer = _buffer.Span;
        for (; number >= 0x80; number >>= 7)
        {
            buffer[_length++] = (byte)(number | 0x80);
        }

        buffer[_length++] = (byte)number;
    }
}
