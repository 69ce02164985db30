using OrleansStore.Consensus;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Storage.Log;

/// <content>Reads durable state from threads other than the group-commit loop.</content>
internal sealed partial class WriteAheadLog
{
    public IReadOnlyList<BucketSummary> ListBuckets()
    {
        List<BucketSummary> buckets;
        lock (_gate)
        {
            buckets = new List<BucketSummary>(_buckets.Count);
            foreach (var bucket in _buckets.Values)
            {
                buckets.Add(bucket.Summary);
            }
        }

        buckets.Sort(static (left, right) => left.Bucket.CompareTo(right.Bucket));
        return buckets;
    }

    /// <summary>Loads the durable state of a bucket, except for its snapshot.</summary>
    public async ValueTask<LogState> LoadAsync(BucketId bucket, CancellationToken cancellationToken)
    {
        BucketSummary summary;
        Run[] runs;
        using var decryptor = _environment.Encryption?.CreateDecryptor();
        lock (_gate)
        {
            if (!_buckets.TryGetValue(bucket, out var log))
            {
                return new LogState(HardState.Empty, default, [], DueTime.None, Snapshot: null);
            }

            summary = log.Summary;
            runs = AcquireRuns(log, LogIndex.None, new LogIndex(ulong.MaxValue), long.MaxValue);
        }

        var entries = await ReadAsync(runs, decryptor, cancellationToken);
        return new LogState(summary.HardState, summary.CompactedTo, entries, summary.DueTime, Snapshot: null);
    }

    /// <summary>Durable entries of a bucket; see <see cref="IReplicaLog.ReadEntriesAsync"/>.</summary>
    public async ValueTask<IReadOnlyList<Entry>> ReadEntriesAsync(
        BucketId bucket, LogIndex first, LogIndex end, long maxBytes, CancellationToken cancellationToken)
    {
        Run[] runs;
        using var decryptor = _environment.Encryption?.CreateDecryptor();
        lock (_gate)
        {
            if (!_buckets.TryGetValue(bucket, out var log) || first <= log.CompactedTo.Index || first >= end)
            {
                return [];
            }

            runs = AcquireRuns(log, first, end, maxBytes);
        }

        var entries = await ReadAsync(runs, decryptor, cancellationToken);
        entries.RemoveAll(entry => entry.Index < first || entry.Index >= end);
        var bytes = 0L;
        var count = 0;
        while (count < entries.Count && (count == 0 || bytes + entries[count].SizeBytes <= maxBytes))
        {
            bytes += entries[count++].SizeBytes;
        }

        entries.RemoveRange(count, entries.Count - count);
        return entries;
    }

    /// <summary>Returns the current segments, oldest first, each with the end of its durable batches. These bytes never change.</summary>
    public List<(SegmentHeader Header, string Path, long End)> ListSegments()
    {
        lock (_gate)
        {
            return _segments.ConvertAll(static segment => (segment.Header, segment.File.Path, segment.End));
        }
    }

    /// <summary>Returns the runs with indexes in [first, end), up to a size limit, and keeps their segments open. The caller holds the lock.</summary>
    private static Run[] AcquireRuns(BucketLog log, LogIndex first, LogIndex end, long maxBytes)
    {
        List<Run> runs = [];
        var bytes = 0L;
        for (var i = log.Runs.FirstEndingAtOrAfter(first); i < log.Runs.Count && log.Runs[i].First < end && bytes <= maxBytes; i++)
        {
            var run = log.Runs[i];
            run.Segment.Acquire();
            runs.Add(run);

            // The first run may hold few of the requested entries, so it does not count toward the limit.
            bytes += runs.Count > 1 ? run.RecordBytes : 0;
        }

        return [.. runs];
    }

    private async ValueTask<List<Entry>> ReadAsync(Run[] runs, Decryptor? decryptor, CancellationToken cancellationToken)
    {
        List<Entry> entries = [];
        try
        {
            foreach (var run in runs)
            {
                cancellationToken.ThrowIfCancellationRequested();
                await RunReader.ReadAsync(run, decryptor, entries);
            }

            return entries;
        }
        catch (IOException exception)
        {
            throw new StoreException(ErrorCode.StorageFailed, $"Reading the log failed: {exception.Message}", isTransient: false, exception);
        }
        finally
        {
            await ReleaseAsync(runs);
        }
    }

    private async ValueTask ReleaseAsync(Run[] runs)
    {
        foreach (var run in runs)
        {
            bool isUnused;
            lock (_gate)
            {
                isUnused = run.Segment.Release();
            }

            if (isUnused)
            {
                await run.Segment.File.DisposeAsync();
            }
        }
    }
}
