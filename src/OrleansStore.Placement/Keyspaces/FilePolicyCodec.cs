namespace OrleansStore.Placement.Keyspaces;

/// <summary>The stored form of the keyspaces' settings for files. It is written from feature level 3 on. All numbers are little-endian.</summary>
/// <remarks>
/// <code>
/// length of what follows (4)
/// for each keyspace that has such a setting, by ascending number:
///   number (4), copies (1), inline bytes (4), skips compression (1), quota in bytes of files (8)
/// </code>
/// </remarks>
internal static class FilePolicyCodec
{
    private const int EntryBytes = 18;

    public static bool HasPolicy(Keyspace keyspace) => keyspace.Rules.HasFileSettings;

    public static void Write(BinaryWriter writer, KeyspaceSet keyspaces)
    {
        var all = keyspaces.All.Where(HasPolicy).ToArray();
        writer.Write(all.Length * EntryBytes);
        foreach (var keyspace in all)
        {
            writer.Write(keyspace.Id.Value);
            WriteRules(writer, keyspace.Rules);
        }
    }

    public static void WriteRules(BinaryWriter writer, KeyspaceRules rules)
    {
        writer.Write((byte)rules.FileCopies);
        writer.Write(rules.InlineBytes);
        writer.Write(rules.SkipsCompression);
        writer.Write(rules.QuotaFileBytes);
    }

    public static KeyspaceRules ReadRules(BinaryReader reader, KeyspaceRules others) => others with
    {
        FileCopies = reader.ReadByte(),
        InlineBytes = reader.ReadInt32(),
        SkipsCompression = reader.ReadBoolean(),
        QuotaFileBytes = reader.ReadInt64(),
    };

    /// <exception cref="CorruptionException">The settings belong to no keyspace.</exception>
    public static KeyspaceSet Read(BinaryReader reader, int length, KeyspaceSet keyspaces)
    {
        var all = keyspaces.All;
        for (var end = reader.BaseStream.Position + length; reader.BaseStream.Position < end;)
        {
            var id = new KeyspaceId(reader.ReadUInt32());
            var found = all.FirstOrDefault(keyspace => keyspace.Id == id)
                ?? throw TopologyCodec.Damage($"file settings of keyspace {id}, which does not exist");
            all = all.Replace(found, found with { Rules = ReadRules(reader, found.Rules) });
        }

        return keyspaces with { All = all };
    }
}
