using System.Buffers.Binary;
using System.Text;
using OrleansStore.Buckets.Commands;

namespace OrleansStore.Buckets.Identity;

/// <summary>An idempotency key and its result, in the format used both in memory and in snapshots.</summary>
/// <remarks>
/// <code>
/// offset  size  field
///      0     1  key length k, 1 to 65
///      1     8  remembered at, applied time in Unix milliseconds, big-endian
///      9     k  key, printable ASCII; from feature level 9, it follows 128 + the slot if it holds for only one
///    9+k    16  fingerprint of the request, little-endian; 0 with the answer NeverApplied
///   25+k     *  answer (AnswerCodec)
/// </code>
/// </remarks>
internal readonly struct KeyItem(byte[] bytes)
{
    public const int TimeOffset = 1;
    public const int KeyOffset = 9;
    public const int MaxTextBytes = 1 + RequestId.MaxKeyLength;

    private const byte FirstSlot = 128;

    public byte[] Bytes { get; } = bytes;

    public SlotSet Slots => SlotsOf(Bytes.AsSpan(KeyOffset));

    public WallTime RememberedAt => new(BinaryPrimitives.ReadInt64BigEndian(Bytes.AsSpan(TimeOffset)));

    /// <summary>The request's fingerprint, followed by its encoded result.</summary>
    public ReadOnlyMemory<byte> Memory => Bytes.AsMemory(KeyOffset + Bytes[0]);

    /// <summary>Returns the slots for which the text of an item holds.</summary>
    public static SlotSet SlotsOf(ReadOnlySpan<byte> text) =>
        text[0] is >= FirstSlot and < FirstSlot + SlotSet.Count ? SlotSet.Of(text[0] - FirstSlot) : SlotSet.All;

    /// <summary>Writes the text of a key for one slot, or for all, into a buffer of <see cref="MaxTextBytes"/>.</summary>
    public static ReadOnlySpan<byte> TextOf(string key, int? slot, Span<byte> buffer)
    {
        buffer[0] = (byte)(FirstSlot + (slot ?? 0));
        return buffer[(slot is null ? 1 : 0)..(1 + Encoding.ASCII.GetBytes(key, buffer[1..]))];
    }

    public static byte[] Create(ReadOnlySpan<byte> key, WallTime rememberedAt, Fingerprint content, WriteResult answer)
    {
        var answerOffset = KeyOffset + key.Length + Fingerprint.Bytes;
        var bytes = new byte[answerOffset + AnswerCodec.Measure(answer)];
        bytes[0] = (byte)key.Length;
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(TimeOffset), rememberedAt.UnixMilliseconds);
        key.CopyTo(bytes.AsSpan(KeyOffset));
        BinaryPrimitives.WriteUInt128LittleEndian(bytes.AsSpan(KeyOffset + key.Length), content.Value);
        AnswerCodec.Write(answer, bytes.AsSpan(answerOffset));
        return bytes;
    }
}
