namespace OrleansStore.Placement.Keyspaces;

/// <summary>The stored form of the <see cref="SplitPlan"/>s that differ from the default. All numbers are little-endian.</summary>
/// <remarks>
/// <code>
/// number of plans (2), by ascending keyspace: keyspace (4), done (1), wanted (1), split bytes (8), most buckets (4)
/// </code>
/// </remarks>
internal static class SplitPlanCodec
{
    public static void Write(BinaryWriter writer, KeyspaceSet keyspaces)
    {
        writer.Write((ushort)keyspaces.Splits.Count);
        foreach (var (keyspace, plan) in keyspaces.Splits.OrderBy(static each => each.Key.Value))
        {
            writer.Write(keyspace.Value);
            writer.Write(plan.Done);
            writer.Write(plan.Wanted);
            writer.Write(plan.SplitBytes);
            writer.Write(plan.MaxBuckets);
        }
    }

    public static KeyspaceSet Read(BinaryReader reader, KeyspaceSet keyspaces)
    {
        for (var count = reader.ReadUInt16(); count > 0; count--)
        {
            keyspaces = keyspaces.WithPlan(new(reader.ReadUInt32()), new(reader.ReadByte(), reader.ReadByte(), reader.ReadInt64(), reader.ReadInt32()));
        }

        return keyspaces;
    }
}
