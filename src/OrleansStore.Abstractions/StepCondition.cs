namespace OrleansStore;

/// <summary>A condition of an <see cref="OrderedStep"/>. It holds if it is true for every record of its range. Immutable.</summary>
/// <remarks>
/// The rules are those of etcd. Numbers are signed. A range without records counts as one missing key, whose numbers are 0, which has no lease, and for which
/// every comparison of the value is false.
/// </remarks>
internal sealed class StepCondition
{
    private StepCondition(KeyRange range, ConditionField field, CompareOperator op)
    {
        if (!Enum.IsDefined(op))
        {
            throw new ArgumentException($"{op} is not a comparison operator.", nameof(op));
        }

        (Range, Field, Operator) = (range, field, op);
    }

    public KeyRange Range { get; }

    public ConditionField Field { get; }

    public CompareOperator Operator { get; }

    /// <summary>The operand of a numeric field.</summary>
    public long Number { get; private init; }

    /// <summary>The operand of <see cref="ConditionField.Value"/>.</summary>
    public ReadOnlyMemory<byte> Bytes { get; private init; }

    /// <summary>The operand of <see cref="ConditionField.Lease"/>; null for no lease.</summary>
    public LeaseId? Lease { get; private init; }

    /// <summary>The condition that is tried if this comparison is false; null if there is none.</summary>
    public StepCondition? Alternative { get; private set; }

    public static StepCondition Version(KeyRange range, CompareOperator op, long number) => OfNumber(range, ConditionField.Version, op, number);

    public static StepCondition Version(StoreKey key, CompareOperator op, long number) => Version(KeyRange.Of(key), op, number);

    public static StepCondition CreateRevision(KeyRange range, CompareOperator op, long number) => OfNumber(range, ConditionField.CreateRevision, op, number);

    public static StepCondition CreateRevision(StoreKey key, CompareOperator op, long number) => CreateRevision(KeyRange.Of(key), op, number);

    public static StepCondition ModifyRevision(KeyRange range, CompareOperator op, long number) => OfNumber(range, ConditionField.ModifyRevision, op, number);

    public static StepCondition ModifyRevision(StoreKey key, CompareOperator op, long number) => ModifyRevision(KeyRange.Of(key), op, number);

    public static StepCondition LeaseNumber(KeyRange range, CompareOperator op, long number) => OfNumber(range, ConditionField.LeaseNumber, op, number);

    public static StepCondition LeaseNumber(StoreKey key, CompareOperator op, long number) => LeaseNumber(KeyRange.Of(key), op, number);

    /// <summary>Compares values byte by byte. The operand is not copied.</summary>
    /// <exception cref="ArgumentException">The operand is longer than <see cref="StoreLimits.MaxValueBytes"/>.</exception>
    public static StepCondition Value(KeyRange range, CompareOperator op, ReadOnlyMemory<byte> value) => value.Length <= StoreLimits.MaxValueBytes
        ? new(range, ConditionField.Value, op) { Bytes = value }
        : throw new ArgumentException($"The value has {value.Length} bytes; at most {StoreLimits.MaxValueBytes} are allowed.", nameof(value));

    /// <inheritdoc cref="Value(KeyRange, CompareOperator, ReadOnlyMemory{byte})"/>
    public static StepCondition Value(StoreKey key, CompareOperator op, ReadOnlyMemory<byte> value) => Value(KeyRange.Of(key), op, value);

    /// <summary>Holds if the records belong to a lease or, for null, to none.</summary>
    public static StepCondition LeaseIs(KeyRange range, LeaseId? lease) => new(range, ConditionField.Lease, CompareOperator.Equal) { Lease = lease };

    /// <inheritdoc cref="LeaseIs(KeyRange, LeaseId?)"/>
    public static StepCondition LeaseIs(StoreKey key, LeaseId? lease) => LeaseIs(KeyRange.Of(key), lease);

    /// <summary>Compares the number of records in a range.</summary>
    public static StepCondition Count(KeyRange range, CompareOperator op, long number) => OfNumber(range, ConditionField.Count, op, number);

    public static StepCondition Exists(StoreKey key) => Version(key, CompareOperator.Greater, 0);

    public static StepCondition Missing(StoreKey key) => Version(key, CompareOperator.Equal, 0);

    /// <summary>Compares a numeric field.</summary>
    /// <exception cref="ArgumentException">The field is not a number.</exception>
    public static StepCondition OfNumber(KeyRange range, ConditionField field, CompareOperator op, long number) =>
        field is (>= ConditionField.Version and <= ConditionField.LeaseNumber) or ConditionField.Count
            ? new(range, field, op) { Number = number }
            : throw new ArgumentException($"{field} is not a numeric field.", nameof(field));

    /// <summary>Returns a condition that holds if this one or the other one does.</summary>
    public StepCondition Or(StepCondition other)
    {
        ArgumentNullException.ThrowIfNull(other);
        var either = (StepCondition)MemberwiseClone();
        either.Alternative = Alternative?.Or(other) ?? other;
        return either;
    }
}
