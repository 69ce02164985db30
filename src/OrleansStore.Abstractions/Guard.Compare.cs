using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace OrleansStore;

/// <content>Comparisons. If an older kind of guard is equivalent, that kind is created, so that every release understands it.</content>
public sealed partial class Guard
{
    /// <summary>The field that a comparison tests; the default value for other kinds of guard.</summary>
    public CompareField Field { get; private init; }

    /// <summary>The operator of a comparison; the default value for other kinds of guard.</summary>
    public CompareOperator Operator { get; private init; }

    /// <summary>The operand of a numeric comparison; 0 for other kinds of guard.</summary>
    public ulong Number { get; private init; }

    /// <summary>The keys of a guard that was created for a <see cref="KeyRange"/>; null for a key or a prefix. <see cref="Key"/> is then its start.</summary>
    public KeyRange? Range { get; private set; }

    /// <summary>The keys that the guard covers, whether it names a key, a prefix or a range.</summary>
    internal KeyRange Keys => Range ?? (Kind == GuardKind.CompareRange ? KeyRange.Of(Key.Namespace, Key.Bytes) : KeyRange.Of(Key));

    /// <summary>Creates a guard that compares a numeric field of the key's record with a number. The fields of a missing record are 0.</summary>
    /// <param name="key">The key.</param>
    /// <param name="field">
    /// Any but <see cref="CompareField.Value"/>, <see cref="CompareField.Count"/> and <see cref="CompareField.Lease"/>.
    /// </param>
    /// <param name="op">The comparison operator.</param>
    /// <param name="number">The number to compare with.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Guard Compare(StoreKey key, CompareField field, CompareOperator op, ulong number)
    {
        Check(op);
        return (field, op, number) switch
        {
            (CompareField.Schema or CompareField.Holders, _, _) =>
                new Guard(GuardKind.Compare, key, [], default) { Field = field, Operator = op, Number = number },
            (not (CompareField.CreateRevision or CompareField.Revision or CompareField.Version), _, _) =>
                throw new ArgumentOutOfRangeException(nameof(field), field, "The field is not a numeric field of a record."),
            (_, CompareOperator.Equal, 0) or (_, CompareOperator.Less, 1) => NotExists(key),
            (_, CompareOperator.NotEqual or CompareOperator.Greater, 0) => Exists(key),
            (CompareField.Revision, CompareOperator.Equal, _) => RevisionIn(key, new Revision(number)),
            (CompareField.Revision, CompareOperator.NotEqual, _) => RevisionNotIn(key, new Revision(number)),
            _ => new Guard(GuardKind.Compare, key, [], default) { Field = field, Operator = op, Number = number },
        };
    }

    /// <summary>Creates a guard that compares the value of the key's record with another value, byte by byte.</summary>
    /// <param name="key">The key. If it has no record, only <see cref="CompareOperator.NotEqual"/> holds.</param>
    /// <param name="op">The comparison operator.</param>
    /// <param name="value">As for <see cref="ValueEquals(StoreKey, ReadOnlyMemory{byte})"/>.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Guard Compare(StoreKey key, CompareOperator op, ReadOnlyMemory<byte> value)
    {
        Check(op);
        var equal = ValueEquals(key, value);
        return op == CompareOperator.Equal ? equal : new Guard(GuardKind.Compare, key, [], value) { Field = CompareField.Value, Operator = op };
    }

    /// <summary>Creates a guard that compares a numeric field of every record in a range, or the number of records, with a number.</summary>
    /// <param name="prefix">The key prefix of the range. It must contain the partition key, so that all keys are in one bucket.</param>
    /// <param name="field">Any but <see cref="CompareField.Value"/> and <see cref="CompareField.Lease"/>.</param>
    /// <param name="op">The comparison operator.</param>
    /// <param name="number">The number to compare with; for <see cref="CompareField.Count"/> at most <see cref="StoreLimits.MaxRangeRecords"/>.</param>
    /// <remarks>
    /// An empty range has a <see cref="CompareField.Count"/> of 0 and satisfies every other comparison. A comparison of revisions does not detect deleted
    /// records, so also compare the count to check that a range is unchanged.
    /// </remarks>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Guard CompareRange(StoreKey prefix, CompareField field, CompareOperator op, ulong number)
    {
        Check(op);
        if (field is < CompareField.CreateRevision or > CompareField.Count or CompareField.Value)
        {
            throw new ArgumentOutOfRangeException(nameof(field), field, "The field is not a numeric field of a range.");
        }

        if (field == CompareField.Count)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(number, (ulong)StoreLimits.MaxRangeRecords);
        }

