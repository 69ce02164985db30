using OrleansStore.Buckets.History;

namespace OrleansStore.Service.Routing.Scans;

/// <summary>Reads deleted records from buckets. If the scan allows gaps, a bucket with a shorter history returns what it still has.</summary>
/// <remarks>Safe for concurrent use.</remarks>
/// <param name="readAsync">Reads a page of one bucket.</param>
internal sealed class DeletedScan(Func<BucketId, ScanRequest, ValueTask<ScanPage>> readAsync)
{
    private readonly Lock _lock = new();
    private readonly HashSet<BucketId> _incomplete = [];
    private WallTime _completeSince;

    /// <summary>The history that was missing in the pages so far; null if there was no gap.</summary>
    public HistoryGap? Gap
    {
        get
        {
            lock (_lock)
            {
                return _incomplete.Count == 0 ? null : new HistoryGap(_incomplete.Count, _completeSince);
            }
        }
    }

    public async ValueTask<ScanPage> ReadAsync(BucketId bucket, ScanRequest request)
    {
        // A caller who asks for the time zero must not get the special meaning that it has for a bucket.
        var since = new WallTime(Math.Max(request.Moment.Time!.Value.UnixMilliseconds, 1));
        var page = await readAsync(bucket, request.WithMoment(ReadMoment.DeletedSince(since)));
        if (page.Status != ReadStatus.Compacted || !request.Moment.AllowsGaps)
        {
            return page;
        }

        lock (_lock)
        {
            _incomplete.Add(bucket);
            _completeSince = page.Oldest.Time > _completeSince ? page.Oldest.Time : _completeSince;
        }

        return await readAsync(bucket, request.WithMoment(PastReader.AllKnownDeletions));
    }
}
