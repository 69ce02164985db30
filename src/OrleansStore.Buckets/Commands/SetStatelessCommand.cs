using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Commands;

/// <summary>Replaces the list of replicas that may lack the records.</summary>
internal sealed class SetStatelessCommand(WallTime stamp, StatelessMembers members) : BucketCommand(CommandKind.SetStateless, stamp)
{
    public const int MaxBodyBytes = FixedBytes + (sizeof(ulong) * ushort.MaxValue);

    private const int FixedBytes = (2 * sizeof(ulong)) + sizeof(ushort);

    public StatelessMembers Members => members;

    public int BodyBytes => FixedBytes + (sizeof(ulong) * members.Unfilled.Length);

    public static SetStatelessCommand Read(ref SpanReader reader, WallTime stamp)
    {
        var (witness, held) = (new ReplicaId(reader.ReadUInt64("witness")), new LogIndex(reader.ReadUInt64("held index")));
        var unfilled = ImmutableArray.CreateBuilder<ReplicaId>();
        for (var count = reader.ReadUInt16("count of unfilled replicas"); count > 0; count--)
        {
            unfilled.Add(new ReplicaId(reader.ReadUInt64("unfilled replica")));
        }

        return new(stamp, new StatelessMembers(witness, held, unfilled.ToImmutable()));
    }

    public void Write(ref SpanWriter writer)
    {
        writer.Write(members.Witness.Value);
        writer.Write(members.Held.Value);
        writer.Write(checked((ushort)members.Unfilled.Length));
        foreach (var replica in members.Unfilled)
        {
            writer.Write(replica.Value);
        }
    }
}
