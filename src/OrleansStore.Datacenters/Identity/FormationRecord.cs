using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using OrleansStore.Consensus.Registers;
using OrleansStore.Diagnostics;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity;

/// <summary>The file <c>formation.bin</c>: what a data folder is in its store. It is there before <c>store.json</c>, and stays beside it.</summary>
/// <remarks>
/// Little-endian.
/// <code>
/// offset size
///      0    4  "OSFM"
///      4    2  format version, 1 or 2
///      6    1  phase
///      7    1  flags: bit 0: store.json and the log were set up; in version 1 it is 0 while bit 15 at offset 42 says so
///                     bit 1: the datacenter was removed from the store; releases that do not know this bit refuse the record
///      8    4  length of the whole in bytes, checksum included
///     12    8  incarnation of the folder
///     20   16  store id
///     36    2  number of the own datacenter
///     38    2  number of founders
///     40    2  number of known incarnations
///     42    2  what the floor is about to rise to, and since when; see PendingRise. Bit 15: store.json and the log were set up.
///              The first release neither reads nor keeps it
///     44    4  length of the topology
///     48    2  from format version 2 on: floor of these data
///     50    2  from format version 2 on: floor of the store
///     52   28  from format version 2 on: the release that is needed, ASCII, filled up with zeros
///     48 or 80 founders by ascending datacenter, each: datacenter (2), incarnation (8)
///              known incarnations, oldest first, each: datacenter (2), incarnation (8)
///              topology, as Topology.Encode gives it
///              from format version 2 on, where the topology was ever to be changed: what is held of its register, as RegisterState.Encode gives it
///   last    4  CRC32C of everything before
/// </code>
/// Version 1 is written until the floor rises: then a release that does not know the floor has to refuse the data. Later versions keep the first 80 bytes, so that a release that
/// is too old can name the one that is needed.
/// </remarks>
internal sealed record FormationRecord
{
    public const string FileName = "formation.bin";

    /// <summary>Bounds what is read of a file that claims to be this one.</summary>
    public const int MaxBytes = 1 << 20;

    private const ushort FirstVersion = 1;
    private const ushort FormatVersion = 2;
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

    /// <summary>Every incarnation of every datacenter that was seen to hold the store, in the order in which each was first seen; the last of a datacenter is
    /// its present one. An empty home has some only where it held the store before and is to join it anew.</summary>
    public ImmutableArray<Founder> Known { get; init; } = [];

    /// <summary>Whether <c>store.json</c> and the log stood once. Where they are gone then, the folder has forgotten votes.</summary>
    public bool IsSetUp { get; init; }

    /// <summary>Whether the datacenter was removed from the store. <see cref="Topology"/> is then the last one that it held as a member.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>What a program must know to open these data, and those of the store.</summary>
    public FeatureFloors Floors { get; init; } = FeatureFloors.Initial;

    /// <summary>What the floor is about to rise to.</summary>
    public PendingRise Rise { get; init; }

    /// <summary>What is held of the register that the topology is agreed on with; null while nobody has tried to change it. Only where the floor has risen.</summary>
    public RegisterState? Register { get; init; }

    /// <summary>Whether the topology is that of a store, and not only what settings have proposed.</summary>
    public bool IsTopologyOfStore => Phase != FormationPhase.Empty || !Known.IsEmpty;

    public PeerIdentity ToIdentity() => new PeerIdentity
    {
        Datacenter = Datacenter,
        Name = Topology.Find(Datacenter)?.Name ?? string.Empty,
        Incarnation = Incarnation,
        Phase = Phase,
        StoreId = StoreId,
        Founders = Founders,
        Epoch = Topology.Epoch,
        TopologyHash = Topology.Hash,
        BucketCount = Topology.BucketCount.Value,
    }.Validated();

