using System.Collections.Immutable;
using System.Numerics;
using OrleansStore.Placement.Keyspaces;

namespace OrleansStore.Placement;

/// <summary>The stored form of a <see cref="SiloTable"/>, and of the datacenters of founders. All numbers are little-endian.</summary>
/// <remarks>
/// <code>
/// number of silos (2), each: number (2), datacenter (2), state (1), absent (1), name and address, each as length (1) and ASCII
/// number of rows (2), by keyspace and datacenter: keyspace (4), datacenter (2), log2 of the length (1), indexes among the datacenter's silos (1 each)
/// for each founder of each keyspace: its datacenter (2)
/// </code>
/// </remarks>
internal static class SiloTableCodec
{
    public static void Write(BinaryWriter writer, Topology topology)
    {
        writer.Write((ushort)topology.Silos.Length);
        foreach (var silo in topology.Silos)
        {
            writer.Write(silo.Id.Value);
            writer.Write(silo.Datacenter.Value);
            writer.Write((byte)silo.State);
            writer.Write(silo.IsAbsent);
            TopologyCodec.WriteText(writer, silo.Name);
            TopologyCodec.WriteText(writer, silo.Address ?? string.Empty);
        }

        writer.Write((ushort)topology.SiloTable.Rows.Count);
        foreach (var ((keyspace, datacenter), row) in topology.SiloTable.Rows.OrderBy(static each => (each.Key.Keyspace.Value, each.Key.Datacenter)))
        {
            var silos = topology.SilosIn(datacenter).Select(static silo => silo.Id).ToList();
            writer.Write(keyspace.Value);
            writer.Write(datacenter.Value);
            writer.Write((byte)BitOperations.Log2((uint)row.Length));
            writer.Write(row.Select(id => (byte)silos.IndexOf(id)).ToArray());
        }

        foreach (var home in topology.Keyspaces.SelectMany(static keyspace => keyspace.ListFounderHomes()))
        {
            writer.Write(home.Value);
        }
    }

    /// <exception cref="CorruptionException">A silo or a row is invalid.</exception>
    public static SiloTable Read(BinaryReader reader, ref KeyspaceSet keyspaces)
    {
        var table = SiloTable.Empty with { All = [.. Enumerable.Range(0, reader.ReadUInt16()).Select(_ => ReadSilo(reader))] };
        for (var count = reader.ReadUInt16(); count > 0; count--)
        {
            var (keyspace, datacenter, log2) = (new KeyspaceId(reader.ReadUInt32()), new DatacenterId(reader.ReadUInt16()), reader.ReadByte());
            var silos = table.All.RemoveAll(silo => silo.Datacenter != datacenter);
            var row = log2 <= BitOperations.Log2(BucketCount.Max) ? reader.ReadBytes(1 << log2) : [];
            table = row.Length == 1 << log2 && row.All(index => index < silos.Length)
                ? table.WithRow(keyspace, datacenter, [.. row.Select(index => silos[index].Id)])
                : throw TopologyCodec.Damage($"the silos of keyspace {keyspace} in datacenter {datacenter} are incomplete or unknown");
        }

        keyspaces = keyspaces with { All = [.. keyspaces.All.Select(keyspace => keyspace with { FounderHomes = ReadHomes(keyspace) })] };
        return table;

        ImmutableArray<DatacenterId> ReadHomes(Keyspace keyspace) => [.. keyspace.Founders.Select(_ => new DatacenterId(reader.ReadUInt16()))];
    }

    public static void WriteCounted(BinaryWriter writer, SiloTable table) => table.Counted.ToList().ForEach(silo => writer.Write(silo.Value));

    /// <exception cref="CorruptionException">The length is invalid, or the topology has no table of silos.</exception>
    public static SiloTable ReadCounted(BinaryReader reader, int length, SiloTable table) =>
        !table.All.IsEmpty && length is > 0 and <= TopologySilos.MaxSilos * sizeof(ushort) && length % sizeof(ushort) == 0
            ? table with { Counted = [.. Enumerable.Range(0, length / sizeof(ushort)).Select(_ => new SiloId(reader.ReadUInt16()))] }
            : throw TopologyCodec.Damage($"the list of counted silos has {length} bytes, and the table has {table.All.Length} silos");

    private static StoreSilo ReadSilo(BinaryReader reader)
    {
        var (id, datacenter) = (new SiloId(reader.ReadUInt16()), new DatacenterId(reader.ReadUInt16()));
        var (state, isAbsent) = ((SiloState)reader.ReadByte(), reader.ReadBoolean());
        var (name, address) = (TopologyCodec.ReadText(reader), TopologyCodec.ReadText(reader));
        return Enum.IsDefined(state)
            ? new StoreSilo(id, datacenter, name) { State = state, IsAbsent = isAbsent, Address = address.Length > 0 ? address : null }
            : throw TopologyCodec.Damage($"silo {id} has the unknown state {(byte)state}");
    }
}
