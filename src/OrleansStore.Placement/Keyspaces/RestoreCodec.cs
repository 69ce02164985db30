namespace OrleansStore.Placement.Keyspaces;

/// <summary>The stored form of the restores in progress. It is written from feature level 3 on. All numbers are little-endian.</summary>
/// <remarks>
/// <code>
/// length of what follows (4)
/// for each keyspace that is being restored, by ascending number:
///   number (4), epoch (8), length (1) and id of the backup (ASCII), length (1) and name of the source keyspace (ASCII)
/// </code>
/// </remarks>
internal static class RestoreCodec
{
    private const int FixedBytes = 14;

    public static void Write(BinaryWriter writer, KeyspaceSet keyspaces)
    {
        writer.Write(keyspaces.Restores.Sum(static mark => FixedBytes + mark.Backup.Length + mark.Source.Length));
        foreach (var mark in keyspaces.Restores)
        {
            writer.Write(mark.Keyspace.Value);
            writer.Write(mark.Epoch.Value);
            TopologyCodec.WriteText(writer, mark.Backup);
            TopologyCodec.WriteText(writer, mark.Source);
        }
    }

    /// <exception cref="CorruptionException">A mark is out of order, or belongs to no keyspace.</exception>
    public static KeyspaceSet Read(BinaryReader reader, int length, KeyspaceSet keyspaces)
    {
        var marks = keyspaces.Restores;
        for (var end = reader.BaseStream.Position + length; reader.BaseStream.Position < end;)
        {
            var id = new KeyspaceId(reader.ReadUInt32());
            if ((id != KeyspaceId.Default && !keyspaces.All.Any(keyspace => keyspace.Id == id)) || (!marks.IsEmpty && marks[^1].Keyspace.Value >= id.Value))
            {
                throw TopologyCodec.Damage($"a restore of keyspace {id}, which does not exist or is out of order");
            }

            marks = marks.Add(new RestoreMark(id, new Epoch(reader.ReadUInt64()), TopologyCodec.ReadText(reader), TopologyCodec.ReadText(reader)));
        }

        return keyspaces with { Restores = marks };
    }
}
