namespace OrleansStore.Placement.Keyspaces;

/// <summary>The stored form of <see cref="Keyspace.FounderTable"/>. It is written from feature level 3 on. All numbers are little-endian.</summary>
/// <remarks>
/// <code>
/// length of what follows (4)
/// for each keyspace that has a table, by ascending number:
///   number (4), founders per bucket (1), then for each bucket and each of its founders an index into the keyspace's founders (1)
/// </code>
/// </remarks>
internal static class FounderTableCodec
{
    private const int FixedBytes = 5;

    public static bool HasTable(Keyspace keyspace) => !keyspace.FounderTable.IsEmpty;

    public static void Write(BinaryWriter writer, KeyspaceSet keyspaces)
    {
        var all = keyspaces.All.Where(HasTable).ToArray();
        writer.Write(all.Sum(static keyspace => FixedBytes + keyspace.FounderTable.Length));
        foreach (var keyspace in all)
        {
            writer.Write(keyspace.Id.Value);
            writer.Write((byte)(keyspace.FounderTable.Length / keyspace.BucketCount.Value));
            writer.Write(keyspace.FounderTable.AsSpan());
        }
    }

    /// <exception cref="CorruptionException">A table belongs to no keyspace, is incomplete, or does not name distinct founders for a bucket.</exception>
    public static KeyspaceSet Read(BinaryReader reader, int length, KeyspaceSet keyspaces)
    {
        var all = keyspaces.All;
        for (var end = reader.BaseStream.Position + length; reader.BaseStream.Position < end;)
        {
            var id = new KeyspaceId(reader.ReadUInt32());
            var found = all.FirstOrDefault(keyspace => keyspace.Id == id)
                ?? throw TopologyCodec.Damage($"a founder table of keyspace {id}, which does not exist");
            all = all.Replace(found, found with { FounderTable = [.. ReadTable(reader, found)] });
        }

        return keyspaces with { All = all };
    }

    private static byte[] ReadTable(BinaryReader reader, Keyspace keyspace)
    {
        var perBucket = reader.ReadByte();
        var table = reader.ReadBytes(perBucket * keyspace.BucketCount.Value);
        var isValid = perBucket is >= 1 and <= Topology.MaxReplicationFactor
            && table.Length == perBucket * keyspace.BucketCount.Value
            && table.All(index => index < keyspace.Founders.Length)
            && table.Chunk(perBucket).All(founders => founders.Distinct().Count() == perBucket);
        return isValid ? table : throw TopologyCodec.Damage($"the founder table of keyspace {keyspace.Id} does not name {perBucket} founders per bucket");
    }
}
