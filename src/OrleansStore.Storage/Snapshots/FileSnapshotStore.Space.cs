using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;

namespace OrleansStore.Storage.Snapshots;

/// <content>
/// Reserves disk space for snapshots. A snapshot starts only if all of it fits, because a partial one would only take space that the log needs.
/// </content>
internal sealed partial class FileSnapshotStore
{
    /// <inheritdoc/>
    public bool HasRoomFor(long bytes)
    {
        lock (_gate)
        {
            return _log.SpaceForSnapshot(SumOfPromised()) >= bytes;
        }
    }

    /// <inheritdoc/>
    public IDisposable MarkUrgent(BucketId bucket)
    {
        lock (_gate)
        {
            _urgentDirectories.Add(DirectoryOf(bucket));
            return new Urgency(this, DirectoryOf(bucket));
        }
    }

    /// <inheritdoc/>
    public ValueTask SuspendAsync(IFile file)
    {
        Settle(file.Path);
        return file.DisposeAsync();
    }

    /// <summary>Makes the reserve large enough to rewrite the tables of any bucket, and returns the space for a new table.</summary>
    internal async ValueTask<long> ReserveForTablesAsync(long largestBucketBytes)
    {
        lock (_gate)
        {
            _largestTablesBytes = largestBucketBytes;
            _log.LargestSnapshotBytes = Math.Max(_largestSnapshotBytes, _largestTablesBytes);
        }

        await GuardWriteAsync(_log.CheckSpaceAsync);
        lock (_gate)
        {
            return _log.SpaceForSnapshot(SumOfPromised());
        }
    }

    /// <summary>Reserves space for a staged file.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.DiskFull"/>: there is not enough space.</exception>
    private async ValueTask PromiseAsync(string path, long bytes)
    {
        if (bytes > 0)
        {
            await GuardReadAsync(_log.CheckSpaceAsync);
        }

        lock (_gate)
        {
            var space = _log.SpaceReport.SpaceFor(UseOf(path)) - SumOfPromised();
            if (bytes > space && bytes > 0)
            {
                throw new StoreException(
                    ErrorCode.DiskFull,
                    $"The disk has no space for a snapshot of {ByteText.Of(bytes)}: only {ByteText.Of(Math.Max(0, space))} are left for snapshots.",
                    isTransient: true);
            }

            _promised[path] = bytes;
        }
    }

    private SpaceUse UseOf(string path)
    {
        lock (_gate)
        {
            return _urgentDirectories.Contains(FilePath.Parent(path)) ? SpaceUse.Relief : SpaceUse.Snapshot;
        }
    }

    /// <summary>Subtracts written bytes from the reservation, because the volume's free space now reflects them.</summary>
    private void Keep(string path, int bytes)
    {
        lock (_gate)
        {
            if (_promised.TryGetValue(path, out var left))
            {
                _promised[path] = Math.Max(0, left - bytes);
            }
        }
    }

    private void Settle(string path)
    {
        lock (_gate)
        {
            _promised.Remove(path);
        }
    }

    private long SumOfPromised()
    {
        var sum = 0L;
        foreach (var (_, bytes) in _promised)
        {
            sum += bytes;
        }

        return sum;
    }

    private void PublishLargestSize()
    {
        var largest = 0L;
        lock (_gate)
        {
            foreach (var (_, list) in _snapshots)
            {
                largest = Math.Max(largest, list[^1].SizeBytes);
            }

            _largestSnapshotBytes = largest;
            _log.LargestSnapshotBytes = Math.Max(_largestSnapshotBytes, _largestTablesBytes);
        }
    }

    private sealed class Urgency(FileSnapshotStore owner, string directory) : IDisposable
    {
        public void Dispose()
        {
            lock (owner._gate)
            {
                owner._urgentDirectories.Remove(directory);
            }
        }
    }
}
