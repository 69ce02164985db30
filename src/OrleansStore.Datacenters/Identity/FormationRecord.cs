using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using OrleansStore.Consensus.Registers;
using OrleansStore.Diagnostics;
using OrleansStore.Placement;
using OrleansStore.Placement.Keyspaces;

namespace OrleansStore.Datacenters.Identity;

/// <summary>
/// The file <c>formation.bin</c>, which records the state of a data folder in its store. It is created before <c>store.json</c> and kept next to it.
/// </summary>
/// <remarks>
/// Little-endian.
/// <code>
/// offset size
///      0    4  "OSFM"
///      4    2  format version, 1 to 5
///      6    1  phase
///      7    1  flags: bit 0: store.json and the log were set up; in version 1 it is 0 while bit 15 at offset 42 says so
///                     bit 1: the datacenter was removed from the store; releases that do not know this bit refuse the record
///      8    4  length of the whole in bytes, checksum included
///     12    8  incarnation of the folder
///     20   16  store id
///     36    2  number of the own datacenter
///     38    2  number of founders
///     40    2  number of known incarnations
///     42    2  the pending upgrade of the floor; see ScheduledUpgrade. Bit 15, only before release 0.9: store.json and the log were set up
///     44    4  length of the topology
///     48    2  from format version 2 on: floor of these data
///     50    2  from format version 2 on: floor of the store
///     52   28  from format version 2 on: the release that is needed, ASCII, filled up with zeros
///     48 or 80 founders by ascending datacenter, each: datacenter (2), incarnation (8)
///              known incarnations, oldest first, each: datacenter (2), incarnation (8)
///              topology, as Topology.Encode gives it
///              from format version 2 on, once a topology change was attempted: the register state, from RegisterState.Encode
///   last    4  CRC32C of everything before
/// </code>
/// Version 1 is written until the floor rises: from then on, a release that does not know floors must refuse the data. Later versions keep the first 80 bytes,
/// so that a release that is too old can name the one that is needed. Version 3 equals version 2, and is written while the topology has an access mode. Release
/// 0.2 then asks for a newer release. Otherwise it would take the topology for damage. Version 4 does the same for release 0.3, and version 5 for releases
/// 0.6 and 0.7 while a keyspace grows or spreads. Releases 0.4 and 0.5 on Orleans lose the reason for which a record cannot be decoded, so they name the needed
/// release only as long as the version stays at 4.
/// </remarks>
internal sealed record FormationRecord
{
    public const string FileName = "formation.bin";

    /// <summary>The size limit for reading the file.</summary>
    public const int MaxBytes = 1 << 20;

    private const ushort FirstVersion = 1;
    private const ushort LevelsVersion = 2;
    private const ushort AccessVersion = 3;
    private const ushort SilosVersion = 4;
    private const ushort FormatVersion = 5;
    private const int FirstHeaderBytes = 48;
    private const int HeaderBytes = FirstHeaderBytes + 4 + ProgramRelease.MaxNameBytes;
    private const int PairBytes = 10;
    private const ushort SetUpBit = 1 << 15;
    private const byte SetUpFlag = 1;
    private const byte RemovedFlag = 2;

    private static ReadOnlySpan<byte> Magic => "OSFM"u8;

    public required DatacenterId Datacenter { get; init; }

    public required ulong Incarnation { get; init; }

    public required FormationPhase Phase { get; init; }

    public required Topology Topology { get; init; }

    public StoreId StoreId { get; init; }

    public ImmutableArray<Founder> Founders { get; init; } = [];

    /// <summary>
    /// Every incarnation of every datacenter that was seen to hold the store, in the order first seen. The last entry of a datacenter is its current
    /// incarnation. An empty folder or database has entries only if it held the store before and is about to rejoin.
    /// </summary>
    public ImmutableArray<Founder> Known { get; init; } = [];

    /// <summary>Whether <c>store.json</c> and the log have been created. If they are missing afterwards, the folder has lost votes.</summary>
    public bool IsSetUp { get; init; }

    /// <summary>Whether the datacenter was removed from the store. <see cref="Topology"/> is then the last one that it held as a member.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>The minimum feature levels of this datacenter's data and of the store.</summary>
    public MinimumFeatureLevels MinimumLevels { get; init; } = MinimumFeatureLevels.Initial;

    /// <summary>The pending upgrade of the floor.</summary>
    public ScheduledUpgrade Upgrade { get; init; }

