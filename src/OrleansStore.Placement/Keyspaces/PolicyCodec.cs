using System.Collections.Immutable;

namespace OrleansStore.Placement.Keyspaces;

/// <summary>The stored form of keyspace policies. All numbers are little-endian, and each value has exactly one encoding.</summary>
/// <remarks>
/// <code>
/// length of what follows (4)
/// for each keyspace that has a policy, or ever named datacenters, by ascending number:
///   number (4), fewest voters (1), layout, layout at its creation, leaders (1), flags (1),
///   default time to live in ms (8), history in ms (8), history in bytes (8), quota in bytes (8), quota in requests (4)
/// layout: number of synchronous datacenters (1), each (2), number of asynchronous ones (1), each (2), witness or 0 (2)
/// leaders: 0 if they are fixed, 1 if the primary follows the callers, or 2 if they are automatic (from feature level 4 on)
/// flags: 1 if writes await all voters, plus 2 if reads are local (from feature level 4 on)
/// </code>
/// </remarks>
internal static class PolicyCodec
{
    private const int FixedBytes = 51;
    private const byte FollowsCallers = 1;
    private const byte AutomaticLeaders = 2;
    private const byte AwaitsAllVotersFlag = 1;
    private const byte ReadsLocallyFlag = 2;

    public static bool HasPolicy(Keyspace keyspace) => keyspace.FewestVoters > 0 || keyspace.Rules != KeyspaceRules.None;

    public static void Write(BinaryWriter writer, KeyspaceSet keyspaces)
    {
        var all = keyspaces.All.Where(HasPolicy).ToArray();
        writer.Write(all.Sum(static keyspace => FixedBytes + MeasureLists(keyspace.Layout) + MeasureLists(keyspace.FoundingLayout)));
        foreach (var keyspace in all)
        {
            writer.Write(keyspace.Id.Value);
            writer.Write((byte)keyspace.FewestVoters);
            Write(writer, keyspace.Layout);
            Write(writer, keyspace.FoundingLayout);
            Write(writer, keyspace.Rules);
        }
    }

    /// <exception cref="CorruptionException">A policy belongs to no keyspace.</exception>
    public static KeyspaceSet Read(BinaryReader reader, int length, KeyspaceSet keyspaces)
    {
        var all = keyspaces.All;
        for (var end = reader.BaseStream.Position + length; reader.BaseStream.Position < end;)
        {
            var id = new KeyspaceId(reader.ReadUInt32());
            var found = all.FirstOrDefault(keyspace => keyspace.Id == id) ?? throw TopologyCodec.Damage($"a policy of keyspace {id}, which does not exist");
            all = all.Replace(found, found with
            {
                FewestVoters = reader.ReadByte(),
                Layout = ReadLayout(reader),
                FoundingLayout = ReadLayout(reader),
                Rules = ReadRules(leaders: reader.ReadByte(), flags: reader.ReadByte(), reader)
            });
        }

        return keyspaces with { All = all };
    }

    public static void WriteDefault(BinaryWriter writer, (KeyspaceRules Rules, Epoch Changed) policy)
    {
        Write(writer, policy.Rules);
        FilePolicyCodec.WriteRules(writer, policy.Rules);
        writer.Write(policy.Changed.Value);
    }

    public static (KeyspaceRules Rules, Epoch Changed) ReadDefault(BinaryReader reader) =>
        (FilePolicyCodec.ReadRules(reader, ReadRules(leaders: reader.ReadByte(), flags: reader.ReadByte(), reader)), new Epoch(reader.ReadUInt64()));

    private static void Write(BinaryWriter writer, KeyspaceRules rules)
    {
        writer.Write(rules.FollowsCallers ? FollowsCallers : rules.HasAutomaticLeaders ? AutomaticLeaders : (byte)0);
        writer.Write((byte)((rules.AwaitsAllVoters ? AwaitsAllVotersFlag : 0) | (rules.ReadsLocally ? ReadsLocallyFlag : 0)));
        writer.Write((long)rules.DefaultTimeToLive.TotalMilliseconds);
        writer.Write((long)rules.HistoryAge.TotalMilliseconds);
        writer.Write(rules.HistoryBytes);
        writer.Write(rules.QuotaBytes);
        writer.Write(rules.QuotaRequests);
    }

    private static int MeasureLists(KeyspaceLayout layout) => sizeof(ushort) * (layout.Synchronous.Length + layout.Asynchronous.Length);

    private static void Write(BinaryWriter writer, KeyspaceLayout layout)
    {
        foreach (var list in new[] { layout.Synchronous, layout.Asynchronous })
        {
            writer.Write((byte)list.Length);
            foreach (var datacenter in list)
            {
                writer.Write(datacenter.Value);
            }
        }

        writer.Write(layout.Witness.Value);
    }

    private static KeyspaceLayout ReadLayout(BinaryReader reader) => new(ReadList(reader), ReadList(reader), new DatacenterId(reader.ReadUInt16()));

    private static ImmutableArray<DatacenterId> ReadList(BinaryReader reader) =>
        [.. Enumerable.Range(0, reader.ReadByte()).Select(_ => new DatacenterId(reader.ReadUInt16()))];

    private static KeyspaceRules ReadRules(byte leaders, byte flags, BinaryReader reader) => new()
    {
        FollowsCallers = leaders == FollowsCallers,
        HasAutomaticLeaders = leaders == AutomaticLeaders,
        AwaitsAllVoters = (flags & AwaitsAllVotersFlag) != 0,
        ReadsLocally = (flags & ReadsLocallyFlag) != 0,
        DefaultTimeToLive = TimeSpan.FromMilliseconds(reader.ReadInt64()),
        HistoryAge = TimeSpan.FromMilliseconds(reader.ReadInt64()),
        HistoryBytes = reader.ReadInt64(),
        QuotaBytes = reader.ReadInt64(),
        QuotaRequests = reader.ReadInt32(),
    };
}
