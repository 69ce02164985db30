namespace OrleansStore;

/// <summary>Selects the records that a read step returns. The step filters, then sorts, then applies the limit. Immutable.</summary>
internal sealed record RangeQuery
{
    /// <summary>Selects all records with their values, in key order.</summary>
    public static readonly RangeQuery All = new();

    /// <summary>The maximum number of records; 0 for no limit.</summary>
    public long Limit { get; init; }

    /// <summary>Whether the step only counts the records.</summary>
    public bool CountOnly { get; init; }

    /// <summary>Whether the records are returned without their values.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>The field to sort by. Records with equal fields are in ascending key order.</summary>
    public RangeOrder OrderBy { get; init; } = RangeOrder.Key;

    public bool Descending { get; init; }

    /// <summary>The lowest create revision. As for the other three bounds, it is inclusive, and 0 means no bound.</summary>
    public long MinCreateRevision { get; init; }

    public long MaxCreateRevision { get; init; }

    public long MinModifyRevision { get; init; }

    public long MaxModifyRevision { get; init; }

    /// <summary>The revision to read; <see cref="Revision.None"/> for the present, including the changes of earlier steps.</summary>
    public Revision AtRevision { get; init; }
}
