using System.Buffers.Binary;
using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.Commands;

namespace OrleansStore.Buckets.Identity;

/// <summary>The result of one request of a session, in the format used both in memory and in snapshots.</summary>
/// <remarks>
/// <code>
/// offset  size  field
///      0    16  session id, big-endian
///     16     8  sequence, big-endian
///     24    16  fingerprint of the request, little-endian; 0 with the answer NeverApplied
///     40     9  from feature level 9: 255, and the slots of the request, little-endian; omitted for all slots
///      *     *  answer (AnswerCodec)
/// </code>
/// </remarks>
internal readonly struct SessionResultItem(byte[] bytes)
{
    public const int KeyBytes = SequenceOffset + sizeof(ulong);
    private const int SequenceOffset = 16;
    private const int SlotsOffset = KeyBytes + Fingerprint.Bytes;

    // No answer begins with this byte.
    private const byte SlotsFlag = 255;

    public byte[] Bytes { get; } = bytes;

    public SessionId Session => new(BinaryPrimitives.ReadUInt128BigEndian(Bytes));

    public ulong Sequence => BinaryPrimitives.ReadUInt64BigEndian(Bytes.AsSpan(SequenceOffset));

    /// <summary>The request's fingerprint, followed by its slots and its encoded result.</summary>
    public ReadOnlyMemory<byte> Memory => Bytes.AsMemory(KeyBytes);

    public SlotSet Slots => Bytes[SlotsOffset] == SlotsFlag ? new(BinaryPrimitives.ReadUInt64LittleEndian(Bytes.AsSpan(SlotsOffset + 1))) : SlotSet.All;

    /// <summary>Reads the answer that follows a fingerprint.</summary>
    public static WriteResult ReadAnswer(ref SpanReader reader)
    {
        var ahead = reader;
        if (ahead.ReadByte("status") == SlotsFlag)
        {
            _ = reader.Take(1 + sizeof(ulong), "slots");
        }

        return AnswerCodec.Read(ref reader);
    }

    public static SessionResultItem Create(SessionId session, ulong sequence, Fingerprint content, WriteResult answer, SlotSet slots)
    {
        var answerOffset = SlotsOffset + (slots == SlotSet.All ? 0 : 1 + sizeof(ulong));
        var bytes = new byte[answerOffset + AnswerCodec.Measure(answer)];
        if (slots != SlotSet.All)
        {
            bytes[SlotsOffset] = SlotsFlag;
            BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(SlotsOffset + 1), slots.Bits);
        }

        BinaryPrimitives.WriteUInt128BigEndian(bytes, session.Value);
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(SequenceOffset), sequence);
        BinaryPrimitives.WriteUInt128LittleEndian(bytes.AsSpan(KeyBytes), content.Value);
        AnswerCodec.Write(answer, bytes.AsSpan(answerOffset));
        return new SessionResultItem(bytes);
    }
}
