using OrleansStore.Consensus;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Storage.Log;

/// <summary>Reads the durable state of buckets on any thread. A segment that is being read stays open, even if the loop deletes it meanwhile.</summary>
internal sealed class LogReader(SegmentIndex index, LogEncryption? encryption)
{
    /// <summary>Loads the durable state of a bucket, except for its snapshot and the entries before an index. The last entry is always needed.</summary>
    /// <remarks>If the needed entries exceed <paramref name="maxBytes"/>, none is loaded.</remarks>
    public async ValueTask<LogState> LoadAsync(BucketId bucket, LogIndex first, long maxBytes, CancellationToken cancellationToken)
    {
        using var decryptor = encryption?.CreateDecryptor();
        if (index.AcquireFrom(bucket, first, maxBytes) is not var (summary, runs, skippedBytes))
        {
            return new LogState(HardState.Empty, default, [], DueTime.None, Snapshot: null);
        }

        var entries = await ReadAndReleaseAsync(runs, decryptor, cancellationToken);
        return new LogState(summary.HardState, summary.CompactedTo, entries, summary.DueTime, Snapshot: null)
        {
            SkippedBytes = skippedBytes,
            UnreadLast = entries.Count == 0 && summary.LastIndex > summary.CompactedTo.Index ? summary.LastIndex : null,
        };
    }

    /// <summary>Reads durable entries of a bucket; see <see cref="IReplicaLog.ReadEntriesAsync"/>.</summary>
    public async ValueTask<IReadOnlyList<Entry>> ReadEntriesAsync(
        BucketId bucket, LogIndex first, LogIndex end, long maxBytes, CancellationToken cancellationToken)
    {
        using var decryptor = encryption?.CreateDecryptor();
        var entries = await ReadAndReleaseAsync(index.AcquireRange(bucket, first, end, maxBytes), decryptor, cancellationToken);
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

    private async ValueTask<List<Entry>> ReadAndReleaseAsync(Run[] runs, Decryptor? decryptor, CancellationToken cancellationToken)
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
            foreach (var run in runs)
            {
                await index.ReleaseAsync(run.Segment);
            }
        }
    }
}
