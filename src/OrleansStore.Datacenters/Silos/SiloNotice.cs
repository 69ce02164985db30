using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using OrleansStore.Datacenters.Identity;

namespace OrleansStore.Datacenters.Silos;

/// <summary>Observations of a silo that only the silo holding the links can persist and report to the other datacenters. Immutable.</summary>
/// <param name="IsMarkDue">Whether there were writes, so that the history needs a new restore marker.</param>
/// <param name="Forgotten">A description of the data that the database has lost, or null if it has lost none.</param>
/// <param name="Forgetful">Members in other datacenters that have lost entries which they had acknowledged to a leader here.</param>
/// <remarks>
/// <code>
/// little-endian
/// offset size
///      0    1  flags: bit 0: a restore marker is due, bit 1: the database has lost data
///      1    1  number of members that have lost entries
///      2       each of them: datacenter (2), incarnation (8)
///              description of the lost data, UTF-8, up to the end
/// </code>
/// </remarks>
internal sealed record SiloNotice(bool IsMarkDue, string? Forgotten, ImmutableArray<Founder> Forgetful)
{
    /// <summary>The empty notice.</summary>
    public static readonly SiloNotice None = new(false, null, []);

    private const int MaxForgetful = byte.MaxValue;
    private const int HeaderBytes = 2;
    private const int MemberBytes = 10;
    private const byte MarkFlag = 1;
    private const byte ForgottenFlag = 2;

    // A reason can contain exception messages of any length.
    private const int MaxTextBytes = 4096;

    public bool IsEmpty => !IsMarkDue && Forgotten is null && Forgetful.IsEmpty;

    /// <summary>
    /// Merges two notices. If there are too many members, only the first are kept. A leader reports a dropped member again if the problem persists.
    /// </summary>
    public SiloNotice With(SiloNotice other) =>
        new(IsMarkDue || other.IsMarkDue, Forgotten ?? other.Forgotten, [.. Forgetful.Union(other.Forgetful).Take(MaxForgetful)]);

    public byte[] Encode()
    {
        var text = Forgotten is null ? [] : Encoding.UTF8.GetBytes(Forgotten);
        var textBytes = Math.Min(text.Length, MaxTextBytes);
        var bytes = new byte[HeaderBytes + (MemberBytes * Forgetful.Length) + textBytes];
        bytes[0] = (byte)((IsMarkDue ? MarkFlag : 0) | (Forgotten is null ? 0 : ForgottenFlag));
        bytes[1] = (byte)Forgetful.Length;
        var target = bytes.AsSpan(HeaderBytes);
        foreach (var (datacenter, incarnation) in Forgetful)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(target, datacenter.Value);
            BinaryPrimitives.WriteUInt64LittleEndian(target[2..], incarnation);
            target = target[MemberBytes..];
        }

        text.AsSpan(0, textBytes).CopyTo(target);
        return bytes;
    }

    /// <exception cref="CorruptionException">The bytes are not a valid notice.</exception>
    public static SiloNotice Decode(ReadOnlySpan<byte> source)
    {
        if (source.Length < HeaderBytes || source.Length < HeaderBytes + (MemberBytes * source[1]))
        {
            throw new CorruptionException($"A notice from another silo is invalid ({source.Length} bytes).");
        }

        var flags = source[0];
        var rest = source[HeaderBytes..];
        var forgetful = ImmutableArray.CreateBuilder<Founder>(source[1]);
        for (; forgetful.Count < source[1]; rest = rest[MemberBytes..])
        {
            forgetful.Add(new Founder(new DatacenterId(BinaryPrimitives.ReadUInt16LittleEndian(rest)), BinaryPrimitives.ReadUInt64LittleEndian(rest[2..])));
        }

        return new SiloNotice((flags & MarkFlag) != 0, (flags & ForgottenFlag) != 0 ? Encoding.UTF8.GetString(rest) : null, forgetful.MoveToImmutable());
    }
}
