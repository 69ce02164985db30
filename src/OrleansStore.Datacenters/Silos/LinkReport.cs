using System.Collections.Immutable;
using System.Text;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Silos;

/// <summary>The link status that the silo holding the links sends to the other silos.</summary>
/// <param name="Number">The sequence number of the link ownership. A higher number is newer.</param>
/// <param name="OwnClock">As <see cref="IPeerLinks.OwnClock"/>.</param>
/// <param name="Links">As <see cref="IPeerLinks.Status"/>.</param>
/// <remarks>
/// <code>
/// little-endian; s = length 4 (-1 for null) and UTF-8 bytes; t = 8 bytes of ticks, long.MinValue for null
/// number 8 | own clock s | count 2 | then for each: peer 2 | state 1 | reason s | round trip t | skew t | queued 8 | refused 8 | sent 8 | received 8
/// link level of the silo 4 | then for each link: condition 4 | link level 4
/// </code>
/// Release 0.1 omits the last line. Its report is still read, so that a silo beside it can name the upgrade procedure.
/// </remarks>
internal sealed record LinkReport(long Number, string? OwnClock, ImmutableArray<LinkStatus> Links)
{
    // A reason can contain exception messages of any length.
    private const int MaxTextBytes = 4096;

    public byte[] Encode()
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(Number);
        WriteText(writer, OwnClock);
        writer.Write((ushort)Links.Length);
        foreach (var link in Links)
        {
            writer.Write(link.Peer.Value);
            writer.Write((byte)link.State);
            WriteText(writer, link.Reason);
            writer.Write(link.RoundTrip?.Ticks ?? long.MinValue);
            writer.Write(link.Skew?.Ticks ?? long.MinValue);
            writer.Write(link.QueuedBytes);
            writer.Write(link.Refused);
            writer.Write(link.Bytes.Sent);
            writer.Write(link.Bytes.Received);
        }

        writer.Write(PeerIdentity.CurrentFeatureLevel);
        foreach (var link in Links)
        {
            writer.Write((uint)link.Condition);
            writer.Write(link.FeatureLevel);
        }

        return stream.ToArray();
    }

    /// <exception cref="CorruptionException">The bytes are not a valid report.</exception>
    public static LinkReport Decode(ReadOnlySpan<byte> bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes.ToArray()));
        try
        {
            var (number, clock, links) = (reader.ReadInt64(), ReadText(reader), new LinkStatus[reader.ReadUInt16()]);
            for (var i = 0; i < links.Length; i++)
            {
                links[i] = new LinkStatus(new DatacenterId(reader.ReadUInt16()), (LinkState)reader.ReadByte(), ReadText(reader))
                {
                    RoundTrip = ReadTime(reader),
                    Skew = ReadTime(reader),
                    QueuedBytes = reader.ReadInt64(),
                    Refused = reader.ReadInt64(),
                    Bytes = (reader.ReadInt64(), reader.ReadInt64()),
                };
            }

            if (reader.BaseStream.Position == bytes.Length)
            {
                return new LinkReport(number, clock, [.. links]);
            }

            _ = reader.ReadUInt32();
            for (var i = 0; i < links.Length; i++)
            {
                links[i] = links[i] with { Condition = (DatacenterCondition)reader.ReadUInt32(), FeatureLevel = reader.ReadUInt32() };
            }

            return new LinkReport(number, clock, [.. links]);
        }
        catch (EndOfStreamException exception)
        {
            throw new CorruptionException("The link report from another silo is truncated.", exception);
        }
    }

    private static void WriteText(BinaryWriter writer, string? text)
    {
        var bytes = Encoding.UTF8.GetBytes(text ?? "");
        var length = Math.Min(bytes.Length, MaxTextBytes);
        writer.Write(text is null ? -1 : length);
        writer.Write(bytes, 0, length);
    }

    private static TimeSpan? ReadTime(BinaryReader reader) => reader.ReadInt64() is var ticks && ticks == long.MinValue ? null : new TimeSpan(ticks);

    private static string? ReadText(BinaryReader reader) => reader.ReadInt32() is var length && length < 0 ? null
        : length <= reader.BaseStream.Length - reader.BaseStream.Position ? Encoding.UTF8.GetString(reader.ReadBytes(length))
        : throw new EndOfStreamException();
}
