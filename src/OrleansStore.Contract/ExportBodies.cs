namespace OrleansStore.Contract;

/// <summary>An open export. Only the server that has opened it knows it.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Time">The instant that it shows.</param>
internal sealed record ExportAnswer(string Id, WallTime Time);

/// <summary>The contents of a range of keys at the instant of an export.</summary>
/// <param name="Buckets">The number of buckets to read.</param>
/// <param name="HasRecords">Whether the range has a record.</param>
/// <param name="HasFiles">Whether the path of a file is in the range. An export has no files.</param>
internal sealed record ExportSummaryAnswer(int Buckets, bool HasRecords, bool HasFiles);

/// <summary>Some records of one bucket of an export, in key order.</summary>
/// <param name="Records">The records. There can be none although more follow.</param>
/// <param name="Last">The key after which the next page begins, percent-encoded. The last page has none.</param>
internal sealed record ExportRecordsAnswer(IReadOnlyList<BackupRecordEntry> Records, StoreKey? Last = null);
