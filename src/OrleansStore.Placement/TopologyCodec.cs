using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Numerics;
using System.Text;
using OrleansStore.Diagnostics;
using OrleansStore.Placement.Keyspaces;

namespace OrleansStore.Placement;

/// <summary>The stored form of a topology. All numbers are little-endian, and each value has exactly one encoding.</summary>
/// <remarks>
/// <code>
/// offset size
///      0    4  "OSTP"
///      4    2  format version, 1
///      6    2  flags; 0, reserved
///      8    4  length of the whole in bytes, checksum included
///     12    8  epoch
///     20    1  log2 of the bucket count
///     21    1  split generation of all buckets; 0, reserved
///     22    2  highest datacenter number ever given
///     24       goal
///              for each datacenter of the goal: name length (1), name (ASCII)
///              number of past goals (2), past goals, oldest first
///              number of sections (2); each: kind (2), length (4), bytes. By ascending kind, and only those that are not empty:
///              1  datacenters that are being drained, each: number (2), weight (4), name length (1), name (ASCII)
///              2  addresses, each: number of the datacenter (2), length (1), text (ASCII)
///              3  keyspaces, once there was one: as KeyspaceCodec draws it
///              4  policies of keyspaces: as PolicyCodec draws it
///              5  regions: as addresses
///              6  founder tables of keyspaces, from feature level 3 on: as FounderTableCodec draws it
///              7  access mode unless it is off, from feature level 3 on: 2 for audit or 3 for on (1)
///              8  settings of keyspaces for files, from feature level 3 on: as FilePolicyCodec draws it
///              9  restores in progress, from feature level 3 on: as RestoreCodec draws it
///             10  silos, once one was added, from feature level 4 on: as SiloTableCodec draws it
///             11  splits of keyspaces, from feature level 4 on: as SplitPlanCodec draws it
///             12  silos that last shared the votes on keyspaces, from feature level 5 on, each: number (2)
///             13  policy of the default keyspace, from feature level 5 on: the rules as in sections 4 and 8, epoch of the change (8)
///             14  versioned directories, from feature level 5 on: see <see cref="VersionRulesCodec"/>
///             15  flags of the splits, from feature level 8 on: as SplitPlanCodec draws it
///   last    4  CRC32C of everything before
///
/// goal: offset size
///            0    1  replication factor: full voters of each bucket
///            1    1  learners of each bucket; 0, reserved
///            2    1  witnesses of each bucket; 0, reserved
///            3    1  0, reserved
///            4    2  number of the datacenter of all primaries, or 0
///            6    2  number of datacenters
///            8    8  each: number (2), part (1: holds full replicas; other values reserved), number of a shared region or 0 (1), weight (4)
/// </code>
/// A reader refuses reserved values that are set: they belong to a later format, and must not be ignored (invariant "versioned formats").
/// </remarks>
internal static class TopologyCodec
{
    private const ushort FormatVersion = 1;
    private const byte FullReplicas = 1;
    private const ushort DrainingSection = 1;
    private const ushort AddressSection = 2;
    private const ushort KeyspaceSection = 3;
    private const ushort PolicySection = 4;
    private const ushort RegionSection = 5;
    private const ushort FounderTableSection = 6;
    private const ushort AccessModeSection = 7;
    private const ushort FilePolicySection = 8;
    private const ushort RestoreSection = 9;
    private const ushort SiloSection = 10;
    private const ushort SplitSection = 11;
    private const ushort CountedSection = 12;
    private const ushort DefaultPolicySection = 13;
    private const ushort VersionSection = 14;
    private const ushort SplitFlagSection = 15;
    private const int HeaderBytes = 24;
    private const int ChecksumBytes = 4;

    // The ASCII bytes "OrleansStoretopo". This key differs from the one for key hashes.
    private const ulong HashKey0 = KeyPlacement.Key0;
    private const ulong HashKey1 = 0x6f706f7465726f74UL;

    private static ReadOnlySpan<byte> Magic => "OSTP"u8;

    public static ulong Hash(Topology topology) => SipHash24.Hash(HashKey0, HashKey1, Encode(topology).AsSpan()[..^ChecksumBytes]);

