using OrleansStore.Files.Records;
using OrleansStore.Placement;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Routing.Scans;

namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>Finds the records of files by their bucket.</summary>
internal static class BucketRecords
{
    /// <summary>Opens the records of a keyspace for background work.</summary>
    /// <exception cref="StoreException">The keyspace has been deleted.</exception>
    public static async ValueTask<FileRecords> OpenRecordsAsync(
        this KeyspaceRouter router, KeyspaceId keyspace, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var name = router.Map.Topology.Keyspaces.FirstOrDefault(each => each.Id == keyspace)?.Name ?? Keyspace.DefaultName;
        var opened = await router.Directory.OpenAsync(name, cancellationToken);
        return opened.Map.Keyspace == keyspace
            ? new FileRecords(opened, timeout)
            : throw new StoreException(ErrorCode.KeyspaceNotFound, $"The store has no keyspace with the number {keyspace.Value}.");
    }

    /// <summary>Reads a page of the records of one kind in one bucket, linearizably. An empty start gives the first page.</summary>
    public static ValueTask<ScanReply> ReadBucketPageAsync(
        this FileRecords records, ContentKind kind, HashRange bucket, ReadOnlyMemory<byte> start, int limit, CancellationToken cancellationToken)
    {
        var range = KeysOf(kind, bucket);
        var scan = new ScanRequest(NamespaceId.Contents, start: start.IsEmpty ? range.Start : start, end: range.End, limit: limit);
        return records.ScanPageAsync(scan, cancellationToken);
    }

    /// <summary>Lists the records of one kind in one bucket, linearizably.</summary>
    public static IAsyncEnumerable<StoreRecord> ScanBucketAsync(
        this FileRecords records, ContentKind kind, HashRange bucket, CancellationToken cancellationToken)
    {
        var range = KeysOf(kind, bucket);
        return records.ScanAsync(new ScanRequest(NamespaceId.Contents, start: range.Start, end: range.End, limit: ScanRequest.MaxLimit), cancellationToken);
    }

    /// <summary>Lists ranges that cover each keyspace exactly once. In an open doubling, a parent's range includes its child.</summary>
    public static IEnumerable<(BucketId Bucket, HashRange Range)> ListRanges(this PlacementMap map) =>
        from bucket in map.AllBuckets
        where !map.IsNewChild(bucket)
        select (bucket, map.RangeOf(bucket) with { Splits = map.Topology.SplitPlanOf(bucket.Keyspace).Done });

    // A scan goes by these keys, so it also finds the records that a split has moved meanwhile.
    private static KeyRange KeysOf(ContentKind kind, HashRange bucket) => ContentRanges.RangeOf(kind, bucket.Position, new BucketCount(1 << bucket.Bits));
}
