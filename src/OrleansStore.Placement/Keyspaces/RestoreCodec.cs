namespace OrleansStore.Placement.Keyspaces;

/// <summary>The stored form of the restores in progress. It is written from feature level 3 on. All numbers are little-endian.</summary>
/// <remarks>
/// <code>
/// length of what follows (4)
/// for each keyspace that is being restored, by ascending number:
///   number (4), epoch (8), length (1) and id of the backup (ASCII), length (1) and name of the source keyspace (ASCII)
/// </code>
/// The name is followed by <c>!</c> if the restore replaces the data of the keyspace. Release 0.9 takes that for a restore from another keyspace.
/// </remarks>
internal static class RestoreCodec
{
    private const int FixedBytes = 14;
    private const char ReplacesSuffix = '!';

    public static void Write(BinaryWriter writer, KeyspaceSet keyspaces)
    {
        writer.Write(keyspaces.Restores.Sum(static mark => FixedBytes + mark.Backup.Length + SourceOf(mark).Length));
        foreach (var mark in keyspaces.Restores)
        {
            writer.Write(mark.Keyspace.Value);
            writer.Write(mark.Epoch.Value);
            TopologyCodec.WriteText(writer, mark.Backup);
            TopologyCodec.WriteText(writer, SourceOf(mark));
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

            var (epoch, backup, source) = (new Epoch(reader.ReadUInt64()), TopologyCodec.ReadText(reader), TopologyCodec.ReadText(reader));
            marks = marks.Add(new RestoreMark(id, epoch, backup, source.TrimEnd(ReplacesSuffix)) { Replaces = source.EndsWith(ReplacesSuffix) });
        }

        return keyspaces with { Restores = marks };
    }

    private static string SourceOf(RestoreMark mark) => mark.Replaces ? mark.Source + ReplacesSuffix : mark.Source;
}