    public static byte[] Encode(Topology topology)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream, Encoding.ASCII);
        writer.Write(Magic);
        writer.Write(FormatVersion);
        writer.Write((ushort)0);
        writer.Write(0); // The length is filled in below.
        writer.Write(topology.Epoch.Value);
        writer.Write(topology.BucketCount.Log2);
        writer.Write((byte)0);
        writer.Write(topology.LastDatacenter.Value);
        WriteGoal(writer, topology.Goal);
        foreach (var datacenter in topology.Datacenters.Where(static datacenter => !datacenter.IsDraining))
        {
            WriteText(writer, datacenter.Name);
        }

        writer.Write((ushort)topology.PastGoals.Length);
        foreach (var goal in topology.PastGoals)
        {
            WriteGoal(writer, goal);
        }

        WriteSections(writer, topology);
        writer.Write(0); // The checksum is filled in below.
        writer.Flush();

        var bytes = stream.ToArray();
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(8), bytes.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan()[^ChecksumBytes..], Castagnoli.Append(0, bytes.AsSpan()[..^ChecksumBytes]));
        return bytes;
    }

    public static Topology Decode(ReadOnlySpan<byte> bytes)
    {
        CheckFrame(bytes);
        try
        {
            var topology = Read(bytes[..^ChecksumBytes]);
            return topology.Encode().AsSpan().SequenceEqual(bytes)
                ? topology
                : throw Damage("the bytes are not the canonical encoding of their value");
        }
        catch (Exception exception) when (exception is EndOfStreamException or ArgumentException)
        {
            throw new CorruptionException($"Stored topology: {exception.Message}", exception);
        }
    }

    private static void CheckFrame(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderBytes + ChecksumBytes || !bytes.StartsWith(Magic))
        {
            throw Damage($"{bytes.Length} bytes that do not start with a topology header");
        }

        // The version is read before the checksum: a later format may place that elsewhere.
        var version = BinaryPrimitives.ReadUInt16LittleEndian(bytes[4..]);
        if (version != FormatVersion)
        {
            throw Damage($"format version {version}, but this version of the program reads {FormatVersion}");
        }

        var length = BinaryPrimitives.ReadInt32LittleEndian(bytes[8..]);
        if (length != bytes.Length)
        {
            throw Damage($"{bytes.Length} bytes, but {length} were written");
        }

        var expected = BinaryPrimitives.ReadUInt32LittleEndian(bytes[^ChecksumBytes..]);
        var actual = Castagnoli.Append(0, bytes[..^ChecksumBytes]);
        if (expected != actual)
        {
            throw Damage($"checksum {actual:x8}, but {expected:x8} was written");
        }
    }

    private static Topology Read(ReadOnlySpan<byte> bytes)
    {
        using var stream = new MemoryStream(bytes.ToArray(), writable: false);
        using var reader = new BinaryReader(stream, Encoding.ASCII);
        stream.Position = Magic.Length + sizeof(ushort);
        Expect(0, reader.ReadUInt16(), "flags");
        reader.ReadInt32();
        var epoch = new Epoch(reader.ReadUInt64());
        var bucketCountLog2 = reader.ReadByte();
        Expect(0, reader.ReadByte(), "split generation");
        var lastDatacenter = new DatacenterId(reader.ReadUInt16());
        var goal = ReadGoal(reader);
        var datacenters = goal.Datacenters.Select(datacenter => new Datacenter(datacenter.Id, ReadText(reader), datacenter.Weight)).ToImmutableArray();
        var pastGoals = ImmutableArray.CreateBuilder<PlacementGoal>();
        for (var count = reader.ReadUInt16(); count > 0; count--)
        {
            pastGoals.Add(ReadGoal(reader));
        }

        datacenters = ReadSections(reader, datacenters, out var keyspaces, out var mode, out var silos);
        Expect(0, (int)(stream.Length - stream.Position), "number of bytes after the last section");
        Check(epoch, bucketCountLog2, lastDatacenter, datacenters, goal, pastGoals, keyspaces);
        return TopologyRules.CheckSilos(silos.All, datacenters, lastDatacenter).AddRange(keyspaces.CheckPlans(new(1 << bucketCountLog2))) is [var error, ..]
            ? throw Damage(error)
            : new Topology(epoch, new BucketCount(1 << bucketCountLog2), lastDatacenter, datacenters, goal, pastGoals.ToImmutable(), keyspaces, mode, silos);
    }

    private static void Check(
        Epoch epoch,
        byte bucketCountLog2,
        DatacenterId lastDatacenter,
        ImmutableArray<Datacenter> datacenters,
        PlacementGoal goal,
        ImmutableArray<PlacementGoal>.Builder pastGoals,
        KeyspaceSet keyspaces)
    {
        // A past goal has no names. Use placeholder names, so that the rest can be checked by the same rules.
        var drafts = pastGoals.Select(past => DraftOf(past, [.. past.Datacenters.Select(Anonymous)])).Append(DraftOf(goal, datacenters));
        var errors = drafts.SelectMany(draft => TopologyRules.Check(draft)).ToList();
        var ids = pastGoals.SelectMany(each => each.Datacenters).Select(datacenter => datacenter.Id)
            .Concat(datacenters.Select(datacenter => datacenter.Id)).ToList();
        errors.Require(bucketCountLog2 <= BitOperations.Log2(BucketCount.Max), $"The bucket count is 2 to the power of {bucketCountLog2}.");
        errors.Require(epoch != Epoch.None, $"The epoch is 0.");
        errors.Require(pastGoals.Count <= Topology.MaxPastGoals, $"There are {pastGoals.Count} past goals, but at most {Topology.MaxPastGoals} are kept.");
        errors.Require(ids.Count == 0 || ids.Max() <= lastDatacenter, $"Datacenter {ids.Max()} is above {lastDatacenter}, the highest number ever assigned.");

        errors.AddRange(keyspaces.Check(pastGoals.Count + 1));
        errors.AddRange(keyspaces.CheckHolders(datacenters));
        if (errors.Count > 0)
        {
            throw Damage(string.Join(' ', errors));
        }
    }

    private static TopologyDraft DraftOf(PlacementGoal goal, ImmutableArray<Datacenter> datacenters) => new()
    {
        Datacenters = datacenters,
        ReplicationFactor = goal.ReplicationFactor,
        PrimaryDatacenter = goal.PrimaryDatacenter,
    };

    private static Datacenter Anonymous(DatacenterWeight datacenter, int index) => new(datacenter.Id, $"past{index}", datacenter.Weight);

    private static void WriteGoal(BinaryWriter writer, PlacementGoal goal)
    {
        writer.Write((byte)goal.ReplicationFactor);
        writer.Write((byte)0);
        writer.Write((byte)0);
        writer.Write((byte)0);
        writer.Write(goal.PrimaryDatacenter.Value);
        writer.Write((ushort)goal.Datacenters.Length);
        foreach (var datacenter in goal.Datacenters)
        {
            writer.Write(datacenter.Id.Value);
            writer.Write(FullReplicas);
            writer.Write(datacenter.Region);
            writer.Write(datacenter.Weight);
        }
    }

    private static PlacementGoal ReadGoal(BinaryReader reader)
    {
        var replicationFactor = reader.ReadByte();
        Expect(0, reader.ReadByte(), "learners of each bucket");
        Expect(0, reader.ReadByte(), "witnesses of each bucket");
        Expect(0, reader.ReadByte(), "reserved byte of a goal");
        var primary = new DatacenterId(reader.ReadUInt16());
        var datacenters = ImmutableArray.CreateBuilder<DatacenterWeight>();
        for (var count = reader.ReadUInt16(); count > 0; count--)
        {
            var id = new DatacenterId(reader.ReadUInt16());
            Expect(FullReplicas, reader.ReadByte(), $"role of datacenter {id}");
            var region = reader.ReadByte();
            datacenters.Add(new DatacenterWeight(id, reader.ReadInt32()) { Region = region });
            if (datacenters.Count > 1 && datacenters[^2].Id >= id)
            {
                throw Damage($"datacenter {id} comes after {datacenters[^2].Id}");
            }
        }

        if (datacenters.CountBy(static datacenter => datacenter.Region).Any(static region => region is { Key: > 0, Value: 1 }))
        {
            throw Damage("a datacenter shares its region with no other one");
        }

        return new PlacementGoal(replicationFactor, primary, datacenters.ToImmutable());
    }

    private static void WriteSections(BinaryWriter writer, Topology topology)
    {
        var (datacenters, keyspaces, mode) = (topology.Datacenters, topology.KeyspaceSet, topology.AccessMode);
        var draining = datacenters.Where(static datacenter => datacenter.IsDraining).ToArray();
        var (addresses, regions) = (ListTexts(datacenters, static each => each.Address), ListTexts(datacenters, static each => each.Region));
        var hasPolicies = keyspaces.All.Any(PolicyCodec.HasPolicy);
        var hasTables = keyspaces.All.Any(FounderTableCodec.HasTable);
        var hasMode = mode != AccessMode.Off;
        var hasFiles = keyspaces.All.Any(FilePolicyCodec.HasPolicy);
        ReadOnlySpan<bool> sections =
        [
            draining.Length > 0, addresses.Length > 0, keyspaces.Last != KeyspaceId.Default, hasPolicies, regions.Length > 0, hasTables, hasMode, hasFiles,
            !keyspaces.Restores.IsEmpty, topology.HasSilos, !keyspaces.Splits.IsEmpty, !topology.SiloTable.Counted.IsEmpty, keyspaces.Default is not null,
            keyspaces.ListVersioned().Any(), SplitPlanCodec.HasFlags(keyspaces),
        ];
        writer.Write((ushort)sections.Count(true));
        if (draining.Length > 0)
        {
            writer.Write(DrainingSection);
            writer.Write(draining.Sum(static datacenter => 7 + datacenter.Name.Length));
            foreach (var datacenter in draining)
            {
                writer.Write(datacenter.Id.Value);
                writer.Write(datacenter.Weight);
                WriteText(writer, datacenter.Name);
            }
        }

        WriteTexts(writer, AddressSection, addresses);
        if (keyspaces.Last != KeyspaceId.Default)
        {
            writer.Write(KeyspaceSection);
            KeyspaceCodec.Write(writer, keyspaces);
        }

        if (hasPolicies)
        {
            writer.Write(PolicySection);
            PolicyCodec.Write(writer, keyspaces);
        }

        WriteTexts(writer, RegionSection, regions);
        if (hasTables)
        {
            writer.Write(FounderTableSection);
            FounderTableCodec.Write(writer, keyspaces);
        }

        if (hasMode)
        {
            writer.Write(AccessModeSection);
            writer.Write(sizeof(byte));
            writer.Write((byte)mode);
        }

        if (hasFiles)
        {
            writer.Write(FilePolicySection);
            FilePolicyCodec.Write(writer, keyspaces);
        }

        if (!keyspaces.Restores.IsEmpty)
        {
            writer.Write(RestoreSection);
            RestoreCodec.Write(writer, keyspaces);
        }

        WriteSection(writer, SiloSection, topology.HasSilos, () => SiloTableCodec.Write(writer, topology));
        WriteSection(writer, SplitSection, !keyspaces.Splits.IsEmpty, () => SplitPlanCodec.Write(writer, keyspaces));
        WriteSection(writer, CountedSection, !topology.SiloTable.Counted.IsEmpty, () => SiloTableCodec.WriteCounted(writer, topology.SiloTable));
        WriteSection(writer, DefaultPolicySection, keyspaces.Default is not null, () => PolicyCodec.WriteDefault(writer, keyspaces.Default!.Value));
        WriteSection(writer, VersionSection, keyspaces.ListVersioned().Any(), () => VersionRulesCodec.Write(writer, keyspaces));
        WriteSection(writer, SplitFlagSection, SplitPlanCodec.HasFlags(keyspaces), () => SplitPlanCodec.WriteFlags(writer, keyspaces));
    }

    private static void WriteSection(BinaryWriter writer, ushort kind, bool isNeeded, Action writeContent)
    {
        if (isNeeded)
        {
            writer.Write(kind);
            var start = (int)writer.Seek(sizeof(int), SeekOrigin.Current);
            writeContent();
            writer.Seek(start - sizeof(int), SeekOrigin.Begin);
            writer.Write((int)writer.BaseStream.Length - start);
            writer.Seek(0, SeekOrigin.End);
        }
    }

    private static (DatacenterId Id, string Text)[] ListTexts(ImmutableArray<Datacenter> datacenters, Func<Datacenter, string?> textOf) =>
        [.. datacenters.Where(each => textOf(each) is not null).Select(each => (each.Id, textOf(each)!))];

    private static void WriteTexts(BinaryWriter writer, ushort section, (DatacenterId Id, string Text)[] texts)
    {
        if (texts.Length > 0)
        {
            writer.Write(section);
            writer.Write(texts.Sum(static each => 3 + each.Text.Length));
            foreach (var (id, text) in texts)
            {
                writer.Write(id.Value);
                WriteText(writer, text);
            }
        }
    }

    private static ImmutableArray<Datacenter> ReadSections(
        BinaryReader reader, ImmutableArray<Datacenter> datacenters, out KeyspaceSet keyspaces, out AccessMode mode, out SiloTable silos)
    {
        (keyspaces, mode, silos) = (KeyspaceSet.Empty, AccessMode.Off, SiloTable.Empty);
        for (var count = reader.ReadUInt16(); count > 0; count--)
        {
            var (kind, length) = (reader.ReadUInt16(), reader.ReadInt32());
            if (kind is SiloSection or CountedSection)
            {
                silos = kind == SiloSection ? SiloTableCodec.Read(reader, ref keyspaces) : SiloTableCodec.ReadCounted(reader, length, silos);
                continue;
            }

            if (kind == AccessModeSection)
            {
                mode = (AccessMode)reader.ReadByte();
                Expect((int)(mode == AccessMode.Audit ? mode : AccessMode.On), (int)mode, "access mode");
                continue;
            }

            if (kind is KeyspaceSection or PolicySection or FounderTableSection or FilePolicySection or RestoreSection or SplitSection or DefaultPolicySection
                or VersionSection or SplitFlagSection)
            {
                keyspaces = kind switch
                {
                    KeyspaceSection => KeyspaceCodec.Read(reader, length),
                    PolicySection => PolicyCodec.Read(reader, length, keyspaces),
                    FilePolicySection => FilePolicyCodec.Read(reader, length, keyspaces),
                    SplitSection => SplitPlanCodec.Read(reader, keyspaces),
                    SplitFlagSection => SplitPlanCodec.ReadFlags(reader, length, keyspaces),
                    DefaultPolicySection => keyspaces with { Default = PolicyCodec.ReadDefault(reader) },
                    VersionSection => VersionRulesCodec.Read(reader, keyspaces),
                    RestoreSection => RestoreCodec.Read(reader, length, keyspaces),
                    _ => FounderTableCodec.Read(reader, length, keyspaces),
                };
                continue;
            }

            if (kind is not (DrainingSection or AddressSection or RegionSection))
            {
                throw Damage($"section {kind}, which this version of the program does not know");
            }

            var end = reader.BaseStream.Position + length;
            while (reader.BaseStream.Position < end)
            {
                var id = new DatacenterId(reader.ReadUInt16());
                datacenters = kind == DrainingSection ? datacenters.Add(ReadDraining(reader, id)) : WithText(datacenters, id, kind, ReadText(reader));
            }
        }

        return [.. datacenters.OrderBy(static datacenter => datacenter.Id)];
    }

    private static Datacenter ReadDraining(BinaryReader reader, DatacenterId id)
    {
        var weight = reader.ReadInt32();
        return new Datacenter(id, ReadText(reader), weight) { IsDraining = true };
    }

    private static ImmutableArray<Datacenter> WithText(ImmutableArray<Datacenter> datacenters, DatacenterId id, ushort section, string text) =>
        datacenters.FirstOrDefault(datacenter => datacenter.Id == id) is { } found
            ? datacenters.Replace(found, section == AddressSection ? found with { Address = text } : found with { Region = text })
            : throw Damage($"an address or region of datacenter {id}, which does not exist");

    internal static void WriteText(BinaryWriter writer, string text)
    {
        writer.Write((byte)text.Length);
        writer.Write(Encoding.ASCII.GetBytes(text));
    }

    internal static string ReadText(BinaryReader reader)
    {
        var length = reader.ReadByte();
        var text = reader.ReadBytes(length);
        return text.Length == length ? Encoding.ASCII.GetString(text) : throw new EndOfStreamException("a name is truncated");
    }

    private static void Expect(int expected, int actual, string what)
    {
        if (actual != expected)
        {
            throw Damage($"{what} is {actual}, but this version of the program knows only {expected}");
        }
    }

    internal static CorruptionException Damage(string what) => new($"Stored topology: {what}");
}