    /// <summary>
    /// The local state of the register through which the topology is agreed, or null if no change has been attempted. It is set only after the floor has been
    /// raised.
    /// </summary>
    public RegisterState? Register { get; init; }

    /// <summary>The folders that choose the next topology. Until a change has been attempted, these are the founders.</summary>
    internal ImmutableArray<ReplicaId> Acceptors =>
        Register?.Value.Acceptors ?? [.. Founders.Select(static founder => ReplicaId.Create(founder.Datacenter.Value, founder.Incarnation))];

    /// <summary>Whether the topology belongs to a store, as opposed to being proposed by the settings.</summary>
    public bool IsTopologyOfStore => Phase != FormationPhase.Empty || !Known.IsEmpty;

    public PeerIdentity ToIdentity() => new PeerIdentity
    {
        Datacenter = Datacenter,
        Name = Topology.FindSilo(Datacenter)?.Name ?? string.Empty,
        Incarnation = Incarnation,
        Phase = Phase,
        StoreId = StoreId,
        Founders = Founders,
        Epoch = Topology.Epoch,
        TopologyHash = Topology.Hash,
        BucketCount = PeerIdentity.BucketCountOf(Topology),
    }.Validated();

    public byte[] Encode()
    {
        var topology = Topology.Encode();
        var version = MinimumLevels == MinimumFeatureLevels.Initial ? FirstVersion
            : SplitPlanCodec.HasFlags(Topology.KeyspaceSet) ? FormatVersion
            : Topology.HasSilos || !Topology.KeyspaceSet.Splits.IsEmpty ? SilosVersion
            : Topology.AccessMode == AccessMode.Off ? LevelsVersion
            : AccessVersion;
        Invariant.Check(version != FirstVersion || Register is null, "a release that does not know the register could open the data");
        var register = Register?.Encode() ?? [];
        var bytes = new byte[
            HeaderBytesOf(version) + (PairBytes * (Founders.Length + Known.Length)) + topology.Length + register.Length + FormationFrame.ChecksumBytes];
        var target = bytes.AsSpan();
        target[6] = (byte)Phase;
        target[7] = (byte)((IsSetUp ? SetUpFlag : 0) | (IsRemoved ? RemovedFlag : 0));
        BinaryPrimitives.WriteUInt64LittleEndian(target[12..], Incarnation);
        BinaryPrimitives.WriteUInt128LittleEndian(target[20..], StoreId.Value);
        BinaryPrimitives.WriteUInt16LittleEndian(target[36..], Datacenter.Value);
        BinaryPrimitives.WriteUInt16LittleEndian(target[38..], (ushort)Founders.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(target[40..], (ushort)Known.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(target[42..], Upgrade.Packed);
        BinaryPrimitives.WriteInt32LittleEndian(target[44..], topology.Length);
        if (version != FirstVersion)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(target[48..], MinimumLevels.Own);
            BinaryPrimitives.WriteUInt16LittleEndian(target[50..], MinimumLevels.Store);
            Encoding.ASCII.GetBytes(MinimumLevels.NeededRelease, target[52..]);
        }

        target = target[HeaderBytesOf(version)..];
        foreach (var (datacenter, incarnation) in Founders.AddRange(Known))
        {
            BinaryPrimitives.WriteUInt16LittleEndian(target, datacenter.Value);
            BinaryPrimitives.WriteUInt64LittleEndian(target[2..], incarnation);
            target = target[PairBytes..];
        }

        topology.CopyTo(target);
        register.CopyTo(target[topology.Length..]);
        FormationFrame.Seal(bytes, Magic, version);
        return bytes;
    }

    /// <summary>Reads the record of a folder that holds a store, or returns null. It needs no lock, because the file is replaced as a whole.</summary>
    public static FormationRecord? Peek(string dataDirectory, string datacenter) =>
        new FileInfo(Path.Join(dataDirectory, datacenter, FileName)) is { Exists: true, Length: <= MaxBytes } file
        && Decode(file.FullName, File.ReadAllBytes(file.FullName)) is { IsTopologyOfStore: true } record ? record : null;

    /// <exception cref="CorruptionException">The file is damaged.</exception>
    /// <exception cref="StoreException">Its format is newer.</exception>
    public static FormationRecord Decode(string path, ReadOnlySpan<byte> source)
    {
        var version = FormationFrame.Check(path, source, Magic, FirstHeaderBytes, "a formation record");
        if (version is < FirstVersion or > FormatVersion)
        {
            throw new StoreException(
                ErrorCode.UnsupportedFormat, $"{path} has format version {version}; this release reads up to {FormatVersion}.{AdviceFor(source)}");
        }

        try
        {
            var record = Read(source);
            _ = record.ToIdentity();
            return record;
        }
        catch (Exception exception) when (exception is ArgumentException or CorruptionException)
        {
            throw new CorruptionException($"{path} has a valid checksum, but its content is not valid in format {version}: {exception.Message}", exception);
        }
    }

    private static FormationRecord Read(ReadOnlySpan<byte> source)
    {
        var (founders, known) = (BinaryPrimitives.ReadUInt16LittleEndian(source[38..]), BinaryPrimitives.ReadUInt16LittleEndian(source[40..]));
        var topologyBytes = BinaryPrimitives.ReadInt32LittleEndian(source[44..]);
        var headerBytes = HeaderBytesOf(BinaryPrimitives.ReadUInt16LittleEndian(source[4..]));
        var registerBytes = source.Length - ((long)headerBytes + (PairBytes * (founders + known)) + topologyBytes + FormationFrame.ChecksumBytes);
        if (source[7] > (SetUpFlag | RemovedFlag) || topologyBytes < 0 || registerBytes < 0 || (registerBytes > 0 && headerBytes == FirstHeaderBytes))
        {
            throw new ArgumentException(
                $"flags {source[7]}, {founders} founders, {known} incarnations and {topologyBytes} bytes of topology in {source.Length} bytes");
        }

        var rest = source[headerBytes..];
        var upgrade = BinaryPrimitives.ReadUInt16LittleEndian(source[42..]);
        return new FormationRecord
        {
            Phase = (FormationPhase)source[6],
            IsSetUp = (source[7] & SetUpFlag) != 0 || (upgrade & SetUpBit) != 0,
            IsRemoved = (source[7] & RemovedFlag) != 0,
            Incarnation = BinaryPrimitives.ReadUInt64LittleEndian(source[12..]),
            StoreId = new StoreId(BinaryPrimitives.ReadUInt128LittleEndian(source[20..])),
            Datacenter = new DatacenterId(BinaryPrimitives.ReadUInt16LittleEndian(source[36..])),
            Founders = ReadPairs(ref rest, founders),
            Known = ReadPairs(ref rest, known),
            Topology = Topology.Decode(rest[..topologyBytes]),
            Register = registerBytes == 0 ? null : RegisterState.Decode(rest[topologyBytes..^FormationFrame.ChecksumBytes]),
            Upgrade = new ScheduledUpgrade((ushort)(upgrade & ~SetUpBit)),
            MinimumLevels = headerBytes == FirstHeaderBytes ? MinimumFeatureLevels.Initial : ReadMinimumLevels(source),
        };
    }

    private static int HeaderBytesOf(ushort version) => version == FirstVersion ? FirstHeaderBytes : HeaderBytes;

    private static MinimumFeatureLevels ReadMinimumLevels(ReadOnlySpan<byte> source)
    {
        var levels = new MinimumFeatureLevels(
            BinaryPrimitives.ReadUInt16LittleEndian(source[48..]), BinaryPrimitives.ReadUInt16LittleEndian(source[50..]), ReadNeededRelease(source));
        return levels.Store >= MinimumFeatureLevels.Initial.Store && levels.Own >= levels.Store && levels.Own > MinimumFeatureLevels.Initial.Own
            ? levels
            : throw new ArgumentException($"the minimum feature level is {levels.Own} for this datacenter and {levels.Store} for the store");
    }

    private static string ReadNeededRelease(ReadOnlySpan<byte> source) => Encoding.ASCII.GetString(source[52..HeaderBytes].TrimEnd((byte)0));

    private static string AdviceFor(ReadOnlySpan<byte> source) =>
        source.Length >= HeaderBytes + FormationFrame.ChecksumBytes && ReadNeededRelease(source) is { Length: > 0 } release
            ? $" Start release {release} or a later one."
            : string.Empty;

    private static ImmutableArray<Founder> ReadPairs(ref ReadOnlySpan<byte> source, int count)
    {
        var pairs = ImmutableArray.CreateBuilder<Founder>(count);
        for (; pairs.Count < count; source = source[PairBytes..])
        {
            pairs.Add(new Founder(new DatacenterId(BinaryPrimitives.ReadUInt16LittleEndian(source)), BinaryPrimitives.ReadUInt64LittleEndian(source[2..])));
        }

        return pairs.MoveToImmutable();
    }
}
