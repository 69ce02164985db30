using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Interceptors;

/// <summary>Adds the prefix of a namespace to the guards, operations and range bounds of requests.</summary>
internal static class NamespaceSteps
{
    public static Guard Qualify(this StoreNamespace space, Guard guard) => QualifyKey(space, guard).In(guard.Keyspace).As(guard.Role);

    /// <summary>Removes the prefix from a guard on one key.</summary>
    public static Guard Strip(this StoreNamespace space, Guard guard) => WithKey(guard, space.Strip(guard.Key));

    public static Operation Qualify(this StoreNamespace space, Operation operation) => QualifyKey(space, operation).In(operation.Keyspace);

    private static KeyRange Qualify(this StoreNamespace space, KeyRange range) => KeyRange.Of(
        range.Namespace, space.Prefix, space.StartAt(range.Start), range.End.IsEmpty ? default : space.Bound(range.End, StoreLimits.MaxKeyBytes + 1));

    // A key equal to the prefix is outside the namespace, whose keys have at least one more byte.
    public static byte[] StartAt(this StoreNamespace space, ReadOnlyMemory<byte> start) =>
        start.IsEmpty ? space.Join([0]) : space.Bound(start, StoreLimits.MaxKeyBytes + 1);

    private static Guard QualifyKey(StoreNamespace space, Guard guard)
    {
        if (guard.Range is { } range)
        {
            return guard.Over(space.Qualify(range));
        }

        if (guard.Kind == GuardKind.HoldsLock)
        {
            // The token already contains the full name of the lock.
            return guard;
        }

        return WithKey(guard, space.Qualify(guard.Key));
    }

    private static Guard WithKey(Guard guard, StoreKey key) => guard.Kind switch
    {
        GuardKind.Exists => Guard.Exists(key),
        GuardKind.NotExists => Guard.NotExists(key),
        GuardKind.RevisionIn => Guard.RevisionIn(key, guard.Revisions.AsSpan()),
        GuardKind.RevisionNotIn => Guard.RevisionNotIn(key, guard.Revisions.AsSpan()),
        GuardKind.ValueEquals => Guard.ValueEquals(key, guard.Value),
        GuardKind.Compare when guard.Field == CompareField.Value => Guard.Compare(key, guard.Operator, guard.Value),
        GuardKind.Compare when guard.Field == CompareField.Lease => Guard.CompareLease(key, guard.Operator, guard.Lease),
        GuardKind.Compare => Guard.Compare(key, guard.Field, guard.Operator, guard.Number),
        GuardKind.CompareRange when guard.Field == CompareField.Value => Guard.CompareRange(key, guard.Operator, guard.Value),
        GuardKind.CompareRange when guard.Field == CompareField.Lease => Guard.CompareRangeLease(key, guard.Operator, guard.Lease),
        GuardKind.CompareRange => Guard.CompareRange(key, guard.Field, guard.Operator, guard.Number),
        _ => throw new ArgumentException($"A guard of kind {guard.Kind} cannot be used in a namespace.", nameof(guard)),
    };

    private static Operation QualifyKey(StoreNamespace space, Operation operation) => operation.Kind == OperationKind.Lock
        ? throw new ArgumentException($"An operation of kind {operation.Kind} cannot be used in a namespace.", nameof(operation))
        : operation.Range is { } range ? operation.Over(space.Qualify(range))
        : operation.Key.Namespace.BelongsToFiles ? space.Qualify(operation.ToStep()).ToOperation()
        : operation.WithKey(space.Qualify(operation.Key));

    // An upload already has its whole path.
    private static FileStep Qualify(this StoreNamespace space, FileStep step) => step switch
    {
        FileStep.Move move => new FileStep.Move(FileScope.CheckPath(space.PathPrefix + move.Source), FileScope.CheckPath(space.PathPrefix + move.Target)),
        FileStep.Delete delete => new FileStep.Delete(FileScope.CheckPath(space.PathPrefix + delete.Path)),
        _ => step,
    };

    public static byte[] Bound(this StoreNamespace space, ReadOnlyMemory<byte> bytes, int maxBytes)
    {
        var limit = maxBytes - space.Prefix.Length;
        return bytes.Length <= limit
            ? space.Join(bytes.Span)
            : throw new ArgumentException($"The prefix or range bound has {bytes.Length} bytes, but this namespace allows at most {limit}.", nameof(bytes));
    }
}
