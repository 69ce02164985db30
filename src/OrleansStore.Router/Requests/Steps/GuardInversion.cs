namespace OrleansStore.Service.Requests.Steps;

/// <summary>Finds guards that hold only while another one fails, so that a second branch can be committed as a first one.</summary>
internal static class GuardInversion
{
    /// <summary>Returns the opposite of a guard; null if no guard states that, so that <see cref="ProbeOf"/> is needed.</summary>
    public static Guard[]? TryNegate(Guard guard)
    {
        var (key, field, number) = (guard.Key, guard.Field, guard.Number);
        var inverse = guard.Operator == CompareOperator.Equal ? CompareOperator.NotEqual : CompareOperator.Equal;
        Guard[]? opposite = guard switch
        {
            { Kind: GuardKind.Exists } => [Guard.NotExists(key)],
            { Kind: GuardKind.NotExists } => [Guard.Exists(key)],
            { Kind: GuardKind.RevisionIn } => [Guard.RevisionNotIn(key, guard.Revisions.AsSpan())],
            { Kind: GuardKind.RevisionNotIn } => [Guard.RevisionIn(key, guard.Revisions.AsSpan())],
            { Kind: not GuardKind.Compare } or { Field: CompareField.Value } => null,
            { Field: CompareField.Lease } => [Guard.CompareLease(key, inverse, guard.Lease)],
            { Operator: CompareOperator.Less } => number == 0 ? [] : [Guard.Compare(key, field, CompareOperator.Greater, number - 1)],
            { Operator: CompareOperator.Greater } => number == ulong.MaxValue ? [] : [Guard.Compare(key, field, CompareOperator.Less, number + 1)],
            _ => [Guard.Compare(key, field, inverse, number)],
        };
        return opposite is null ? null : Like(guard, opposite);
    }

    /// <summary>Returns a transaction that reads the keys of a guard if that fails.</summary>
    public static Transaction ProbeOf(Guard guard)
    {
        var read = guard.Kind != GuardKind.CompareRange ? Operation.Get(guard.Key)
            : guard.Range is { } range ? Operation.CountRange(range)
            : Operation.CountRange(guard.Key);
        return new Transaction([guard], [], [read.In(guard.Keyspace).As(guard.Role)], StoreLimits.MaxValueBytes);
    }

    /// <summary>Returns guards that hold while the keys of a guard are as its probe has found them.</summary>
    public static Guard[] Unchanged(Guard guard, WriteResult probe)
    {
        var read = probe.Steps[0];
        if (guard.Kind != GuardKind.CompareRange)
        {
            return Like(guard, [read.Records is [var record] ? Guard.RevisionIn(guard.Key, record.ModifyRevision) : Guard.NotExists(guard.Key)]);
        }

        Guard[] guards =
        [
            Guard.CompareRange(guard.Key, CompareField.Count, CompareOperator.Equal, (ulong)read.Number!.Value),
            Guard.CompareRange(guard.Key, CompareField.Revision, CompareOperator.Less, probe.Revision.Value + 1),
        ];
        return Like(guard, guard.Range is { } bounds ? [.. guards.Select(each => each.Over(bounds))] : guards);
    }

    private static Guard[] Like(Guard original, Guard[] guards) => [.. guards.Select(guard => guard.In(original.Keyspace).As(original.Role))];
}
