namespace OrleansStore;

/// <content>Steps that read, and steps that compute.</content>
public sealed partial class Operation
{
    /// <summary>Whether the step only reads.</summary>
    public bool IsRead => Kind is OperationKind.Get or OperationKind.GetRange;

    /// <summary>Whether the step only removes.</summary>
    public bool IsDeletion => Kind is OperationKind.Delete or OperationKind.DeleteRange;

    /// <summary>What an increment adds; 0 for other kinds.</summary>
    public long By { get; private init; }

    /// <summary>The least that an increment may result in.</summary>
    public long Min { get; private init; } = long.MinValue;

    /// <summary>The most that an increment may result in.</summary>
    public long Max { get; private init; } = long.MaxValue;

    /// <summary>The most records that a <see cref="OperationKind.GetRange"/> returns, 0 where it only counts them; the most that a <see cref="OperationKind.DeleteRange"/> removes; 0 for other kinds.</summary>
    public int Limit { get; private init; }

    /// <summary>Reads a record as it is before the transaction changes anything.</summary>
    /// <exception cref="ArgumentException"><paramref name="key"/> is the default value.</exception>
    public static Operation Get(StoreKey key) => new(OperationKind.Get, key);

    /// <summary>Reads the first records of a range, in key order, as they are before the transaction changes anything.</summary>
    /// <param name="prefix">What the keys of the range begin with. It must name their partition key, so that they share a bucket.</param>
    /// <param name="limit">The most records, in [1, <see cref="ScanRequest.MaxLimit"/>].</param>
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

    /// <summary>Removes the first records of a range, in key order; the only operation of its transaction. <see cref="StepResult.HasMore"/> says whether another transaction is needed for the rest.</summary>
    /// <param name="prefix">As for <see cref="GetRange(StoreKey, int)"/>; not in the store's own namespace.</param>
    /// <param name="limit">The most records, in [1, <see cref="StoreLimits.MaxRangeDeletions"/>]. Fewer are removed where they are large: see <see cref="StoreLimits.MaxRangeDeletionBytes"/>.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Operation DeleteRange(StoreKey prefix, int limit = StoreLimits.MaxRangeDeletions)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, StoreLimits.MaxRangeDeletions);
        return prefix.Namespace == NamespaceId.System
            ? throw new ArgumentException("The store's own records, such as those of locks, are not removed by prefix.", nameof(prefix))
            : new Operation(OperationKind.DeleteRange, prefix) { Limit = limit };
    }

    /// <summary>Adds to the number that a record holds as decimal text; a missing record counts as 0. Content type, end and owner of the record stay.</summary>
    /// <param name="key">The key.</param>
    /// <param name="by">What to add.</param>
    /// <param name="min">The lowest sum allowed.</param>
    /// <param name="max">The highest sum allowed.</param>
    /// <remarks>Where the sum would lie outside of the bounds, or of 64 bits, the transaction changes nothing: <see cref="WriteStatus.OutOfRange"/>. Where the record holds something else:
    /// <see cref="WriteStatus.NotANumber"/>.</remarks>
    /// <exception cref="ArgumentException"><paramref name="key"/> is the default value, or <paramref name="min"/> is above <paramref name="max"/>.</exception>
    public static Operation Increment(StoreKey key, long by = 1, long min = long.MinValue, long max = long.MaxValue)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(min, max);
        return new Operation(OperationKind.Increment, key) { By = by, Min = min, Max = max };
    }
}
