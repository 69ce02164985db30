namespace OrleansStore.Buckets.Records;

/// <summary>Fills one page of a scan.</summary>
internal static class PageCollector
{
    /// <summary>Adds records to a page until it is full. The first one is added however large it is, and of each group only the first.</summary>
    /// <param name="records">The records of the range, in key order.</param>
    /// <param name="request">The bounds of the page.</param>
    /// <param name="add">Receives the records.</param>
    /// <returns>The start of the next page, or null if the range is exhausted.</returns>
    public static ReadOnlyMemory<byte>? Collect(IEnumerable<PackedRecord> records, ScanRequest request, Action<PackedRecord> add)
    {
        var (count, bytes, last) = (0, 0L, ReadOnlyMemory<byte>.Empty);
        foreach (var record in records)
        {
            var start = request.StartOf(record.Key);
            if (start.Span.SequenceEqual(last.Span))
            {
                continue;
            }

            bytes += record.Key.Length + record.ContentType.Length + (request.IncludeValues ? record.ListedValue.Length : 0);
            if (count == request.Limit || (bytes > request.MaxBytes && count > 0))
            {
                return start.ToArray();
            }

            add(record);
            (count, last) = (count + 1, start);
        }

        return null;
    }

    /// <summary>Converts a record of a page into the form that the caller gets.</summary>
    public static StoreRecord Show(PackedRecord record, ScanRequest request) =>

        // A scan of one key is the only way to read a key in the past, so it returns the whole value.
        !request.Moment.IsNow && new KeyRange(request.Namespace, request.Start, request.End).IsOneKey
            ? record.ToRecord(request.IncludeValues)
            : record.ToListedRecord(request.IncludeValues);
}
