using System.Buffers.Binary;

namespace OrleansStore;

/// <content>Compares. What an older kind of guard says as well becomes that kind, so that every release of the store understands it.</content>
public sealed partial class Guard
{
    /// <summary>What a compare looks at; the default value for other kinds.</summary>
    public CompareField Field { get; private init; }

    /// <summary>How a compare compares; the default value for other kinds.</summary>
    public CompareOperator Operator { get; private init; }

    /// <summary>What a compare of a number compares with; 0 for other kinds.</summary>
    public ulong Number { get; private init; }

    /// <summary>A number of the key's record is equal to, different from, less or greater than another one. A key without a record has 0.</summary>
    /// <param name="key">The key.</param>
    /// <param name="field">The number: <see cref="CompareField.CreateRevision"/>, <see cref="CompareField.Revision"/> or <see cref="CompareField.Version"/>.</param>
    /// <param name="op">How to compare.</param>
    /// <param name="number">What to compare with.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Guard Compare(StoreKey key, CompareField field, CompareOperator op, ulong number)
    {
        Check(op);
        return (field, op, number) switch
        {
            (not (CompareField.CreateRevision or CompareField.Revision or CompareField.Version), _, _) => throw new ArgumentOutOfRangeException(nameof(field), field, "This is no number of a record."),
            (_, CompareOperator.Equal, 0) or (_, CompareOperator.Less, 1) => NotExists(key),
            (_, CompareOperator.NotEqual or CompareOperator.Greater, 0) => Exists(key),
            (CompareField.Revision, CompareOperator.Equal, _) => RevisionIn(key, new Revision(number)),
            (CompareField.Revision, CompareOperator.NotEqual, _) => RevisionNotIn(key, new Revision(number)),
            _ => new Guard(GuardKind.Compare, key, [], default) { Field = field, Operator = op, Number = number },
        };
    }

    /// <summary>The value of the key's record is equal to, different from, less or greater than another one, byte by byte.</summary>
    /// <param name="key">The key. Where it has no record only <see cref="CompareOperator.NotEqual"/> holds.</param>
    /// <param name="op">How to compare.</param>
    /// <param name="value">As for <see cref="ValueEquals(StoreKey, ReadOnlyMemory{byte})"/>.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Guard Compare(StoreKey key, CompareOperator op, ReadOnlyMemory<byte> value)
    {
        Check(op);
        var equal = ValueEquals(key, value);
        return op == CompareOperator.Equal ? equal : new Guard(GuardKind.Compare, key, [], value) { Field = CompareField.Value, Operator = op };
    }

    /// <summary>A number of every record of a range compares as demanded, or the number of its records does.</summary>
    /// <param name="prefix">What the keys of the range begin with. It must name their partition key, so that they share a bucket.</param>
    /// <param name="field">Any but <see cref="CompareField.Value"/> and <see cref="CompareField.Lease"/>.</param>
    /// <param name="op">How to compare.</param>
    /// <param name="number">What to compare with; for <see cref="CompareField.Count"/> at most <see cref="StoreLimits.MaxRangeRecords"/>.</param>
    /// <remarks>A range without records has a <see cref="CompareField.Count"/> of 0, and every other compare of it holds. So only with its count does a compare of revisions say that nothing
    /// has changed: it does not see what was deleted.</remarks>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Guard CompareRange(StoreKey prefix, CompareField field, CompareOperator op, ulong number)
    {
        Check(op);
        if (field is < CompareField.CreateRevision or > CompareField.Count or CompareField.Value)
        {
            throw new ArgumentOutOfRangeException(nameof(field), field, "This is no number of a range.");
        }

        if (field == CompareField.Count)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(number, (ulong)StoreLimits.MaxRangeRecords);
        }

        return new Guard(GuardKind.CompareRange, prefix, [], default) { Field = field, Operator = op, Number = number };
    }

    /// <summary>The value of every record of a range compares as demanded.</summary>
    /// <param name="prefix">As for <see cref="CompareRange(StoreKey, CompareField, CompareOperator, ulong)"/>.</param>
    /// <param name="op">How to compare.</param>
    /// <param name="value">As for <see cref="ValueEquals(StoreKey, ReadOnlyMemory{byte})"/>.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Guard CompareRange(StoreKey prefix, CompareOperator op, ReadOnlyMemory<byte> value)
    {
        Check(op);
        return new Guard(GuardKind.CompareRange, prefix, [], ValueEquals(prefix, value).Value) { Field = CompareField.Value, Operator = op };
    }

    /// <summary>The key's record belongs to a lease, or to none.</summary>
    /// <param name="key">The key.</param>
    /// <param name="op"><see cref="CompareOperator.Equal"/> or <see cref="CompareOperator.NotEqual"/>.</param>
    /// <param name="lease">The lease; null for none, as it is where the key has no record.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Guard CompareLease(StoreKey key, CompareOperator op, LeaseId? lease) =>
        new(GuardKind.Compare, key, [], BytesOf(op, lease)) { Field = CompareField.Lease, Operator = op };

    /// <summary>Every record of a range belongs to a lease, or to none.</summary>
    /// <param name="prefix">As for <see cref="CompareRange(StoreKey, CompareField, CompareOperator, ulong)"/>.</param>
    /// <param name="op">As for <see cref="CompareLease(StoreKey, CompareOperator, LeaseId?)"/>.</param>
    /// <param name="lease">The lease; null for none.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Guard CompareRangeLease(StoreKey prefix, CompareOperator op, LeaseId? lease) =>
        new(GuardKind.CompareRange, prefix, [], BytesOf(op, lease)) { Field = CompareField.Lease, Operator = op };

    /// <summary>What a compare of <see cref="CompareField.Lease"/> compares with; null for none, and for other kinds.</summary>
    public LeaseId? Lease => Field == CompareField.Lease && !Value.IsEmpty ? new LeaseId(BinaryPrimitives.ReadUInt128BigEndian(Value.Span)) : null;

    private static byte[] BytesOf(CompareOperator op, LeaseId? lease)
    {
        if (op is not (CompareOperator.Equal or CompareOperator.NotEqual))
        {
            throw new ArgumentOutOfRangeException(nameof(op), op, "Leases are equal or not: they have no order.");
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
            throw new ArgumentOutOfRangeException(nameof(op), op, "This is no way to compare.");
        }
    }
}
