using System.Buffers.Binary;

namespace OrleansStore.Buckets.Errands;

/// <summary>Identifies an outbox message among those from one bucket to another.</summary>
/// <remarks>
/// The time distinguishes messages whose numbers are reused after the store was restored to an earlier state. 16 bytes, little-endian: number 8 | applied time
/// 8.
/// </remarks>
/// <param name="Number">The sequence number. It starts at 1 and has no gaps.</param>
/// <param name="Time">The applied time at which it was made.</param>
public readonly record struct ErrandMark(ulong Number, WallTime Time)
{
    internal const int Bytes = 2 * sizeof(ulong);

    /// <summary>Whether this identifies a message. False for the default value, which precedes the first message.</summary>
    public bool IsErrand => Number > 0;

    internal static ErrandMark Read(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt64LittleEndian(bytes), new WallTime(BinaryPrimitives.ReadInt64LittleEndian(bytes[sizeof(ulong)..])));

    internal byte[] Encode()
    {
        var bytes = new byte[Bytes];
        Write(bytes);
        return bytes;
    }

    internal void Write(Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(destination, Number);
        BinaryPrimitives.WriteInt64LittleEndian(destination[sizeof(ulong)..], Time.UnixMilliseconds);
    }
}
