using System.Buffers.Binary;
using OrleansStore.Buckets.Commands;

namespace OrleansStore.Buckets.Identity;

/// <summary>A session, in the format of snapshots.</summary>
/// <remarks>
/// <code>
/// offset  size  field
///      0     8  last use, applied time in Unix milliseconds, big-endian
///      8    16  session id, big-endian
///     24     8  answered up to, little-endian
///     32     8  from feature level 9: the slots in which it was used, little-endian; omitted for all slots
/// </code>
/// </remarks>
internal readonly struct SessionItem(byte[] bytes)
{
    public const int IdOffset = 8;
    public const int IdBytes = 16;
    public const int MinBytes = 32;
    public const int MaxBytes = MinBytes + sizeof(ulong);
    private const int AnsweredOffset = 24;

    public byte[] Bytes { get; } = bytes;

    public WallTime LastUse => new(BinaryPrimitives.ReadInt64BigEndian(Bytes));

    public SessionId Id => new(BinaryPrimitives.ReadUInt128BigEndian(Bytes.AsSpan(IdOffset)));

    public ulong AnsweredUpTo => BinaryPrimitives.ReadUInt64LittleEndian(Bytes.AsSpan(AnsweredOffset));

    public SlotSet Slots => Bytes.Length == MaxBytes ? new(BinaryPrimitives.ReadUInt64LittleEndian(Bytes.AsSpan(MinBytes))) : SlotSet.All;

    public static SessionItem Create(SessionId id, WallTime lastUse, ulong answeredUpTo, SlotSet slots)
    {
        var bytes = new byte[slots == SlotSet.All ? MinBytes : MaxBytes];
        if (slots != SlotSet.All)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(MinBytes), slots.Bits);
        }

        BinaryPrimitives.WriteInt64BigEndian(bytes, lastUse.UnixMilliseconds);
        BinaryPrimitives.WriteUInt128BigEndian(bytes.AsSpan(IdOffset), id.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(AnsweredOffset), answeredUpTo);
        return new SessionItem(bytes);
    }
}