    /// <summary>Draws the record.</summary>
    /// <param name="isReadByOne">Whether nobody but the process that writes it reads it at the same time.</param>
    public byte[] Encode(bool isReadByOne = false)
    {
        var topology = Topology.Encode();
        var version = Floors == FeatureFloors.Initial ? FirstVersion : FormatVersion;
        Invariant.Check(version != FirstVersion || Register is null, "a release that does not know the register could open the data");
        var register = Register?.Encode() ?? [];
        var bytes = new byte[HeaderBytesOf(version) + (PairBytes * (Founders.Length + Known.Length)) + topology.Length + register.Length + HomeFrame.ChecksumBytes];
        var target = bytes.AsSpan();
        target[6] = (byte)Phase;

        // The first release finishes at its start what it takes for an unfinished set-up, and thereby drops what it does not know: no wait goes on that it has interrupted, whether or not anybody saw it.
        // Not where several silos read the record: one of that release would wait for the others to finish.
        var isSetUpAside = isReadByOne && IsSetUp && Rise != PendingRise.None && version == FirstVersion;
        target[7] = (byte)((IsSetUp && !isSetUpAside ? SetUpFlag : 0) | (IsRemoved ? RemovedFlag : 0));
        BinaryPrimitives.WriteUInt64LittleEndian(target[12..], Incarnation);
        BinaryPrimitives.WriteUInt128LittleEndian(target[20..], StoreId.Value);
        BinaryPrimitives.WriteUInt16LittleEndian(target[36..], Datacenter.Value);
        BinaryPrimitives.WriteUInt16LittleEndian(target[38..], (ushort)Founders.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(target[40..], (ushort)Known.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(target[42..], (ushort)(Rise.Packed | (isSetUpAside ? SetUpBit : 0)));
        BinaryPrimitives.WriteInt32LittleEndian(target[44..], topology.Length);
        if (version != FirstVersion)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(target[48..], Floors.Own);
            BinaryPrimitives.WriteUInt16LittleEndian(target[50..], Floors.Store);
            Encoding.ASCII.GetBytes(Floors.NeededRelease, target[52..]);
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
        HomeFrame.Seal(bytes, Magic, version);
        return bytes;
    }

    /// <exception cref="CorruptionException">The file is damaged.</exception>
    /// <exception cref="StoreException">Its format is newer.</exception>
    public static FormationRecord Decode(string path, ReadOnlySpan<byte> source)
    {
        var version = HomeFrame.Check(path, source, Magic, FirstHeaderBytes, "a formation record");
        if (version is < FirstVersion or > FormatVersion)
        {
            throw new StoreException(ErrorCode.UnsupportedFormat, $"{path} has format version {version}; this release reads up to {FormatVersion}.{AdviceFor(source)}");
        }

        try
        {
            var record = Read(source);
            _ = record.ToIdentity();
            return record;
        }
        catch (Exception exception) when (exception is ArgumentException or CorruptionException)
        {
            throw new CorruptionException($"{path} has a valid checksum but not the content of format {version}: {exception.Message}", exception);
        }
    }

    private static FormationRecord Read(ReadOnlySpan<byte> source)
    {
        var (founders, known) = (BinaryPrimitives.ReadUInt16LittleEndian(source[38..]), BinaryPrimitives.ReadUInt16LittleEndian(source[40..]));
        var topologyBytes = BinaryPrimitives.ReadInt32LittleEndian(source[44..]);
        var headerBytes = HeaderBytesOf(BinaryPrimitives.ReadUInt16LittleEndian(source[4..]));
        var registerBytes = source.Length - ((long)headerBytes + (PairBytes * (founders + known)) + topologyBytes + HomeFrame.ChecksumBytes);
        if (source[7] > (SetUpFlag | RemovedFlag) || topologyBytes < 0 || registerBytes < 0 || (registerBytes > 0 && headerBytes == FirstHeaderBytes))
        {
            throw new ArgumentException($"flags {source[7]}, {founders} founders, {known} incarnations and {topologyBytes} bytes of topology in {source.Length} bytes");
        }

        var rest = source[headerBytes..];
        var rise = BinaryPrimitives.ReadUInt16LittleEndian(source[42..]);
        return new FormationRecord
        {
            Phase = (FormationPhase)source[6],
            IsSetUp = (source[7] & SetUpFlag) != 0 || (rise & SetUpBit) != 0,
            IsRemoved = (source[7] & RemovedFlag) != 0,
            Incarnation = BinaryPrimitives.ReadUInt64LittleEndian(source[12..]),
            StoreId = new StoreId(BinaryPrimitives.ReadUInt128LittleEndian(source[20..])),
            Datacenter = new DatacenterId(BinaryPrimitives.ReadUInt16LittleEndian(source[36..])),
            Founders = ReadPairs(ref rest, founders),
            Known = ReadPairs(ref rest, known),
            Topology = Topology.Decode(rest[..topologyBytes]),
            Register = registerBytes == 0 ? null : RegisterState.Decode(rest[topologyBytes..^HomeFrame.ChecksumBytes]),
            Rise = new PendingRise((ushort)(rise & ~SetUpBit)),
            Floors = headerBytes == FirstHeaderBytes ? FeatureFloors.Initial : ReadFloors(source),
        };
    }

    private static int HeaderBytesOf(ushort version) => version == FirstVersion ? FirstHeaderBytes : HeaderBytes;

    private static FeatureFloors ReadFloors(ReadOnlySpan<byte> source)
    {
        var floors = new FeatureFloors(BinaryPrimitives.ReadUInt16LittleEndian(source[48..]), BinaryPrimitives.ReadUInt16LittleEndian(source[50..]), ReadNeededRelease(source));
        return floors.Store >= FeatureFloors.Initial.Store && floors.Own >= floors.Store && floors.Own > FeatureFloors.Initial.Own
            ? floors
            : throw new ArgumentException($"floor {floors.Own} with {floors.Store} for the store");
    }

    private static string ReadNeededRelease(ReadOnlySpan<byte> source) => Encoding.ASCII.GetString(source[52..HeaderBytes].TrimEnd((byte)0));

    private static string AdviceFor(ReadOnlySpan<byte> source) =>
        source.Length >= HeaderBytes + HomeFrame.ChecksumBytes && ReadNeededRelease(source) is { Length: > 0 } release ? $" Start release {release} or a later one." : string.Empty;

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
