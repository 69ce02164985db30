namespace OrleansStore.Buckets.Records;

/// <summary>The totals of the records that belong in tables, which are all except those of the system namespace.</summary>
/// <param name="Count">The number of records.</param>
/// <param name="Expiring">The number of records with an expiry.</param>
/// <param name="Owned">The number of records with an owner.</param>
/// <param name="Bytes">The size of the packed records.</param>
/// <param name="Files">The counts of the records of files.</param>
internal readonly record struct RecordTotals(int Count, int Expiring, int Owned, long Bytes, FileRecordCounts Files);
