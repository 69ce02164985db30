using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity;

/// <summary>The datacenters that one datacenter knows. It is requested from a peer to which there is no link, to find out why.</summary>
/// <remarks>
/// Little-endian. The frame or the grain call that carries it detects damage.
/// <code>
/// offset size
///      0    1  format version, 1
///      1   16  store id; 0 if the sender holds no store
///     17    8  topology epoch
///     25    2  number of the sender's datacenter
///     27       datacenters by ascending number, each: number (2), name length (1), name (ASCII)
/// </code>
/// </remarks>
/// <param name="StoreId">The store that the sender holds, or <see cref="StoreId.None"/>.</param>
/// <param name="Epoch">The epoch of the sender's topology.</param>
/// <param name="Sender">The sender, which is one of <paramref name="Datacenters"/>.</param>
/// <param name="Datacenters">The datacenters of that topology.</param>
internal sealed record Roster(StoreId StoreId, Epoch Epoch, RosterEntry Sender, ImmutableArray<RosterEntry> Datacenters)
{
    public const int MaxBytes = HeaderBytes + (Topology.MaxDatacenters * (EntryBytes + Datacenter.MaxNameLength));

    private const byte FormatVersion = 1;
    private const int HeaderBytes = 27;
    private const int EntryBytes = 3;

    public static Roster Of(StoreId store, Topology topology, DatacenterId sender)
    {
        ImmutableArray<RosterEntry> datacenters = [.. topology.Silos.Select(static datacenter => new RosterEntry(datacenter.Id, datacenter.Name))];
        return new Roster(store, topology.Epoch, datacenters.Single(datacenter => datacenter.Datacenter == sender), datacenters);
    }

    /// <exception cref="CorruptionException">The bytes are not a roster of this format.</exception>
    public static Roster Decode(ReadOnlySpan<byte> source)
    {
        if (source.Length is < HeaderBytes or > MaxBytes || source[0] != FormatVersion)
        {
            throw new CorruptionException($"{source.Length} bytes are not a roster of format version {FormatVersion}.");
        }

        var datacenters = ReadDatacenters(source[HeaderBytes..]);
        var sender = new DatacenterId(BinaryPrimitives.ReadUInt16LittleEndian(source[25..]));
        if (!datacenters.Any(datacenter => datacenter.Datacenter == sender))
        {
            throw new CorruptionException($"A roster does not list its sender, datacenter {sender}.");
        }

        var (store, epoch) = (BinaryPrimitives.ReadUInt128LittleEndian(source[1..]), BinaryPrimitives.ReadUInt64LittleEndian(source[17..]));
        return new Roster(new StoreId(store), new Epoch(epoch), datacenters.First(datacenter => datacenter.Datacenter == sender), datacenters);
    }

    public byte[] Encode()
    {
        var bytes = new byte[HeaderBytes + Datacenters.Sum(static datacenter => EntryBytes + datacenter.Name.Length)];
        var target = bytes.AsSpan();
        target[0] = FormatVersion;
        BinaryPrimitives.WriteUInt128LittleEndian(target[1..], StoreId.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(target[17..], Epoch.Value);
        BinaryPrimitives.WriteUInt16LittleEndian(target[25..], Sender.Datacenter.Value);
        target = target[HeaderBytes..];
        foreach (var (datacenter, name) in Datacenters)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(target, datacenter.Value);
            target[2] = (byte)name.Length;
            target = target[(EntryBytes + Encoding.ASCII.GetBytes(name, target[EntryBytes..]))..];
        }

        return bytes;
    }

    /// <summary>Whether this roster proves that the sender of <paramref name="own"/> was removed: a later topology of its store lacks its number.</summary>
    public bool ProvesRemovalOf(Roster own) =>
        StoreId != StoreId.None && StoreId == own.StoreId && Epoch > own.Epoch && Datacenters.All(each => each.Datacenter != own.Sender.Datacenter);

    /// <summary>Explains why the senders of this roster and of <paramref name="own"/> cannot link. Returns null if their lists are not the cause.</summary>
    public string? ExplainDifference(Roster own)
    {
        if (Epoch > own.Epoch && own.StoreId == StoreId.None && !Datacenters.Contains(own.Sender))
        {
            // A roster does not say to which datacenter a silo belongs.
            return $"the store of {Sender.Name} now has the silos {Join(Names)}; if one of them is in this datacenter, name its gateway in --seed; " +
                $"otherwise start {own.Sender.Name} with the --join text that `ostore datacenter add {own.Sender.Name}` prints";
        }

        string?[] surpluses = [DescribeSurplus(own), own.DescribeSurplus(this)];
        return Epoch == own.Epoch && surpluses.Any(static surplus => surplus is not null)
            ? $"the lists of datacenters differ: {string.Join(", and ", surpluses.OfType<string>())}; " +
                "start all with the same names in --peers (on Orleans --remotes), or add a datacenter with `ostore datacenter add`"
            : null;
    }

    private IEnumerable<string> Names => Datacenters.Select(static datacenter => datacenter.Name);

    private static string Join(IEnumerable<string> names) => string.Join(", ", names);

    private static ImmutableArray<RosterEntry> ReadDatacenters(ReadOnlySpan<byte> source)
    {
        var datacenters = ImmutableArray.CreateBuilder<RosterEntry>();
        while (!source.IsEmpty)
        {
            // The names end up in logs and messages, so they must be printable.
            var name = source.Length >= EntryBytes && source.Length >= EntryBytes + source[2] ? source.Slice(EntryBytes, source[2]) : [];
            if (name.IsEmpty || name.ContainsAnyExceptInRange((byte)'!', (byte)'~'))
            {
                throw new CorruptionException($"Entry {datacenters.Count + 1} of a roster has no valid name.");
            }

            datacenters.Add(new RosterEntry(new DatacenterId(BinaryPrimitives.ReadUInt16LittleEndian(source)), Encoding.ASCII.GetString(name)));
            source = source[(EntryBytes + name.Length)..];
        }

        return datacenters.ToImmutable();
    }

    private string? DescribeSurplus(Roster other) =>
        Names.Except(other.Names).ToArray() is { Length: > 0 } names ? $"{Sender.Name} lists {Join(names)}, which {other.Sender.Name} does not" : null;
}

/// <summary>The number and name of a datacenter in a <see cref="Roster"/>.</summary>
internal readonly record struct RosterEntry(DatacenterId Datacenter, string Name);
