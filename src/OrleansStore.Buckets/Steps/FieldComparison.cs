using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Steps;

/// <summary>Compares a field of records with an operand. Guards and the conditions of ordered steps both decode to it.</summary>
internal readonly record struct FieldComparison(ConditionField Field, CompareOperator Operator, Int128 Number, ReadOnlyMemory<byte> Bytes, LeaseId? Lease)
{
    // In etcd, an empty range counts as one missing key, and no comparison of a missing value holds.
    private bool FollowsEtcd { get; init; }

    /// <summary>Decodes a condition without its alternatives.</summary>
    public static FieldComparison Of(StepCondition condition) =>
        new(condition.Field, condition.Operator, condition.Number, condition.Bytes, condition.Lease) { FollowsEtcd = true };

    public static FieldComparison Of(Guard guard)
    {
        var field = guard.Field switch
        {
            CompareField.CreateRevision => ConditionField.CreateRevision,
            CompareField.Revision => ConditionField.ModifyRevision,
            CompareField.Version => ConditionField.Version,
            CompareField.Value => ConditionField.Value,
            CompareField.Count => ConditionField.Count,
            _ => ConditionField.Lease,
        };
        return new(field, guard.Operator, guard.Number, guard.Value, guard.Lease);
    }

    public bool Holds(IEnumerable<PackedRecord> range) => Field == ConditionField.Count

        // Counting one record beyond the operand is enough to decide the comparison.
        ? MatchesNumber(range.Take((int)Int128.Clamp(Number, 0, int.MaxValue - 1) + 1).Count())
        : (FollowsEtcd ? range.DefaultIfEmpty() : range).All(Holds);

    /// <param name="record">The record. It is not valid if the key has none.</param>
    public bool Holds(PackedRecord record) => Field switch
    {
        ConditionField.Lease => Matches(record.Lease == Lease ? 0 : 1),
        ConditionField.Value when record.IsValid => Matches(record.Value.Span.SequenceCompareTo(Bytes.Span)),
        ConditionField.Value => !FollowsEtcd && Operator == CompareOperator.NotEqual,
        _ when !record.IsValid => MatchesNumber(0),
        ConditionField.Version => MatchesNumber(record.Version),
        ConditionField.CreateRevision => MatchesNumber(record.CreateRevision.Value),
        ConditionField.ModifyRevision => MatchesNumber(record.ModifyRevision.Value),
        _ => MatchesNumber(unchecked((long)(record.Lease?.Value ?? 0))),
    };

    public bool MatchesNumber(Int128 stored) => Matches(stored.CompareTo(Number));

    private bool Matches(int order) => Operator switch
    {
        CompareOperator.Equal => order == 0,
        CompareOperator.NotEqual => order != 0,
        CompareOperator.Less => order < 0,
        _ => order > 0,
    };
}
