using System.Buffers.Binary;
using System.Text;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Datacenters.Identity;

/// <summary>
/// The report that one datacenter sends to another about its program and the feature levels of its data. The floors (minimum feature levels) are
/// durable at the sender.
/// </summary>
/// <remarks>
/// Little-endian.
/// <code>
/// offset size
///      0    2  highest feature level of data that the sender's programs know; 0 while that is not known of all of them
///      2    2  floor of the sender's data
///      4    2  floor of the store, as far as the sender knows
///      6    2  the level for which the sender has waited long enough; 0 for none
///      8       name of the sender's release, ASCII; it ends with "+encrypted" if the sender has a master key
/// </code>
/// </remarks>
/// <param name="Supported">The highest level that every program of the sending datacenter supports, or 0 if one of its silos has not reported.</param>
/// <param name="Floor">The level that a program must support to open the sender's data.</param>
/// <param name="StoreFloor">The level that a program must support to open the data of any datacenter, as far as the sender knows.</param>
/// <param name="Due">The level that all datacenters have supported for long enough that the sender is ready to raise its floor to it, or 0 for none.</param>
/// <param name="Name">The version of the sender's program, for display.</param>
public sealed record PeerRelease(ushort Supported, ushort Floor, ushort StoreFloor, ushort Due, string Name)
{
    internal const int MinBytes = 8;
    internal const int MaxBytes = MinBytes + ProgramRelease.MaxNameBytes;

    private const string EncryptedSuffix = "+encrypted";

    /// <summary>Whether the sender encrypts its data at rest.</summary>
    internal bool IsEncrypted { get; init; }

    /// <summary>Returns the release information that can be inferred from a link's feature level alone.</summary>
    /// <param name="linkLevel">The level that the datacenter announced in its hello.</param>
    /// <param name="levels">The known floors of the store.</param>
    internal static PeerRelease Of(uint linkLevel, MinimumFeatureLevels levels) =>
        new(linkLevel > ProgramRelease.Oldest.LinkLevel ? FeatureLevels.Supported : FeatureLevels.Oldest, levels.Store, levels.Store, 0, string.Empty);

    internal byte[] Encode()
    {
        var name = IsEncrypted ? Name[..Math.Min(Name.Length, ProgramRelease.MaxNameBytes - EncryptedSuffix.Length)] + EncryptedSuffix : Name;
        var bytes = new byte[MinBytes + name.Length];
        BinaryPrimitives.WriteUInt16LittleEndian(bytes, Supported);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(2), Floor);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(4), StoreFloor);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(6), Due);
        Encoding.ASCII.GetBytes(name, bytes.AsSpan(MinBytes));
        return bytes;
    }

    /// <exception cref="CorruptionException">A value is outside its range.</exception>
    internal static PeerRelease Decode(ReadOnlySpan<byte> source)
    {
        var name = Encoding.ASCII.GetString(source[MinBytes..]);
        var isEncrypted = name.EndsWith(EncryptedSuffix, StringComparison.Ordinal);
        var release = new PeerRelease(
            BinaryPrimitives.ReadUInt16LittleEndian(source),
            BinaryPrimitives.ReadUInt16LittleEndian(source[2..]),
            BinaryPrimitives.ReadUInt16LittleEndian(source[4..]),
            BinaryPrimitives.ReadUInt16LittleEndian(source[6..]),
            isEncrypted ? name[..^EncryptedSuffix.Length] : name)
        {
            IsEncrypted = isEncrypted,
        };
        return release.StoreFloor > 0 && release.Floor >= release.StoreFloor && release.Name.All(static character => character is > ' ' and <= '~')
            ? release
            : throw new CorruptionException(
                $"a peer reports inconsistent minimum feature levels: {release.Floor} for its data and {release.StoreFloor} for the store");
    }
}
