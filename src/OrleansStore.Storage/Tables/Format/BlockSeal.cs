using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using OrleansStore.Storage.Checksums;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Storage.Tables.Format;

/// <summary>Converts the blocks of one table to and from their stored form, which is valid only at its own place. Safe for concurrent use.</summary>
/// <remarks>
/// <code>
/// n bytes   the content                 } in one envelope, if the table is encrypted,
/// 1         compression: 0 none, 1 LZ4  } with the place as associated data
/// 4         CRC32C of the place and of all bytes above, little-endian
/// </code>
/// The place is the text "store/datacenter/bucket/file name/table id", followed by the block's offset in 8 bytes.
/// </remarks>
internal sealed class BlockSeal : IDisposable
{
    private const int ChecksumBytes = sizeof(uint);
    private const byte Uncompressed = 0;
    private const byte Lz4 = 1;

    private readonly DataKey? _key;
    private readonly uint _seed;

    // Guards the cipher, and the offset at the end of the place.
    private readonly Lock _gate = new();
    private readonly EnvelopeReader _reader = new();
    private readonly byte[] _place;

    public BlockSeal(StoreIdentity owner, TableName name, DataKey? key, UInt128 tableId)
    {
        var table = Encoding.UTF8.GetBytes(
            string.Create(CultureInfo.InvariantCulture, $"{owner.StoreId.Value:x}/{owner.Datacenter}/{name.Bucket.Packed}/{name.FileName}/{tableId:x}"));
        (_key, TableId, _seed) = (key, tableId, Crc32C.Compute(table));
        _place = [.. table, .. new byte[sizeof(long)]];
    }

    public uint KeyId => _key?.Id ?? DataKey.PlaintextId;

    public UInt128 TableId { get; }

    /// <summary>The stored bytes before the content.</summary>
    public int HeadBytes => _key is null ? 0 : Envelope.HeadBytes;

    /// <summary>The stored bytes after the content.</summary>
    public int TailBytes => 1 + (_key is null ? 0 : Envelope.TagBytes) + ChecksumBytes;

    /// <summary>Creates the seal of a new table.</summary>
    public static BlockSeal Create(StoreIdentity owner, TableName name, DataKey? key)
    {
        Span<byte> id = stackalloc byte[16];
        if (key is not null)
        {
            KernelRandom.Fill(id);
        }

        return new BlockSeal(owner, name, key, BinaryPrimitives.ReadUInt128LittleEndian(id));
    }

    /// <summary>Seals a block in place. Its content lies between the space for the head and for the tail.</summary>
    public void Seal(Span<byte> block, long offset, bool isCompressed, EnvelopeWriter writer)
    {
        block[^TailBytes] = isCompressed ? Lz4 : Uncompressed;
        if (_key is not null)
        {
            lock (_gate)
            {
                writer.Begin(_key, messages: 1);
                writer.Encrypt(block[..^ChecksumBytes], PlaceOf(offset));
            }
        }

        BinaryPrimitives.WriteUInt32LittleEndian(block[^ChecksumBytes..], ChecksumOf(block, offset));
    }

    /// <summary>Verifies a stored block, decrypts it in place, and returns its content. Compressed content is expanded into the buffer.</summary>
    /// <exception cref="CorruptionException">The block is damaged, or belongs to another place.</exception>
    public ArraySegment<byte> Unseal(ArraySegment<byte> block, long offset, string location, PooledBuffer buffer)
    {
        if (block.Count < HeadBytes + TailBytes || BinaryPrimitives.ReadUInt32LittleEndian(block.AsSpan(^ChecksumBytes)) != ChecksumOf(block, offset))
        {
            throw new CorruptionException(location, offset, $"a block of {block.Count} bytes that matches its CRC32C", "damaged or misplaced bytes");
        }

        if (_key is not null)
        {
            lock (_gate)
            {
                _ = _reader.TryDecrypt(_key.Secret, block.AsMemory(0, block.Count - ChecksumBytes), PlaceOf(offset))
                    ?? throw new CorruptionException(location, offset, $"data that passes authentication with key {KeyId}", "altered or misplaced bytes");
            }
        }

        return block[^TailBytes] switch
        {
            Uncompressed => block[HeadBytes..^TailBytes],
            Lz4 => BlockCompression.TryExpand(block[HeadBytes..^TailBytes], buffer)
                ? buffer.Bytes
                : throw new CorruptionException(location, offset, "an LZ4 block", "other bytes"),
            var method => throw new StoreException(ErrorCode.UnsupportedFormat, $"{location} uses compression {method}, which this release cannot read."),
        };
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _reader.Dispose();
        }
    }

    private byte[] PlaceOf(long offset)
    {
        BinaryPrimitives.WriteInt64LittleEndian(_place.AsSpan(^sizeof(long)), offset);
        return _place;
    }

    private uint ChecksumOf(ReadOnlySpan<byte> block, long offset)
    {
        Span<byte> position = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(position, offset);
        return Crc32C.Append(Crc32C.Append(_seed, position), block[..^ChecksumBytes]);
    }
}
