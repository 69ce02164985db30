namespace OrleansStore.Grains.Abstractions.Requests;

/// <summary>Counts the records that a scan would return.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.count-records")]
internal sealed record CountRecords(ScanRequest Scan, ReadTerms Terms) : RouterRequest<CountedRecords>;

/// <summary>A count, and its revision if the keys share a bucket. The page has no records, and says whether the count was served.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.counted-records")]
internal sealed record CountedRecords(ScanAnswer Page, long Count = 0, Revision? Revision = null);
