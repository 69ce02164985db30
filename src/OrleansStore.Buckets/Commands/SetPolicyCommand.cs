using OrleansStore.Buckets.Binary;

namespace OrleansStore.Buckets.Commands;

/// <summary>Puts a later policy of the keyspace in force. An earlier one changes nothing.</summary>
/// <remarks>From feature level 8, the slot bits follow the versioned directories in one byte, unless they are 0. Those have an even length.</remarks>
internal sealed class SetPolicyCommand(
    WallTime stamp, Epoch epoch, TimeSpan defaultTimeToLive, TimeSpan historyAge, long historyBytes, VersionRules versions = default, byte slotBits = 0)
    : BucketCommand(CommandKind.SetPolicy, stamp)
{
    private const int MaxSlotBits = 6;

    public int BodyBytes => (4 * sizeof(ulong)) + versions.Encode().Length + (slotBits > 0 ? 1 : 0);

    public byte SlotBits => slotBits;

    public VersionRules Versions => versions;

    public (Epoch Epoch, TimeSpan DefaultTimeToLive, TimeSpan HistoryAge, long HistoryBytes) Policy => (epoch, defaultTimeToLive, historyAge, historyBytes);

    public static SetPolicyCommand Read(ref SpanReader reader, WallTime stamp) => new(
        stamp, new Epoch(reader.ReadUInt64("epoch")), ReadTime(ref reader, "default time to live"), ReadTime(ref reader, "history age"),
        ReadNumber(ref reader, "history bytes", long.MaxValue),
        VersionRules.Decode(reader.Take(reader.Remaining & ~1, "versioned directories"))
            ?? throw new CorruptionException("A command has invalid versioned directories."),
        reader.Remaining == 0 ? (byte)0 : ReadSlotBits(ref reader));

    public void Write(ref SpanWriter writer)
    {
        writer.Write(epoch.Value);
        writer.Write((ulong)defaultTimeToLive.TotalMilliseconds);
        writer.Write((ulong)historyAge.TotalMilliseconds);
        writer.Write((ulong)historyBytes);
        writer.Write(versions.Encode());
        if (slotBits > 0)
        {
            writer.Write(slotBits);
        }
    }

    private static byte ReadSlotBits(ref SpanReader reader)
    {
        var bits = reader.ReadByte("slot bits");
        reader.Require(bits is > 0 and <= MaxSlotBits, "slot bits", bits);
        return bits;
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
