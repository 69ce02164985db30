using OrleansStore.Diagnostics;

namespace OrleansStore.Storage.Log;

/// <summary>The segments of the log, and the locations of each bucket's live records in them.</summary>
/// <remarks>
/// <para>The index reflects only durable state, because a batch is applied after it is synced.</para>
/// <para>Only the loop changes the index. It does so under the lock, and may read the index without it. Other threads read under the lock.</para>
/// </remarks>
internal sealed class SegmentIndex(List<SegmentFile> segments, Dictionary<BucketId, BucketLog> buckets)
{
    private readonly Lock _gate = new();
    private StorageStatistics _written;

    /// <summary>The segments, oldest first. Only the loop may use this list.</summary>
    public IReadOnlyList<SegmentFile> Segments => segments;

    /// <summary>The sizes of the log, and the totals of the batches written since it was opened.</summary>
    public StorageStatistics Statistics
    {
        get
        {
            lock (_gate)
            {
                var (logBytes, liveBytes) = (0L, 0L);
                foreach (var segment in segments)
                {
                    logBytes += segment.End;
                    liveBytes += segment.LiveBytes;
                }

                return _written with { Segments = segments.Count, LogBytes = logBytes, LiveBytes = liveBytes, Buckets = buckets.Count };
            }
        }
    }

    public void Add(SegmentFile segment)
    {
        lock (_gate)
        {
            segments.Add(segment);
        }
    }

    /// <summary>Removes the oldest segment. Its file stays open until the caller passes the segment to <see cref="ReleaseAsync"/>.</summary>
    public void RemoveOldest()
    {
        lock (_gate)
        {
            segments.RemoveAt(0);
        }
    }

    /// <summary>Applies a durable batch that was written at the end of a segment, and moves the end past it.</summary>
    public void ApplyBatch(SegmentFile segment, ReadOnlySpan<byte> payload, BatchKind kind)
    {
        var size = BatchHeader.OverheadBytes + payload.Length;
        lock (_gate)
        {
            for (var offset = 0; offset < payload.Length;)
            {
                var isRecord = RecordView.TryRead(payload[offset..], verify: false, out var record);
                Invariant.Check(isRecord, $"no record at {offset} of a batch of {payload.Length} bytes that was just written");
                Apply(record, segment, segment.End + BatchHeader.SizeBytes + offset);
                offset += record.TotalBytes;
            }

            segment.End += size;
            _written = _written with
            {
                Batches = _written.Batches + 1,
                BytesWritten = _written.BytesWritten + size,
                BytesCopiedForward = _written.BytesCopiedForward + (kind == BatchKind.Copies ? size : 0),
            };
        }
    }

    /// <summary>Returns the buckets with live records in a segment. Only the loop may call this method.</summary>
    /// <remarks>The buckets are sorted, so that the content of the log does not depend on dictionary order.</remarks>
    public IEnumerable<BucketLog> BucketsThatNeed(SegmentFile segment) =>
        buckets.Values.Where(bucket => bucket.Needs(segment)).OrderBy(bucket => bucket.Bucket);

    /// <summary>Returns the bucket with the most runs that were never merged, or null if there is no bucket. Only the loop may call this method.</summary>
    public BucketLog? FindMostFragmented() => buckets.Values.MaxBy(static bucket => (bucket.Runs.Count - bucket.FirstUnmerged, bucket.Bucket));

    /// <summary>Returns the durable metadata of all buckets, sorted by bucket.</summary>
    public IReadOnlyList<BucketSummary> ListBuckets()
    {
        List<BucketSummary> summaries;
        lock (_gate)
        {
            summaries = new List<BucketSummary>(buckets.Count);
            foreach (var bucket in buckets.Values)
            {
                summaries.Add(bucket.Summary);
            }
        }

        summaries.Sort(static (left, right) => left.Bucket.CompareTo(right.Bucket));
        return summaries;
    }

    /// <summary>Returns the current segments, oldest first, each with the end of its durable batches. These bytes never change.</summary>
    public List<(SegmentHeader Header, string Path, long End)> ListSegments()
    {
        lock (_gate)
        {
            return segments.ConvertAll(static segment => (segment.Header, segment.File.Path, segment.End));
        }
    }

    /// <summary>Returns a bucket's metadata, its runs from an index on (at least the last), and the size of the others; null for an unknown bucket.</summary>
    /// <remarks>Returns no runs if they exceed the size limit. The caller must pass the segment of each run to <see cref="ReleaseAsync"/>.</remarks>
    public (BucketSummary Summary, Run[] Runs, long SkippedBytes)? AcquireFrom(BucketId bucket, LogIndex first, long maxBytes)
    {
        lock (_gate)
        {
            if (!buckets.TryGetValue(bucket, out var log))
            {
                return null;
            }

            first = first < log.LastIndex ? first : log.LastIndex;
            var (skippedBytes, allBytes) = (SumFirst(log.Runs.FirstEndingAtOrAfter(first)), SumFirst(log.Runs.Count));
            return allBytes - skippedBytes > maxBytes
                ? (log.Summary, [], allBytes)
                : (log.Summary, Acquire(log, first, new LogIndex(ulong.MaxValue), long.MaxValue), skippedBytes);

            long SumFirst(int runs) => Enumerable.Range(0, runs).Sum(position => (long)log.Runs[position].RecordBytes);
        }
    }

    /// <summary>Returns the runs with indexes in [first, end), up to a size limit. Returns none if <paramref name="first"/> has been compacted.</summary>
    /// <remarks>The caller must pass the segment of each run to <see cref="ReleaseAsync"/>.</remarks>
    public Run[] AcquireRange(BucketId bucket, LogIndex first, LogIndex end, long maxBytes)
    {
        lock (_gate)
        {
            return buckets.TryGetValue(bucket, out var log) && first > log.CompactedTo.Index && first < end ? Acquire(log, first, end, maxBytes) : [];
        }
    }

    /// <summary>Releases a reader's reference to a segment, or the log's own. The last one closes the file.</summary>
    public ValueTask ReleaseAsync(SegmentFile segment)
    {
        bool isUnused;
        lock (_gate)
        {
            isUnused = segment.Release();
        }

        return isUnused ? segment.File.DisposeAsync() : ValueTask.CompletedTask;
    }

    private static Run[] Acquire(BucketLog log, LogIndex first, LogIndex end, long maxBytes)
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

    private void Apply(in RecordView record, SegmentFile segment, long offset)
    {
        if (!buckets.TryGetValue(record.Bucket, out var bucket))
        {
            bucket = new BucketLog(record.Bucket);
            buckets.Add(record.Bucket, bucket);
        }

        bucket.Apply(record, segment, offset, isReplay: false);
        if (record.Kind == RecordKind.BucketRemoved)
        {
            buckets.Remove(record.Bucket);
        }
    }
}
