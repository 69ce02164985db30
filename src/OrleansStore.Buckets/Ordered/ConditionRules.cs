using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Ordered;

/// <summary>Evaluates a <see cref="StepCondition"/> without its alternatives.</summary>
internal static class ConditionRules
{
    /// <param name="condition">The condition.</param>
    /// <param name="records">The records of its range.</param>
    public static bool Holds(StepCondition condition, IEnumerable<PackedRecord> records) => condition.Field == ConditionField.Count

        // Counting one record beyond the operand is enough to decide the comparison.
        ? Matches(condition.Operator, records.Take((int)Math.Clamp(condition.Number, 0, int.MaxValue - 1) + 1).LongCount().CompareTo(condition.Number))
        : records.DefaultIfEmpty().All(record => Holds(condition, record));

    private static bool Holds(StepCondition condition, PackedRecord record)
    {
        if (condition.Field == ConditionField.Value)
        {
            return record.IsValid && Matches(condition.Operator, record.Value.Span.SequenceCompareTo(condition.Bytes.Span));
        }

        if (condition.Field == ConditionField.Lease)
        {
            return record.Lease == condition.Lease;
        }

        var number = !record.IsValid ? 0 : condition.Field switch
        {
            ConditionField.Version => record.Version,
            ConditionField.CreateRevision => record.CreateRevision.Value,
            ConditionField.ModifyRevision => record.ModifyRevision.Value,
            _ => unchecked((ulong)(record.Lease?.Value ?? 0)),
        };
        return Matches(condition.Operator, unchecked((long)number).CompareTo(condition.Number));
    }

    private static bool Matches(CompareOperator op, int order) => op switch
    {
        CompareOperator.Equal => order == 0,
        CompareOperator.NotEqual => order != 0,
        CompareOperator.Less => order < 0,
        _ => order > 0,
    };
}
