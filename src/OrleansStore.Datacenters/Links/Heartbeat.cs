using System.Buffers.Binary;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Links;

/// <summary>
/// A heartbeat. It carries the sender's clocks and echoes the last reading that the sender received, so the round trip can be measured without a separate
/// reply.
/// </summary>
/// <remarks>
/// Little-endian; times in units of 100 ns.
/// <code>
/// offset size
///      0    8  the sender's monotonic clock; meaningful only to the sender
///      8    8  the sender's wall clock since 1970-01-01T00:00:00Z
///     16    8  echo: the monotonic reading of the last heartbeat received from the addressee; -1: none in this session
///     24    8  hold: how long that heartbeat has waited at the sender; 0 without an echo
///     32    8  bytes received on the session's bulk connection
///     40    4  the sender's condition, DatacenterCondition; only to peers of feature level 2 or later
///     44    4  0, reserved; present only together with the condition
/// </code>
/// </remarks>
/// <param name="SentAt">The sender's monotonic clock.</param>
/// <param name="Wall">The sender's wall clock, in ticks since 1970.</param>
/// <param name="Echo">The echoed reading of the recipient's clock, or null if there is none.</param>
/// <param name="Hold">How long the echoed heartbeat waited; not negative.</param>
/// <param name="BulkReceived">Bytes received on the bulk connection.</param>
/// <param name="Condition">The sender's resource pressure, or null if either side's release does not support this field.</param>
internal readonly record struct Heartbeat(
    MonotonicTime SentAt, long Wall, MonotonicTime? Echo, TimeSpan Hold, long BulkReceived, DatacenterCondition? Condition = null)
{
    /// <summary>The size without a condition.</summary>
    public const int MinBytes = 40;

    /// <summary>The size with a condition.</summary>
    public const int MaxBytes = 48;

    private const long NoEcho = -1;

    /// <summary>Writes the heartbeat.</summary>
    /// <param name="target">At least <see cref="MaxBytes"/> bytes.</param>
    /// <returns>The number of bytes written.</returns>
    public int Encode(Span<byte> target)
    {
        BinaryPrimitives.WriteInt64LittleEndian(target, SentAt.Ticks);
        BinaryPrimitives.WriteInt64LittleEndian(target[8..], Wall);
        BinaryPrimitives.WriteInt64LittleEndian(target[16..], Echo?.Ticks ?? NoEcho);
        BinaryPrimitives.WriteInt64LittleEndian(target[24..], Hold.Ticks);
        BinaryPrimitives.WriteInt64LittleEndian(target[32..], BulkReceived);
        if (Condition is not { } condition)
        {
            return MinBytes;
        }

        BinaryPrimitives.WriteUInt64LittleEndian(target[MinBytes..], (uint)condition);
        return MaxBytes;
    }

    /// <exception cref="CorruptionException">The length is invalid for a heartbeat, or a value is out of range.</exception>
    public static Heartbeat Decode(ReadOnlySpan<byte> source)
    {
        if (source.Length is not (MinBytes or MaxBytes))
        {
            throw new CorruptionException($"a heartbeat has {source.Length} bytes, but must have {MinBytes} or {MaxBytes}");
        }

        var sentAt = BinaryPrimitives.ReadInt64LittleEndian(source);
        var wall = BinaryPrimitives.ReadInt64LittleEndian(source[8..]);
        var echo = BinaryPrimitives.ReadInt64LittleEndian(source[16..]);
        var hold = BinaryPrimitives.ReadInt64LittleEndian(source[24..]);
        var bulkReceived = BinaryPrimitives.ReadInt64LittleEndian(source[32..]);
        if (sentAt < 0 || wall < 0 || wall > DateTime.MaxValue.Ticks || echo < NoEcho || hold < 0 || (echo == NoEcho && hold != 0) || bulkReceived < 0)
        {
            throw new CorruptionException($"a heartbeat has values outside their ranges: {sentAt}, {wall}, {echo}, {hold}, {bulkReceived}");
        }

        var condition = source.Length == MaxBytes
            ? (DatacenterCondition)BinaryPrimitives.ReadUInt32LittleEndian(source[MinBytes..])
            : (DatacenterCondition?)null;
        return new Heartbeat(new MonotonicTime(sentAt), wall, echo == NoEcho ? null : new MonotonicTime(echo), new TimeSpan(hold), bulkReceived, condition);
    }
}
