using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Commands;

/// <summary>Puts a later policy of the keyspace in force. An earlier one changes nothing.</summary>
internal sealed class SetPolicyCommand(WallTime stamp, BucketPolicy policy) : BucketCommand(CommandKind.SetPolicy, stamp)
{
    public const int BodyBytes = 4 * sizeof(ulong);

    public BucketPolicy Policy => policy;

    public static SetPolicyCommand Read(ref SpanReader reader, WallTime stamp) => new(stamp, new BucketPolicy(
        new Epoch(reader.ReadUInt64("epoch")), ReadTime(ref reader, "default time to live"), ReadTime(ref reader, "history age"),
        ReadNumber(ref reader, "history bytes", long.MaxValue)));

    public void Write(ref SpanWriter writer)
    {
        writer.Write(policy.Epoch.Value);
        writer.Write((ulong)policy.DefaultTimeToLive.TotalMilliseconds);
        writer.Write((ulong)policy.HistoryAge.TotalMilliseconds);
        writer.Write((ulong)policy.HistoryBytes);
    }

    private static TimeSpan ReadTime(ref SpanReader reader, string field) =>
        TimeSpan.FromMilliseconds(ReadNumber(ref reader, field, (long)StoreLimits.MaxTimeToLive.TotalMilliseconds));

    private static long ReadNumber(ref SpanReader reader, string field, long max)
    {
        var number = reader.ReadUInt64(field);
        reader.Require(number <= (ulong)max, field, (long)number);
        return (long)number;
    }
}
