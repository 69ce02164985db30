using System.Collections.Immutable;

namespace OrleansStore.Placement.Keyspaces;

/// <summary>The stored form of a topology's keyspaces. All numbers are little-endian, and each value has exactly one encoding.</summary>
/// <remarks>
/// <code>
/// length of what follows (4)
/// highest number ever given (4)
/// for each by ascending number:
///   number (4), log2 of the bucket count (1), state (1), primary datacenter or 0 (2), that at its creation (2),
///   goal at its creation, counted from 0 (2), epoch of its last change (8), name length (1), name (ASCII),
///   number of founders (1), founders (8 each)
/// </code>
/// </remarks>
internal static class KeyspaceCodec
{
    private const int FixedBytes = 22;

    public static void Write(BinaryWriter writer, KeyspaceSet keyspaces)
    {
        writer.Write(sizeof(uint) + keyspaces.All.Sum(static keyspace => FixedBytes + keyspace.Name.Length + (sizeof(ulong) * keyspace.Founders.Length)));
        writer.Write(keyspaces.Last.Value);
        foreach (var keyspace in keyspaces.All)
        {
            writer.Write(keyspace.Id.Value);
            writer.Write(keyspace.BucketCount.Log2);
            writer.Write((byte)keyspace.State);
            writer.Write(keyspace.Primary.Value);
            writer.Write(keyspace.FoundingPrimary.Value);
            writer.Write((ushort)keyspace.FoundingGoal);
            writer.Write(keyspace.Changed.Value);
            TopologyCodec.WriteText(writer, keyspace.Name);
            writer.Write((byte)keyspace.Founders.Length);
            foreach (var founder in keyspace.Founders)
            {
                writer.Write(founder.Value);
            }
        }
    }

    /// <exception cref="CorruptionException">A keyspace has too many buckets, or the section says that no keyspace was ever created.</exception>
    public static KeyspaceSet Read(BinaryReader reader, int length)
    {
        var end = reader.BaseStream.Position + length;
        var last = new KeyspaceId(reader.ReadUInt32());
        if (last == KeyspaceId.Default)
        {
            throw TopologyCodec.Damage("a section of keyspaces, although no keyspace was ever created");
        }

        var all = ImmutableArray.CreateBuilder<Keyspace>();
        while (reader.BaseStream.Position < end)
        {
            all.Add(ReadOne(reader));
        }

        return new KeyspaceSet(last, all.ToImmutable());
    }

    private static Keyspace ReadOne(BinaryReader reader)
    {
        var (id, log2) = (new KeyspaceId(reader.ReadUInt32()), reader.ReadByte());
        if (log2 > 31 || !BucketCount.TryCreate(1 << log2, out var count))
        {
            throw TopologyCodec.Damage($"keyspace {id} has 2 to the power of {log2} buckets");
        }

        var (state, primary, foundingPrimary) =
            ((KeyspaceState)reader.ReadByte(), new DatacenterId(reader.ReadUInt16()), new DatacenterId(reader.ReadUInt16()));
        var (goal, epoch) = (reader.ReadUInt16(), new Epoch(reader.ReadUInt64()));
        var name = TopologyCodec.ReadText(reader);
        var founders = new ReplicaId[reader.ReadByte()];
        for (var i = 0; i < founders.Length; i++)
        {
            founders[i] = new ReplicaId(reader.ReadUInt64());
        }

        return new Keyspace(id, name, count)
        {
            State = state,
            Primary = primary,
            FoundingPrimary = foundingPrimary,
            FoundingGoal = goal,
            Changed = epoch,
            Founders = [.. founders]
        };
    }
}
