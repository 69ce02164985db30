using System.Collections.Immutable;

namespace OrleansStore.Service.Wire;

/// <summary>Encodes and decodes the results of the steps of an ordered transaction.</summary>
/// <remarks>
/// <code>
/// v = varint (PayloadHeader)
/// result   options 1: bit 0 has changed, bit 1 lacks records, others 0 | compaction mark v | steps
/// steps    count v (0..1,024) | step each
/// step     outcome 1 | options 1: bit 0 there was more, bit 1 sees changes, others 0 | count v | record count v, records (RecordCodec) | steps
/// </code>
/// </remarks>
internal static class OrderedResultCodec
{
    private const byte HasChanged = 1;
    private const byte LacksRecords = 2;
    private const byte HasMore = 1;
    private const byte SeesChanges = 2;
    private const int MaxRecords = OrderedTransaction.MaxResultBytes / OrderedTransaction.ResultRecordOverheadBytes;

    public static void Write(ref WireWriter writer, OrderedResult result)
    {
        writer.Byte((byte)((result.HasChanged ? HasChanged : 0) | (result.LacksRecords ? LacksRecords : 0)));
        writer.Varint(result.CompactionMark.Value);
        Write(ref writer, result.Steps);
    }

    public static OrderedResult Read(ref WireReader reader)
    {
        var options = reader.Options("result options", HasChanged | LacksRecords);
        var mark = new Revision(reader.Varint("compaction mark"));
        return new OrderedResult(ReadSteps(ref reader, depth: 0))
        {
            HasChanged = (options & HasChanged) != 0,
            LacksRecords = (options & LacksRecords) != 0,
            CompactionMark = mark,
        };
    }

    private static void Write(ref WireWriter writer, ImmutableArray<OrderedStepResult> steps)
    {
        writer.Varint((uint)steps.Length);
        foreach (var step in steps)
        {
            writer.Byte((byte)step.Outcome);
            writer.Byte((byte)((step.HasMore ? HasMore : 0) | (step.SeesChanges ? SeesChanges : 0)));
            writer.Varint((ulong)step.Count);
            writer.Varint((uint)step.Records.Length);
            foreach (var record in step.Records)
            {
                RecordCodec.Write(ref writer, record);
            }

            Write(ref writer, step.Steps);
        }
    }

    private static ImmutableArray<OrderedStepResult> ReadSteps(ref WireReader reader, int depth)
    {
        var count = reader.Count("step count", 0, depth <= OrderedTransaction.MaxDepth ? OrderedTransaction.MaxSteps : 0);
        if (count == 0)
        {
            return [];
        }

        var steps = ImmutableArray.CreateBuilder<OrderedStepResult>(count);
        for (var i = 0; i < count; i++)
        {
            var outcome = (StepOutcome)reader.Enum("step outcome", (byte)StepOutcome.TooLarge);
            var options = reader.Options("step options", HasMore | SeesChanges);
            steps.Add(new OrderedStepResult(outcome)
            {
                HasMore = (options & HasMore) != 0,
                SeesChanges = (options & SeesChanges) != 0,
                Count = reader.Count("count", 0, int.MaxValue),
                Records = ReadRecords(ref reader),
                Steps = ReadSteps(ref reader, depth + 1),
            });
        }

        return steps.MoveToImmutable();
    }

    private static ImmutableArray<StoreRecord> ReadRecords(ref WireReader reader)
    {
        var count = reader.Count("record count", 0, MaxRecords);
        if (count == 0)
        {
            return [];
        }

        var records = ImmutableArray.CreateBuilder<StoreRecord>(count);
        for (var i = 0; i < count; i++)
        {
            records.Add(RecordCodec.Read(ref reader));
        }

        return records.MoveToImmutable();
    }
}
