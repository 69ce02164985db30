using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>The data that a transaction step read or computed. Immutable. Puts and deletes return the default value.</summary>
public readonly record struct StepOutcome
{
    private readonly ImmutableArray<StoreItem> _items;

    /// <summary>The records that the step read, in key order; empty if there were none.</summary>
    public ImmutableArray<StoreItem> Items
    {
        get => _items.IsDefault ? [] : _items;
        init => _items = value;
    }

    /// <summary>The result of an increment, or the number of records counted or deleted; null for other steps.</summary>
    public long? Number { get; init; }

    /// <summary>Whether more records remain because the limit of the step or of the response was reached.</summary>
    public bool HasMore { get; init; }

    /// <summary>
    /// Whether the records that were read are no longer available. This happens on a retry if the history no longer reaches back to the first attempt.
    /// </summary>
    public bool IsCompacted { get; init; }

    /// <summary>Compares all members, the items one by one.</summary>
    public bool Equals(StepOutcome other) =>
        Number == other.Number && HasMore == other.HasMore && IsCompacted == other.IsCompacted && Items.AsSpan().SequenceEqual(other.Items.AsSpan());

    /// <inheritdoc/>
    public override int GetHashCode() => unchecked((Items.Length * 397) ^ (int)(Number ?? 0));
}
