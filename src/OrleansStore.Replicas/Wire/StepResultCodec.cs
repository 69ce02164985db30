using System.Collections.Immutable;

namespace OrleansStore.Service.Wire;

/// <summary>Encodes and decodes the result of a transaction step. <see cref="ResultCodec"/> documents the layout.</summary>
internal static class StepResultCodec
{
    private const byte WithNumber = 1;
    private const byte HasMore = 2;
    private const byte IsCompacted = 4;

    public static void Write(ref WireWriter writer, StepResult step)
    {
        writer.Byte((byte)((step.Number is null ? 0 : WithNumber) | (step.HasMore ? HasMore : 0) | (step.IsCompacted ? IsCompacted : 0)));
        if (step.Number is { } number)
        {
            writer.Fixed64((ulong)number);
        }

        writer.Varint((uint)step.Records.Length);
        foreach (var record in step.Records)
        {
            RecordCodec.Write(ref writer, record);
        }
    }

    public static StepResult Read(ref WireReader reader, OperationOutcome outcome)
    {
        var options = reader.Options("step options", WithNumber | HasMore | IsCompacted);
        long? number = (options & WithNumber) == 0 ? null : (long)reader.Fixed64("number");
        reader.Require(outcome is not (OperationOutcome.Incremented or OperationOutcome.RangeDeleted) || number is not null, "step options", options);
        var count = reader.Count("record count", 0, StoreLimits.MaxReadRecords);
        var records = ImmutableArray.CreateBuilder<StoreRecord>(count);
        for (var i = 0; i < count; i++)
        {
            records.Add(RecordCodec.Read(ref reader));
        }

        return new StepResult
        {
            Records = records.MoveToImmutable(),
            Number = number,
            HasMore = (options & HasMore) != 0,
            IsCompacted = (options & IsCompacted) != 0
        };
    }
}
