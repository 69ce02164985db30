using System.Runtime.InteropServices;
using OrleansStore.Consensus;
using OrleansStore.Diagnostics;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;

namespace OrleansStore.Storage.Log;

/// <summary>Reclaims the space of the oldest segment: copies its live records forward, drops it from the index, and deletes its file.</summary>
/// <remarks>Only the loop uses this class.</remarks>
internal sealed class SegmentCleaner(
    LogEnvironment environment, SegmentFactory factory, SegmentIndex index, SpaceAccount space, SegmentWriter writer, BatchBuffer copies)
{
    private readonly RunMerger _merger = new(environment, index, space, writer, copies);
    private readonly Queue<SegmentFile> _dropped = [];

    // Unneeded segments whose files could not be deleted, and the time of the last failed attempt.
    private readonly Queue<ulong> _undeleted = [];
    private long _deleteFailedAt;

    // The segment that is being emptied, and the buckets that still have to be copied out of it.
    private SegmentFile? _cleaning;
    private Queue<BucketLog> _toCopy = [];

    /// <summary>The segments that have left the index and are not deleted yet.</summary>
    public IReadOnlyCollection<SegmentFile> Dropped => _dropped;

    /// <summary>Performs one step of reclaiming disk space, or else memory of the index.</summary>
    /// <returns>False if there was nothing to do.</returns>
    public async ValueTask<bool> StepAsync()
    {
        if (_dropped.TryPeek(out var dropped) && dropped.Number < writer.DurableFirstSegment)
        {
            await DeleteAsync(_dropped.Dequeue());
            return true;
        }

        if (_undeleted.TryPeek(out var number)
            && environment.Time.GetElapsedTime(_deleteFailedAt) >= environment.Options.SpaceCheckInterval
            && await TryDeleteAsync(number))
        {
            _undeleted.Dequeue();
            return true;
        }

        var oldest = index.Segments[0];
        var mustRetire = environment.Encryption?.MustRetire(oldest.Number) == true;
        if (oldest == writer.Active)
        {
            if (mustRetire)
            {
                await writer.RollAsync();
            }

            return mustRetire;
        }

        if (oldest.LiveRecords == 0)
        {
            index.RemoveOldest();
            writer.FirstSegment = oldest.Number + 1;
            _dropped.Enqueue(oldest);
            return true;
        }

        if (_cleaning != oldest)
        {
            if (!mustRetire && !IsWorthCleaning(oldest))
            {
                return await _merger.StepAsync();
            }

            (_cleaning, _toCopy) = (oldest, new Queue<BucketLog>(index.BucketsThatNeed(oldest)));
        }

        // The segment is deleted only after the last copy, so all of them must fit.
        if (space.SpaceFor(SpaceUse.Relief) < oldest.LiveBytes)
        {
            return false;
        }

        await CopyForwardAsync(oldest);
        return true;
    }

    private bool IsWorthCleaning(SegmentFile oldest)
    {
        var log = index.Statistics;
        return CleaningPolicy.ShouldClean(environment.Options, log.LogBytes, log.LiveBytes, log.Segments, isSpaceShort: space.State != DiskSpaceState.Ample)
            || (CleaningPolicy.IsSparse(oldest.End, oldest.LiveBytes) && space.Report.IsNearlyExhausted);
    }

    /// <summary>Deletes a segment that a durable batch has marked as not needed for recovery. If a crash undoes the deletion, recovery repeats it.</summary>
    private async ValueTask DeleteAsync(SegmentFile segment)
    {
        if (!await TryDeleteAsync(segment.Number))
        {
            _undeleted.Enqueue(segment.Number);
        }

        await index.ReleaseAsync(segment);
        if (space.IsCheckDue || space.State != DiskSpaceState.Ample)
        {
            await space.CheckAsync();
        }
    }

    private async ValueTask<bool> TryDeleteAsync(ulong number)
    {
        try
        {
            await environment.Files.DeleteAsync(factory.PathOf(number));
            environment.Encryption?.OnDeleted(number);
            return true;
        }
        catch (DiskFullException)
        {
            // A copy-on-write file system may need space to delete a file. The log retries periodically, and after a restart, recovery deletes the file.
            _deleteFailedAt = environment.Time.GetTimestamp();
            return false;
        }
    }

    /// <summary>Copies up to a budget of live records out of the oldest segment, in a batch of their own.</summary>
    /// <remarks>
    /// The copies cannot resurrect overwritten records:
    /// 1. The index reflects the previous batch, and only the loop changes it.
    /// 2. Appends that are queued during the copy go into a later batch, so they are replayed after the copies.
    /// 3. At their position in the log, the copied records therefore match the log's state exactly.
    /// </remarks>
    private async ValueTask CopyForwardAsync(SegmentFile oldest)
    {
        Invariant.Check(_toCopy.Count > 0, $"segment {oldest.Number} has {oldest.LiveRecords} live records that belong to no bucket");
        using var decryptor = environment.Encryption?.CreateDecryptor();
        copies.Clear();
        while (copies.PayloadBytes < environment.Options.CopyBudgetBytes && _toCopy.TryPeek(out var bucket))
        {
            bucket.CopySmallState(oldest, copies);
            if (await CopyEntriesAsync(bucket, oldest, decryptor))
            {
                _toCopy.Dequeue();
            }
        }

        if (copies.RecordCount > 0)
        {
            await writer.WriteAsync(copies, BatchKind.Copies);
        }
    }

    /// <summary>Copies a bucket's entries, and merges consecutive runs into one record.</summary>
    /// <returns>Whether all entries of the bucket have been copied.</returns>
    private async ValueTask<bool> CopyEntriesAsync(BucketLog bucket, SegmentFile oldest, Decryptor? decryptor)
    {
        List<Entry> entries = [];
        long bytes = 0;
        for (var i = 0; i < bucket.Runs.Count; i++)
        {
            var run = bucket.Runs[i];
            if (run.Segment != oldest)
            {
                continue;
            }

            if (bytes > 0 && (entries[^1].Index.Next != run.First || bytes + run.RecordBytes > RecordFormat.MaxEntriesPayloadBytes))
            {
                AddRecord();
                if (copies.PayloadBytes >= environment.Options.CopyBudgetBytes)
                {
                    return false;
                }
            }

            await RunReader.ReadAsync(run, decryptor, entries);
            bytes += run.RecordBytes;
        }

        AddRecord();
        return true;

        void AddRecord()
        {
            if (entries.Count > 0)
            {
                copies.AddEntries(RecordKind.EntriesCopied, bucket.Bucket, CollectionsMarshal.AsSpan(entries));
                entries.Clear();
                bytes = 0;
            }
        }
    }
}
