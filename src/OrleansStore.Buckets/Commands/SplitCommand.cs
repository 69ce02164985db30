using OrleansStore.Buckets.Binary;
using OrleansStore.Consensus;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Commands;

/// <summary>Gives half of a bucket's keys to its child. The state ignores it: a replica replaces its state with one half instead.</summary>
/// <param name="stamp">The leader's time. It is not applied, so that nothing expires.</param>
/// <param name="range">The hashes of the bucket before the split.</param>
internal sealed class SplitCommand(WallTime stamp, HashRange range) : BucketCommand(CommandKind.Split, stamp)
{
    public const int BodyBytes = 6;

    public HashRange Range => range;

    public static bool IsIn(in Entry entry) => entry is { Type: EntryType.Normal, Data.Span: [_, (byte)CommandKind.Split, ..] };

    public static SplitCommand Read(ref SpanReader reader, WallTime stamp)
    {
        var range = new HashRange(reader.ReadUInt32("bucket"), reader.ReadByte("founding bits"), reader.ReadByte("splits"));
        reader.Require(range is { IsValid: true, Child.IsValid: true }, "bucket", range.Number);
        return new SplitCommand(stamp, range);
    }

    public void Write(ref SpanWriter writer)
    {
        writer.Write(range.Number);
        writer.Write(range.FoundingBits);
        writer.Write(range.Splits);
    }
}
