namespace OrleansStore.Client;

/// <summary>The number of records in a range.</summary>
/// <param name="Count">The number.</param>
/// <param name="Revision">
/// The revision at which the records were counted; null if the keys are in several buckets. A scan at this revision returns exactly these records, and a
/// watch from the next one delivers all later changes.
/// </param>
public readonly record struct RecordCount(long Count, Revision? Revision);
