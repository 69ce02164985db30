using System.Runtime.CompilerServices;

namespace OrleansStore;

/// <content>Steps that read, and steps that compute.</content>
public sealed partial class Operation
{
    /// <summary>Whether the step only reads.</summary>
    public bool IsRead => Kind is OperationKind.Get or OperationKind.GetRange;

    /// <summary>Whether the step only removes.</summary>
    public bool IsDeletion => Kind is OperationKind.Delete or OperationKind.DeleteRange;

    /// <summary>The amount that an increment adds; 0 for other kinds.</summary>
    public long By { get => _rare.By; private init => _rare = value == By ? _rare : _rare with { By = value }; }

    /// <summary>The lowest result that an increment allows.</summary>
    public long Min { get => _rare.Min; private init => _rare = value == Min ? _rare : _rare with { Min = value }; }

    /// <summary>The highest result that an increment allows.</summary>
    public long Max { get => _rare.Max; private init => _rare = value == Max ? _rare : _rare with { Max = value }; }

    /// <summary>
    /// The maximum number of records that a <see cref="OperationKind.GetRange"/> returns or a <see cref="OperationKind.DeleteRange"/> removes. It is 0 for a
    /// range that is only counted, and for other kinds.
    /// </summary>
    public int Limit { get => _rare.Limit; private init => _rare = value == Limit ? _rare : _rare with { Limit = value }; }

    /// <summary>The keys of a step that was created for a <see cref="KeyRange"/>; null for a key or a prefix. <see cref="Key"/> is then its start.</summary>
    public KeyRange? Range { get => _rare.Range; private set => _rare = _rare with { Range = value }; }

    /// <summary>The keys that the step covers, whether it names a key, a prefix or a range.</summary>
    internal KeyRange Keys => Range ?? (Kind is OperationKind.GetRange or OperationKind.DeleteRange ? KeyRange.Of(Key.Namespace, Key.Bytes) : KeyRange.Of(Key));

    /// <summary>Whether the step counts a range.</summary>
    internal bool IsCount => Kind == OperationKind.GetRange && Limit == 0;

    /// <summary>Reads a record as it is before the transaction changes anything.</summary>
    /// <exception cref="ArgumentException"><paramref name="key"/> is the default value.</exception>
    public static Operation Get(StoreKey key) => new(OperationKind.Get, key);

    /// <summary>Reads the first records of a range, in key order, as they are before the transaction changes anything.</summary>
    /// <param name="prefix">The key prefix of the range. It must contain the partition key, so that all keys are in one bucket.</param>
    /// <param name="limit">The maximum number of records, in [1, <see cref="ScanRequest.MaxLimit"/>].</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Operation GetRange(StoreKey prefix, int limit = 100)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, ScanRequest.MaxLimit);
        return new Operation(OperationKind.GetRange, prefix) { Limit = limit };
    }

    /// <summary>Counts the records of a range before the transaction changes anything.</summary>
    /// <param name="prefix">As for <see cref="GetRange(StoreKey, int)"/>.</param>
    /// <exception cref="ArgumentException"><paramref name="prefix"/> is the default value.</exception>
    public static Operation CountRange(StoreKey prefix) => new(OperationKind.GetRange, prefix);

    /// <summary>
    /// Removes the first records of a range, in key order. <see cref="StepResult.HasMore"/> indicates whether another transaction is needed for the rest.
    /// </summary>
    /// <param name="prefix">As for <see cref="GetRange(StoreKey, int)"/>; not in the store's own namespace.</param>
    /// <param name="limit">
    /// The maximum number of records, from 1 to <see cref="StoreLimits.MaxRangeDeletions"/>. Fewer are removed if they are large: see
    /// <see cref="StoreLimits.MaxRangeDeletionBytes"/>.
    /// </param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Operation DeleteRange(StoreKey prefix, int limit = StoreLimits.MaxRangeDeletions)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, StoreLimits.MaxRangeDeletions);
        return prefix.Namespace == NamespaceId.System
            ? throw new ArgumentException("System records, such as those of locks, cannot be deleted by prefix.", nameof(prefix))
            : new Operation(OperationKind.DeleteRange, prefix) { Limit = limit };
    }

    /// <summary>Reads the first records between two keys, as they are before the transaction changes anything.</summary>
    /// <param name="range">The keys. <see cref="Transaction"/> describes what a transaction with such a range needs.</param>
    /// <param name="limit">The maximum number of records, in [1, <see cref="ScanRequest.MaxLimit"/>].</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    [OverloadResolutionPriority(-2)]
    public static Operation GetRange(KeyRange range, int limit = 100) => GetRange(range.FirstKey, limit).Over(range);

    /// <summary>Counts the records between two keys before the transaction changes anything.</summary>
    /// <param name="range">As for <see cref="GetRange(KeyRange, int)"/>.</param>
    [OverloadResolutionPriority(-2)]
    public static Operation CountRange(KeyRange range) => CountRange(range.FirstKey).Over(range);

    /// <summary>Removes all records between two keys, however many there are. Later operations of the transaction may put keys of the range again.</summary>
    /// <param name="range">As for <see cref="GetRange(KeyRange, int)"/>.</param>
    [OverloadResolutionPriority(-2)]
    public static Operation DeleteRange(KeyRange range) => new Operation(OperationKind.DeleteRange, range.FirstKey).Over(range);

    /// <summary>
    /// Adds to the number that a record holds as decimal text. A missing record counts as 0. The record keeps its content type, expiry and owner.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="by">The amount to add.</param>
    /// <param name="min">The lowest sum allowed.</param>
    /// <param name="max">The highest sum allowed.</param>
    /// <remarks>
    /// If the sum is outside the bounds or overflows 64 bits, the transaction changes nothing and returns <see cref="WriteStatus.OutOfRange"/>. If the record
    /// does not hold a number, it returns <see cref="WriteStatus.NotANumber"/>.
    /// </remarks>
    /// <exception cref="ArgumentException"><paramref name="key"/> is the default value, or <paramref name="min"/> is above <paramref name="max"/>.</exception>
    public static Operation Increment(StoreKey key, long by = 1, long min = long.MinValue, long max = long.MaxValue)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(min, max);
        return new Operation(OperationKind.Increment, key) { By = by, Min = min, Max = max };
    }

    /// <summary>
    /// Returns a copy of an increment that gives its record an expiry if it creates the record. An existing record keeps its expiry, so a counter covers a
    /// fixed window that starts with its first increment.
    /// </summary>
    /// <exception cref="InvalidOperationException">The operation is not an increment.</exception>
    public Operation WithInitialExpiry(Expiry expiry) => Kind == OperationKind.Increment
        ? new Operation(Kind, Key) { By = By, Min = Min, Max = Max, Keyspace = Keyspace, Expiry = expiry }
        : throw new InvalidOperationException($"Only an increment has an initial expiry, but this operation is a {Kind}.");

    /// <summary>Returns a copy of a read or deletion of a range that covers other keys.</summary>
    internal Operation Over(KeyRange range)
    {
        var moved = WithKey(range.FirstKey);
        moved.Range = range;
        return moved;
    }
}
