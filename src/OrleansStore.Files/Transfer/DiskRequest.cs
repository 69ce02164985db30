using System.Collections.Immutable;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;

namespace OrleansStore.Files.Transfer;

/// <summary>The request that opens a stream. It never holds the key of a block.</summary>
/// <remarks>
/// All kinds have the same layout, and leave unused fields at zero: kind (1 byte), keyspace (4), content (16), block id (8), block length (4), first frame (1),
/// number of frames (1), number of copies (2), the copies, and then the rest. A copy has its datacenter (2), disk (8), id (16) and whether it is damaged (1).
/// Numbers are little-endian.
/// </remarks>
/// <param name="Kind">The purpose.</param>
/// <param name="Home">The owner of the block.</param>
/// <param name="Block">The block.</param>
/// <param name="Copies">The copies. The request goes to the disk of the first.</param>
internal sealed record DiskRequest(DiskRequestKind Kind, BlockHome Home, BlockShape Block, ImmutableArray<BlockCopy> Copies)
{
    public const int MaxCopies = 1024;

    /// <summary>The most frames of one read: 1 MiB.</summary>
    public const int MaxReadFrames = 16;

    /// <summary>The most eager frames of a write. With the first frame, they make 1 MiB.</summary>
    public const int MaxEagerFrames = 15;

    private const int FixedBytes = 37;
    private const int CopyBytes = 27;

    public DiskRequest(DiskRequestKind kind)
        : this(kind, default, default, [])
    {
    }

    public int FirstFrame { get; init; }

    /// <summary>The number of frames to read. In a write, it counts the eager frames, which follow without credit: none, or all but the first.</summary>
    public int FrameCount { get; init; }

    /// <summary>The first frame of a write. It needs no credit, so a small block is stored in one round trip.</summary>
    public ReadOnlyMemory<byte> Rest { get; init; }

    public DiskId Disk => Copies[0].Disk;

    /// <summary>The name of the first copy.</summary>
    public CopyName Name => new(Home, Copies[0].Id);

    /// <exception cref="StoreException">The request is malformed, or comes from a newer release.</exception>
    public static DiskRequest Decode(byte[] bytes)
    {
        var count = bytes.Length >= FixedBytes ? bytes[FixedBytes - 2] | (bytes[FixedBytes - 1] << 8) : int.MaxValue;
        if (count > MaxCopies || bytes.Length < FixedBytes + (count * CopyBytes))
        {
            throw Malformed();
        }

        using var reader = new BinaryReader(new MemoryStream(bytes));
        var kind = (DiskRequestKind)reader.ReadByte();
        var home = new BlockHome(new KeyspaceId(reader.ReadUInt32()), ContentId.Read(reader.ReadBytes(ContentId.Bytes)));
        var block = new BlockShape(new BlockId(reader.ReadUInt64()), reader.ReadInt32());
        var (first, frames, copies) = (reader.ReadByte(), reader.ReadByte(), ImmutableArray.CreateBuilder<BlockCopy>(reader.ReadUInt16()));
        while (copies.Count < count)
        {
            var (datacenter, disk) = (new DatacenterId(reader.ReadUInt16()), new DiskId(reader.ReadUInt64()));
            copies.Add(new BlockCopy(datacenter, disk, new CopyId(reader.ReadUInt64(), new WallTime(reader.ReadInt64())), reader.ReadBoolean()));
        }

        var request = new DiskRequest(kind, home, block, copies.MoveToImmutable())
        {
            FirstFrame = first,
            FrameCount = frames,
            Rest = bytes.AsMemory(FixedBytes + (count * CopyBytes)),
        };
        return request.IsValid() ? request : throw Malformed();
    }

    public byte[] Encode()
    {
        var bytes = new byte[FixedBytes + (Copies.Length * CopyBytes) + Rest.Length];
        using var writer = new BinaryWriter(new MemoryStream(bytes));
        Span<byte> content = stackalloc byte[ContentId.Bytes];
        Home.Content.Write(content);
        writer.Write((byte)Kind);
        writer.Write(Home.Keyspace.Value);
        writer.Write(content);
        writer.Write(Block.Id.Value);
        writer.Write(Block.Length);
        writer.Write(checked((byte)FirstFrame));
        writer.Write(checked((byte)FrameCount));
        writer.Write(checked((ushort)Copies.Length));
        foreach (var copy in Copies)
        {
            writer.Write(copy.Datacenter.Value);
            writer.Write(copy.Disk.Value);
            writer.Write(copy.Id.Random);
            writer.Write(copy.Id.Deadline.UnixMilliseconds);
            writer.Write(copy.IsDamaged);
        }

        writer.Write(Rest.Span);
        return bytes;
    }

    private static StoreException Malformed() => new(ErrorCode.BadRequest, "A request to a disk is malformed, or comes from a newer release.");

    private bool IsValid() => Kind switch
    {
        DiskRequestKind.Reports or DiskRequestKind.Status or DiskRequestKind.SiloReports => true,
        DiskRequestKind.Drop or DiskRequestKind.Scrub => !Copies.IsEmpty,
        DiskRequestKind.Verify or DiskRequestKind.Fetch or DiskRequestKind.FetchAsIs => !Copies.IsEmpty && Block.IsValid,
        DiskRequestKind.Write => !Copies.IsEmpty && Block.IsValid && Rest.Length <= FrameFormat.MaxBytes
            && (FrameCount == 0 || (FrameCount == Block.FrameCount - 1 && FrameCount <= MaxEagerFrames)),
        DiskRequestKind.Read => !Copies.IsEmpty && Block.IsValid && FrameCount is > 0 and <= MaxReadFrames && FirstFrame + FrameCount <= Block.FrameCount,
        _ => false,
    };
}
