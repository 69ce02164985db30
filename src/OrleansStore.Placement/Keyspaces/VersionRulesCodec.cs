namespace OrleansStore.Placement.Keyspaces;

/// <summary>The section of a topology with the versioned directories.</summary>
/// <remarks>It has a count (2 bytes), and then for each keyspace its number (4), a length (2) and its <see cref="VersionRules"/>.</remarks>
internal static class VersionRulesCodec
{
    public static void Write(BinaryWriter writer, KeyspaceSet keyspaces)
    {
        writer.Write((ushort)keyspaces.ListVersioned().Count());
        foreach (var (keyspace, rules) in keyspaces.ListVersioned())
        {
            var bytes = rules.Encode();
            writer.Write(keyspace.Value);
            writer.Write((ushort)bytes.Length);
            writer.Write(bytes);
        }
    }

    public static KeyspaceSet Read(BinaryReader reader, KeyspaceSet keyspaces)
    {
        for (var count = reader.ReadUInt16(); count > 0; count--)
        {
            var number = reader.ReadUInt32();
            var versions = VersionRules.Decode(reader.ReadBytes(reader.ReadUInt16())) ?? throw Invalid(number);
            if (number == KeyspaceId.Default.Value && keyspaces.Default is var (rules, changed))
            {
                keyspaces = keyspaces with { Default = (rules with { Versions = versions }, changed) };
                continue;
            }

            var found = keyspaces.All.FirstOrDefault(each => each.Id.Value == number) ?? throw Invalid(number);
            keyspaces = keyspaces with { All = keyspaces.All.Replace(found, found with { Rules = found.Rules with { Versions = versions } }) };
        }

        return keyspaces;
    }

    private static CorruptionException Invalid(uint keyspace) => new($"The topology has invalid versioned directories for keyspace {keyspace}.");
}
