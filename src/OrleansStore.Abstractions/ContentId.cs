using System.Buffers.Binary;
using System.Globalization;

namespace OrleansStore;

/// <summary>Identifies the blocks of one file. It consists of the 16 hash bits of the file's first path and 112 random bits.</summary>
/// <remarks>The id of a content is also the id of the upload that writes it. No id is used twice.</remarks>
internal readonly record struct ContentId(UInt128 Value)
{
    public const int Bytes = 16;

    /// <summary>The content of a file whose bytes are stored in its name.</summary>
    public static readonly ContentId None;

    /// <summary>The hash bits that choose the bucket of the content's records.</summary>
    public ushort Bits => (ushort)(Value >> 112);

    public static ContentId Create(ushort bits, IRandomSource random) =>
        new(new UInt128(((ulong)bits << 48) | (random.NextUInt64() >> 16), random.NextUInt64() | 1));

    public static ContentId Read(ReadOnlySpan<byte> source) => new(BinaryPrimitives.ReadUInt128BigEndian(source));

    public static bool TryParse(ReadOnlySpan<char> text, out ContentId content)
    {
        var value = UInt128.Zero;
        var isValid = text.Length == 2 * Bytes && UInt128.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);
        content = new ContentId(value);
        return isValid && content != None;
    }

    public void Write(Span<byte> destination) => BinaryPrimitives.WriteUInt128BigEndian(destination, Value);

    public override string ToString() => Value.ToString("x32", CultureInfo.InvariantCulture);
}
