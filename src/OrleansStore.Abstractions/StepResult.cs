using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>The data that a transaction step returns in addition to its outcome. Immutable. Puts and deletes return the default value.</summary>
public readonly record struct StepResult
{
    private readonly ImmutableArray<StoreRecord> _records;

    /// <summary>The records that the step read, in key order; empty if there were none.</summary>
    public ImmutableArray<StoreRecord> Records
    {
        get => _records.IsDefault ? [] : _records;
        init => _records = value;
    }

    /// <summary>The result of an increment, or the number of records counted or removed; null for other steps.</summary>
    public long? Number { get; init; }

    /// <summary>Whether more records remain because the limit of the step or of the response was reached.</summary>
    public bool HasMore { get; init; }

    /// <summary>
    /// Whether the records that were read are no longer available. This happens on a retry if the history no longer reaches back to the original read.
    /// </summary>
    public bool IsCompacted { get; init; }

    /// <summary>Whether steps with this outcome have a result.</summary>
    public static bool IsGivenWith(OperationOutcome outcome) =>
        outcome is OperationOutcome.Read or OperationOutcome.Incremented or OperationOutcome.RangeDeleted;

    /// <summary>Compares all members, the records one by one.</summary>
    public bool Equals(StepResult other) =>
        Number == other.Number && HasMore == other.HasMore && IsCompacted == other.IsCompacted && Records.AsSpan().SequenceEqual(other.Records.AsSpan());

    /// <inheritdoc/>
    public override int GetHashCode() => unchecked((Records.Length * 397) ^ (int)(Number ?? 0));
}
