using System.Buffers.Binary;
using System.Collections.Immutable;

namespace OrleansStore.Files.Records;

/// <summary>The value of a layout record: the parts that a commit chose, in the order of the file. Appended blocks follow them, as part 0.</summary>
/// <remarks>It has the format (1 byte), and for each part its id (8) and size (8), little-endian.</remarks>
internal sealed record PartLayout(ImmutableArray<(ulong Id, long Size)> Parts)
{
    public static readonly PartLayout Empty = new([]);

    private const byte Format = 1;
    private const int PartBytes = 16;

    public long Size => Parts.Sum(part => part.Size);

    /// <exception cref="InvalidDataException">The value is malformed.</exception>
    public static PartLayout Decode(ReadOnlySpan<byte> value)
    {
        if (value is not [Format, .. var rest] || rest.Length % PartBytes != 0)
        {
            throw new InvalidDataException("A layout record is malformed.");
        }

        var parts = ImmutableArray.CreateBuilder<(ulong, long)>(rest.Length / PartBytes);
        for (; !rest.IsEmpty; rest = rest[PartBytes..])
        {
            parts.Add((BinaryPrimitives.ReadUInt64LittleEndian(rest), BinaryPrimitives.ReadInt64LittleEndian(rest[sizeof(ulong)..])));
        }

        return new PartLayout(parts.MoveToImmutable());
    }

    public byte[] Encode()
    {
        var value = new byte[1 + (Parts.Length * PartBytes)];
        value[0] = Format;
        for (var i = 0; i < Parts.Length; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(1 + (i * PartBytes)), Parts[i].Id);
            BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(1 + (i * PartBytes) + sizeof(ulong)), Parts[i].Size);
        }

        return value;
    }
}
