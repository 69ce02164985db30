namespace OrleansStore.Placement.Keyspaces;

/// <summary>The stored form of the <see cref="SplitPlan"/>s that differ from the default. All numbers are little-endian.</summary>
/// <remarks>
/// <code>
/// number of plans (2), by ascending keyspace: keyspace (4), done (1), wanted (1), split bytes (8), most buckets (4)
/// </code>
/// The flags have a section of their own, which is omitted if no plan has any:
/// <code>
/// for each plan with a flag, by ascending keyspace: keyspace (4), flags (1; 1 grows, 2 spreads)
/// </code>
/// </remarks>
internal static class SplitPlanCodec
{
    private const int GrowsFlag = 1;
    private const int SpreadsFlag = 2;

    public static bool HasFlags(KeyspaceSet keyspaces) => keyspaces.Splits.Values.Any(static plan => plan.Grows || plan.Spreads);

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

    public static void WriteFlags(BinaryWriter writer, KeyspaceSet keyspaces)
    {
        foreach (var (keyspace, plan) in keyspaces.Splits.Where(static each => each.Value.Grows || each.Value.Spreads).OrderBy(static each => each.Key.Value))
        {
            writer.Write(keyspace.Value);
            writer.Write((byte)((plan.Grows ? GrowsFlag : 0) | (plan.Spreads ? SpreadsFlag : 0)));
        }
    }

    public static KeyspaceSet ReadFlags(BinaryReader reader, int length, KeyspaceSet keyspaces)
    {
        for (var end = reader.BaseStream.Position + length; reader.BaseStream.Position < end;)
        {
            var (id, flags) = (new KeyspaceId(reader.ReadUInt32()), reader.ReadByte());
            keyspaces = keyspaces.WithPlan(
                id, keyspaces.Splits.GetValueOrDefault(id) with { Grows = (flags & GrowsFlag) != 0, Spreads = (flags & SpreadsFlag) != 0 });
        }

        return keyspaces;
    }
}
