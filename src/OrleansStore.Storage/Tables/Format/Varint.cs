using System.Runtime.CompilerServices;

namespace OrleansStore.Storage.Tables.Format;

/// <summary>Unsigned LEB128: seven bits in each byte, lowest first. The highest bit says that another byte follows.</summary>
internal static class Varint
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Write(Span<byte> target, ref int position, long value)
    {
        for (; (ulong)value >= 0x80; value >>>= 7)
        {
            target[position++] = (byte)(value | 0x80);
        }

        target[position++] = (byte)value;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long Read(ReadOnlySpan<byte> source, ref int position)
    {
        long next = source[position++];
        var value = next & 0x7F;
        for (var shift = 7; next >= 0x80; shift += 7)
        {
            next = source[position++];
            value |= (next & 0x7F) << shift;
        }

        return value;
    }
}
