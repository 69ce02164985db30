using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Steps;

/// <summary>Evaluates compare guards against records.</summary>
internal static class Compares
{
    public static bool Hold(RecordReader records, Guard guard)
    {
        if (guard.Kind == GuardKind.Compare)
        {
            return Holds(guard, records.TryGet(guard.Key, out var record) ? record : default);
        }

        var range = records.Range(guard.Key);
        return guard.Field == CompareField.Count

            // Counting one record beyond the operand is enough to decide the comparison.
            ? Holds(guard.Operator, ((ulong)range.Take((int)guard.Number + 1).Count()).CompareTo(guard.Number))
            : range.All(record => Holds(guard, record));
    }

    private static bool Holds(Guard guard, PackedRecord record)
    {
        if (guard.Field == CompareField.Value)
        {
            return record.IsValid ? Holds(guard.Operator, record.Value.Span.SequenceCompareTo(guard.Value.Span)) : guard.Operator == CompareOperator.NotEqual;
        }

        if (guard.Field == CompareField.Lease)
        {
            var lease = record is { IsValid: true, Owner: { Kind: RecordOwnerKind.Lease } owner } ? new LeaseId(owner.Id) : (LeaseId?)null;
            return lease == guard.Lease == (guard.Operator == CompareOperator.Equal);
        }

        var number = !record.IsValid ? 0 : guard.Field switch
        {
            CompareField.CreateRevision => record.CreateRevision.Value,
            CompareField.Revision => record.ModifyRevision.Value,
            _ => record.Version,
        };
        return Holds(guard.Operator, number.CompareTo(guard.Number));
    }

    private static bool Holds(CompareOperator op, int order) => op switch
    {
        CompareOperator.Equal => order == 0,
        CompareOperator.NotEqual => order != 0,
        CompareOperator.Less => order < 0,
        _ => order > 0,
    };
}
