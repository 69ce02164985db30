using System.Buffers.Binary;
using OrleansStore.Diagnostics;
using OrleansStore.Storage.Checksums;

namespace OrleansStore.Storage.Snapshots;

/// <summary>Fills a buffer with the next bytes of a snapshot's content, and returns their number. Only the last call leaves a part of it unused.</summary>
internal delegate int ContentSource(Span<byte> buffer);

/// <summary>Produces the stored form of a snapshot without storing it, for a transfer. Used by one caller at a time.</summary>
/// <remarks>It keeps the latest bytes for chunks that are sent again. To read before those, it starts over.</remarks>
internal sealed class GeneratedSnapshot
{
    private const int BlockBytes = SnapshotBlocks.HeadBytes + SnapshotBlocks.MaxContentBytes;

    private readonly byte[] _header;
    private readonly long _contentBytes;
    private readonly Func<ContentSource> _open;

    // A ring of the latest blocks. The footer follows the last block in the same array.
    private readonly byte[]?[] _pieces;
    private ContentSource? _content;
    private long _produced;
    private uint _checksum;

    /// <param name="header">The header.</param>
    /// <param name="contentBytes">The length of the content, which is not empty.</param>
    /// <param name="open">Starts the content, which must be the same each time.</param>
    /// <param name="keptBytes">How far a reader can go back without a new start.</param>
    public GeneratedSnapshot(SnapshotHeader header, long contentBytes, Func<ContentSource> open, long keptBytes)
    {
        (_header, _contentBytes, _open) = (header.Encode(), contentBytes, open);
        _pieces = new byte[]?[(keptBytes / BlockBytes) + 3];
        var size = _header.Length + (Blocks * SnapshotBlocks.HeadBytes) + contentBytes + SnapshotBlocks.FooterBytes;
        Descriptor = new SnapshotDescriptor(header.Bucket, header.Revision, header.Metadata, size);
    }

    public SnapshotDescriptor Descriptor { get; }

    private long Blocks => (_contentBytes + SnapshotBlocks.MaxContentBytes - 1) / SnapshotBlocks.MaxContentBytes;

    /// <summary>Reads at an offset, and returns the number of bytes, which is less than the buffer length only at the end.</summary>
    public int Read(long offset, Span<byte> buffer)
    {
        var total = (int)Math.Min(buffer.Length, Descriptor.SizeBytes - offset);
        for (var rest = buffer[..total]; !rest.IsEmpty;)
        {
            var source = BytesAt(offset + total - rest.Length);
            var count = Math.Min(source.Length, rest.Length);
            source[..count].CopyTo(rest);
            rest = rest[count..];
        }

        return total;
    }

    private ReadOnlySpan<byte> BytesAt(long offset)
    {
        if (offset < _header.Length)
        {
            return _header.AsSpan((int)offset);
        }

        var block = Math.Min((offset - _header.Length) / BlockBytes, Blocks - 1);
        if (_content is null || block < _produced - _pieces.Length)
        {
            (_content, _produced, _checksum) = (_open(), 0, Crc32C.Append(0, _header));
        }

        for (; _produced <= block; _produced++)
        {
            Produce(_produced, _pieces[_produced % _pieces.Length] ??= new byte[BlockBytes + SnapshotBlocks.FooterBytes]);
        }

        var piece = _pieces[block % _pieces.Length].AsSpan();
        return (block == Blocks - 1 ? piece : piece[..BlockBytes])[(int)(offset - _header.Length - (block * BlockBytes))..];
    }

    private void Produce(long block, Span<byte> piece)
    {
        var seed = BinaryPrimitives.ReadUInt32LittleEndian(_header.AsSpan(^sizeof(uint)));
        var length = _content!(piece[SnapshotBlocks.HeadBytes..BlockBytes]);
        var expected = Math.Min(SnapshotBlocks.MaxContentBytes, _contentBytes - (block * SnapshotBlocks.MaxContentBytes));
        Invariant.Check(length == expected, $"block {block} of a snapshot has {length} bytes instead of {expected}");
        SnapshotBlocks.WriteHead(piece, seed, block, length);
        _checksum = Crc32C.Append(_checksum, piece[..(SnapshotBlocks.HeadBytes + length)]);
        if (block == Blocks - 1)
        {
            SnapshotBlocks.WriteFooter(piece[(SnapshotBlocks.HeadBytes + length)..], seed, Blocks, _contentBytes, _checksum);
        }
    }
}
