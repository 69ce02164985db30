using System.Runtime.InteropServices;
using OrleansStore.Consensus;
using OrleansStore.Diagnostics;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Log;

/// <content>Rolling over, sealing, copying forward and dropping segments.</content>
internal sealed partial class WriteAheadLog
{
    // The segment that is being emptied, and the buckets that needed it when that began. Used by the loop only.
    private readonly Queue<BucketLog> _toCopy = [];
    private SegmentFile? _cleaning;

    // Unneeded segments whose files could not be deleted, and the time of the last failed attempt. Used by the loop only.
    private readonly Queue<ulong> _undeleted = [];
    private long _undeletedSince;

    /// <summary>Starts a new segment. Its header records the end of the previous segment, whose batches are all durable.</summary>
    private async ValueTask RollAsync()
    {
        // Remove the zeros that were written ahead. This truncation does not need to survive a crash.
        try
        {
            await _active.File.SetLengthAsync(_active.End);
        }
        catch (DiskFullException)
        {
            // A copy-on-write file system may need space to free space. Leave the zeros in place.
        }

        var segment = await CreateWhenSpaceIsFreeAsync();
        lock (_gate)
        {
            _segments.Add(segment);
        }

        _active = segment;
        _zeroedTo = segment.End;
        _publishedFirstSegment = _firstSegment;
        _isSealed = true;
    }

    /// <summary>
    /// Writes an empty batch if one is due. It closes the window in which corruption of the last batch looks like a torn tail, and it records which segments
    /// may be deleted.
    /// </summary>
    private async ValueTask<bool> SealAsync()
    {
        var hasDropped = _dropped.Count > 0;
        if (!hasDropped && (_isSealed || !_isSealDue))
        {
            return false;
        }

        _own.Clear();
        await WriteAsync(_own, BatchKind.Seal);
        return true;
    }

    private async ValueTask<bool> CloseSegmentAsync()
    {
        if (_active.End > SegmentHeader.SizeBytes)
        {
            await RollAsync();
        }

        return false;
    }

    /// <summary>Performs one step of reclaiming disk space.</summary>
    private async ValueTask<bool> CleanAsync()
    {
        if (_dropped.TryPeek(out var dropped) && dropped.Number < _publishedFirstSegment)
        {
            await DeleteAsync(_dropped.Dequeue());
            return true;
        }

        if (_undeleted.TryPeek(out var number)
            && _environment.Time.GetElapsedTime(_undeletedSince) >= _environment.Options.SpaceCheckInterval
            && await TryDeleteAsync(number))
        {
            _undeleted.Dequeue();
            return true;
        }

        var oldest = _segments[0];
        var mustRetire = _environment.Encryption?.MustRetire(oldest.Number) == true;
        if (oldest == _active)
        {
            if (mustRetire)
            {
                await RollAsync();
            }

            return mustRetire;
        }

        if (oldest.LiveRecords == 0)
        {
            Drop(oldest);
            return true;
        }

        if (_cleaning != oldest)
        {
            if (!mustRetire && !CleaningPolicy.ShouldClean(_environment.Options, LogBytes(), LiveBytes(), _segments.Count, CanFreeSpace()))
            {
                return false;
            }

            StartCleaning(oldest);
        }

        await CopyForwardAsync(oldest);
        return true;
    }

    /// <summary>Whether disk space is low, but sufficient to copy the live records of a segment before deleting it.</summary>
    private bool CanFreeSpace() => _space != DiskSpaceState.Ample && SpaceReport.AvailableBytes > _environment.Options.SegmentBytes;

    private void Drop(SegmentFile oldest)
    {
        lock (_gate)
        {
            _segments.RemoveAt(0);
        }

        _firstSegment = oldest.Number + 1;
        _dropped.Enqueue(oldest);
    }

    /// <summary>Deletes a segment that a durable batch has marked as not needed for recovery. If a crash undoes the deletion, recovery repeats it.</summary>
    private async ValueTask DeleteAsync(SegmentFile segment)
    {
        if (!await TryDeleteAsync(segment.Number))
        {
            _undeleted.Enqueue(segment.Number);
        }

        bool isUnused;
        lock (_gate)
        {
            isUnused = segment.Release();
        }

        if (isUnused)
        {
            await segment.File.DisposeAsync();
        }
    }

    private async ValueTask<bool> TryDeleteAsync(ulong number)
    {
        try
        {
            await _environment.Files.DeleteAsync(_factory.PathOf(number));
            _environment.Encryption?.OnDeleted(number);
            return true;
        }
        catch (DiskFullException)
        {
            // A copy-on-write file system may need space to delete a file. The log retries periodically, and after a restart, recovery deletes the file.
            _undeletedSince = _environment.Time.GetTimestamp();
            return false;
        }
    }

    private void StartCleaning(SegmentFile oldest)
    {
        _cleaning = oldest;
        _toCopy.Clear();

        // Sort the buckets, so that the content of the log does not depend on dictionary order.
        foreach (var bucket in _buckets.Values.Where(bucket => bucket.Needs(oldest)).OrderBy(bucket => bucket.Bucket))
        {
            _toCopy.Enqueue(bucket);
        }
    }

    /// <summary>Copies up to a budget of live records out of the oldest segment, in a batch of their own.</summary>
    /// <remarks>
    /// The copies cannot resurrect overwritten records:
    /// 1. The index reflects the previous batch, and only this loop changes it.
    /// 2. Appends that are queued during the copy go into a later batch, so they are replayed after the copies.
    /// 3. At their position in the log, the copied records therefore match the log's state exactly.
    /// </remarks>
    private async ValueTask CopyForwardAsync(SegmentFile oldest)
    {
        Invariant.Check(_toCopy.Count > 0, $"segment {oldest.Number} has {oldest.LiveRecords} live records that no bucket knows");
        using var decryptor = _environment.Encryption?.CreateDecryptor();
        _own.Clear();
        while (_own.PayloadBytes < _environment.Options.CopyBudgetBytes && _toCopy.TryPeek(out var bucket))
        {
            bucket.CopySmallState(oldest, _own);
            if (await CopyEntriesAsync(bucket, oldest, decryptor))
            {
                _toCopy.Dequeue();
            }
        }

        if (_own.RecordCount > 0)
        {
            await WriteAsync(_own, BatchKind.Copies);
        }
    }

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
                Flush();
                if (_own.PayloadBytes >= _environment.Options.CopyBudgetBytes)
                {
                    return false;
                }
            }

            await RunReader.ReadAsync(run, decryptor, entries);
            bytes += run.RecordBytes;
        }

        Flush();
        return true;

        void Flush()
        {
            if (entries.Count > 0)
            {
                _own.AddEntries(RecordKind.EntriesCopied, bucket.Bucket, CollectionsMarshal.AsSpan(entries));
                entries.Clear();
                bytes = 0;
            }
        }
    }

    private async ValueTask CloseFilesAsync()
    {
        List<SegmentFile> unused = [];
        lock (_gate)
        {
            foreach (var segment in _segments.Concat(_dropped))
            {
                if (segment.Release())
                {
                    unused.Add(segment);
                }
            }
        }

        foreach (var segment in unused)
        {
            await segment.File.DisposeAsync();
        }
    }
}
