using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;

namespace OrleansStore.Buckets.Commands;

/// <summary>Replaces the list of replicas that may lack the records.</summary>
internal sealed class SetLogOnlyReplicasCommand(WallTime stamp, ReplicaId witness, LogIndex held, ImmutableArray<ReplicaId> unfilled)
    : BucketCommand(CommandKind.SetStateless, stamp)
{
    public const int MaxBodyBytes = FixedBytes + (sizeof(ulong) * ushort.MaxValue);

    private const int FixedBytes = (2 * sizeof(ulong)) + sizeof(ushort);

    public (ReplicaId Witness, LogIndex Held, ImmutableArray<ReplicaId> Unfilled) Members => (witness, held, unfilled);

    public int BodyBytes => FixedBytes + (sizeof(ulong) * unfilled.Length);

    public static SetLogOnlyReplicasCommand Read(ref SpanReader reader, WallTime stamp)
    {
        var (witness, held) = (new ReplicaId(reader.ReadUInt64("witness")), new LogIndex(reader.ReadUInt64("held index")));
        var unfilled = ImmutableArray.CreateBuilder<ReplicaId>();
        for (var count = reader.ReadUInt16("count of unfilled replicas"); count > 0; count--)
        {
            unfilled.Add(new ReplicaId(reader.ReadUInt64("unfilled replica")));
        }

        return new(stamp, witness, held, unfilled.ToImmutable());
    }

    public void Write(ref SpanWriter writer)
    {
        writer.Write(witness.Value);
        writer.Write(held.Value);
        writer.Write(checked((ushort)unfilled.Length));
        foreach (var replica in unfilled)
        {
            writer.Write(replica.Value);
        }
    }
}
