namespace OrleansStore;

/// <summary>One change of one record. Immutable.</summary>
/// <param name="Kind">The kind of change.</param>
/// <param name="Key">The key.</param>
/// <param name="Revision">The revision of the change.</param>
/// <param name="Record">The record after the change; null if it was removed.</param>
public sealed record RecordChange(RecordChangeKind Kind, StoreKey Key, Revision Revision, StoreRecord? Record)
{
    /// <summary>The record before the change; null if there was none or if it was not requested.</summary>
    public StoreRecord? Previous { get; init; }

    /// <summary>Whether a previous record existed but is unavailable, because the change predates the store's retention of previous records.</summary>
    public bool LacksPrevious { get; init; }

    /// <summary>In a client's watch of files, the file after a put. It takes the place of the record's value.</summary>
    internal StoreFileInfo? File { get; init; }

    /// <summary>Omits values or the previous record. Returns this instance if there is nothing to omit.</summary>
    internal RecordChange Reduce(bool includeValues, bool includePrevious)
    {
        var hasPrevious = Previous is not null || LacksPrevious;
        var hasValues = Record is { Value.IsEmpty: false } || (includePrevious && Previous is { Value.IsEmpty: false });
        return (includePrevious || !hasPrevious) && (includeValues || !hasValues) ? this : this with
        {
            Record = includeValues ? Record : WithoutValue(Record),
            Previous = !includePrevious ? null : includeValues ? Previous : WithoutValue(Previous),
            LacksPrevious = includePrevious && LacksPrevious,
        };
    }

    private static StoreRecord? WithoutValue(StoreRecord? record) => record is null ? null : record with { Value = default };
}
