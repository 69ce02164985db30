using System.Buffers.Binary;

namespace OrleansStore.Datacenters.Identity;

/// <summary>The report that one datacenter sends to another about both their histories. All of it is durable at the sender.</summary>
/// <remarks>
/// Little-endian.
/// <code>
/// offset size
///      0    1  flags: bit 0: the sender is silent
///      1    8  datacenters whose memory of the sender was compared: bit (n - 1) mod 64 for datacenter number n
///      9   24  the sender's last mark: start (8), id (8), count (8)
///     33   24  the last mark of the addressee that the sender remembers; zeros for none
///     57   24  the mark that the addressee said to remember of the sender, found in the sender's history; zeros for none
/// </code>
/// </remarks>
/// <param name="Own">The sender's last restore marker.</param>
/// <param name="Remembered">The recipient's marker that the sender remembers.</param>
/// <param name="Confirmed">
/// The sender's marker that the recipient remembers, once the sender has found it in its history. Only then may the recipient replace it with
/// <paramref name="Own"/>.
/// </param>
/// <param name="Compared">The datacenters with which the sender has compared its history since it started.</param>
/// <param name="IsSilent">Whether the sender has lost data or may have. It then acts for no replica, and waits until it is cleared or can rejoin.</param>
public sealed record PeerHistory(HistoryMark Own, HistoryMark Remembered, HistoryMark Confirmed, ulong Compared, bool IsSilent)
{
    internal const int SizeBytes = 9 + (3 * HistoryMark.SizeBytes);

    internal byte[] Encode()
    {
        var bytes = new byte[SizeBytes];
        bytes[0] = IsSilent ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(1), Compared);
        Own.WriteTo(bytes.AsSpan(9));
        Remembered.WriteTo(bytes.AsSpan(9 + HistoryMark.SizeBytes));
        Confirmed.WriteTo(bytes.AsSpan(9 + (2 * HistoryMark.SizeBytes)));
        return bytes;
    }

    /// <exception cref="CorruptionException">A value is outside its range.</exception>
    internal static PeerHistory Decode(ReadOnlySpan<byte> source)
    {
        var history = new PeerHistory(
            HistoryMark.Read(source[9..]),
            HistoryMark.Read(source[(9 + HistoryMark.SizeBytes)..]),
            HistoryMark.Read(source[(9 + (2 * HistoryMark.SizeBytes))..]),
            BinaryPrimitives.ReadUInt64LittleEndian(source[1..]),
            source[0] == 1);
        return source[0] <= 1 && history.Own.Start > 0
            ? history
            : throw new CorruptionException($"a history report has invalid flags {source[0]} or an invalid first marker {history.Own}");
    }
}