        return new Guard(GuardKind.CompareRange, prefix, [], default) { Field = field, Operator = op, Number = number };
    }

    /// <summary>Creates a guard that compares the value of every record in a range with another value.</summary>
    /// <param name="prefix">As for <see cref="CompareRange(StoreKey, CompareField, CompareOperator, ulong)"/>.</param>
    /// <param name="op">The comparison operator.</param>
    /// <param name="value">As for <see cref="ValueEquals(StoreKey, ReadOnlyMemory{byte})"/>.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Guard CompareRange(StoreKey prefix, CompareOperator op, ReadOnlyMemory<byte> value)
    {
        Check(op);
        return new Guard(GuardKind.CompareRange, prefix, [], ValueEquals(prefix, value).Value) { Field = CompareField.Value, Operator = op };
    }

    /// <summary>Creates a guard that compares the lease of the key's record with a given lease.</summary>
    /// <param name="key">The key.</param>
    /// <param name="op"><see cref="CompareOperator.Equal"/> or <see cref="CompareOperator.NotEqual"/>.</param>
    /// <param name="lease">The lease, or null for no lease. A missing record has no lease.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Guard CompareLease(StoreKey key, CompareOperator op, LeaseId? lease) =>
        new(GuardKind.Compare, key, [], BytesOf(op, lease)) { Field = CompareField.Lease, Operator = op };

    /// <summary>Creates a guard that compares the lease of every record in a range with a given lease.</summary>
    /// <param name="prefix">As for <see cref="CompareRange(StoreKey, CompareField, CompareOperator, ulong)"/>.</param>
    /// <param name="op">As for <see cref="CompareLease(StoreKey, CompareOperator, LeaseId?)"/>.</param>
    /// <param name="lease">The lease; null for none.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Guard CompareRangeLease(StoreKey prefix, CompareOperator op, LeaseId? lease) =>
        new(GuardKind.CompareRange, prefix, [], BytesOf(op, lease)) { Field = CompareField.Lease, Operator = op };

    /// <summary>As <see cref="CompareRange(StoreKey, CompareField, CompareOperator, ulong)"/>, for the records between two keys.</summary>
    /// <remarks><see cref="Transaction"/> describes what a transaction with such a range needs.</remarks>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    [OverloadResolutionPriority(-2)]
    public static Guard CompareRange(KeyRange range, CompareField field, CompareOperator op, ulong number) =>
        CompareRange(range.FirstKey, field, op, number).Over(range);

    /// <summary>As <see cref="CompareRange(StoreKey, CompareOperator, ReadOnlyMemory{byte})"/>, for the records between two keys.</summary>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    [OverloadResolutionPriority(-2)]
    public static Guard CompareRange(KeyRange range, CompareOperator op, ReadOnlyMemory<byte> value) => CompareRange(range.FirstKey, op, value).Over(range);

    /// <summary>As <see cref="CompareRangeLease(StoreKey, CompareOperator, LeaseId?)"/>, for the records between two keys.</summary>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    [OverloadResolutionPriority(-2)]
    public static Guard CompareRangeLease(KeyRange range, CompareOperator op, LeaseId? lease) => CompareRangeLease(range.FirstKey, op, lease).Over(range);

    /// <summary>The operand of a <see cref="CompareField.Lease"/> comparison; null for no lease and for other kinds of guard.</summary>
    public LeaseId? Lease => Field == CompareField.Lease && !Value.IsEmpty ? new LeaseId(BinaryPrimitives.ReadUInt128BigEndian(Value.Span)) : null;

    /// <summary>Returns a copy of a comparison of a range that covers other keys.</summary>
    internal Guard Over(KeyRange range)
    {
        var moved = (Guard)MemberwiseClone();
        (moved.Key, moved.Range) = (range.FirstKey, range);
        return moved;
    }

    private static byte[] BytesOf(CompareOperator op, LeaseId? lease)
    {
        if (op is not (CompareOperator.Equal or CompareOperator.NotEqual))
        {
            throw new ArgumentOutOfRangeException(nameof(op), op, "Leases can only be compared for equality, because they have no order.");
        }

        var bytes = new byte[lease is null ? 0 : 16];
        if (lease is { } id)
        {
            BinaryPrimitives.WriteUInt128BigEndian(bytes, id.Value);
        }

        return bytes;
    }

    private static void Check(CompareOperator op)
    {
        if (op is < CompareOperator.Equal or > CompareOperator.Greater)
        {
            throw new ArgumentOutOfRangeException(nameof(op), op, "The comparison operator is not valid.");
        }
    }
}
