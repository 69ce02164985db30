using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;

namespace OrleansStore.Buckets.Identity;

/// <summary>Encodes the remembered result of an ordered transaction. The records that it returned are not stored; a retry reads them again.</summary>
/// <remarks>
/// <code>
/// little-endian
/// result   has changed 1 | steps
/// steps    count 2 | step each
/// step     outcome 1, plus 32 if a count follows, 64 if there was more, 128 if the step sees changes | [count 4, above 0] | Then, Otherwise: steps
/// </code>
/// </remarks>
internal static class OrderedAnswerCodec
{
    /// <summary>The maximum size of an encoded result, in bytes.</summary>
    public const int MaxBytes = 1 + sizeof(ushort) + (OrderedTransaction.MaxSteps * (1 + sizeof(uint)));

    private const byte HasCount = 32;
    private const byte HasMore = 64;
    private const byte SeesChanges = 128;

    public static int Measure(OrderedResult result) => 1 + Measure(result.Steps);

    public static void Write(ref SpanWriter writer, OrderedResult result)
    {
        writer.Write((byte)(result.HasChanged ? 1 : 0));
        Write(ref writer, result.Steps);
    }

    /// <exception cref="CorruptionException">The bytes are not a valid result.</exception>
    public static OrderedResult Read(ref SpanReader reader)
    {
        var hasChanged = reader.ReadByte("has changed");
        reader.Require(hasChanged <= 1, "has changed", hasChanged);
        return new OrderedResult(ReadSteps(ref reader, depth: 0)) { HasChanged = hasChanged == 1, LacksRecords = true };
    }

    private static bool IsBranch(StepOutcome outcome) => outcome is StepOutcome.Then or StepOutcome.Otherwise;

    private static int Measure(ImmutableArray<OrderedStepResult> steps)
    {
        var bytes = sizeof(ushort);
        foreach (var step in steps)
        {
            bytes += 1 + (step.Count == 0 ? 0 : sizeof(uint)) + (IsBranch(step.Outcome) ? Measure(step.Steps) : 0);
        }

        return bytes;
    }

    private static void Write(ref SpanWriter writer, ImmutableArray<OrderedStepResult> steps)
    {
        writer.Write((ushort)steps.Length);
        foreach (var step in steps)
        {
            writer.Write((byte)((byte)step.Outcome | (step.Count == 0 ? 0 : HasCount) | (step.HasMore ? HasMore : 0) | (step.SeesChanges ? SeesChanges : 0)));
            if (step.Count != 0)
            {
                writer.Write((uint)step.Count);
            }

            if (IsBranch(step.Outcome))
            {
                Write(ref writer, step.Steps);
            }
        }
    }

    private static ImmutableArray<OrderedStepResult> ReadSteps(ref SpanReader reader, int depth)
    {
        var count = reader.ReadUInt16("step count");
        reader.Require(count <= OrderedTransaction.MaxSteps && (count == 0 || depth <= OrderedTransaction.MaxDepth), "step count", count);
        var steps = ImmutableArray.CreateBuilder<OrderedStepResult>(count);
        for (var i = 0; i < count; i++)
        {
            var mark = reader.ReadByte("step outcome");
            var outcome = (StepOutcome)(mark & (HasCount - 1));
            reader.Require(Enum.IsDefined(outcome), "step outcome", mark);
            steps.Add(new OrderedStepResult(outcome)
            {
                Count = (mark & HasCount) == 0 ? 0 : reader.ReadLength("count", 1, int.MaxValue),
                HasMore = (mark & HasMore) != 0,
                SeesChanges = (mark & SeesChanges) != 0,
                Steps = IsBranch(outcome) ? ReadSteps(ref reader, depth + 1) : [],
            });
        }

        return steps.MoveToImmutable();
    }
}
