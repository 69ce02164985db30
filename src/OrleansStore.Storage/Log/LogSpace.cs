using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;

namespace OrleansStore.Storage.Log;

/// <summary>Measures the free space on the log's volume, and shares the verdict of the <see cref="DiskSpaceMonitor"/> between threads.</summary>
internal sealed class LogSpace(LogEnvironment environment, AsyncSignal loopSignal)
{
    // Also check free space after this many bytes, because a fast disk could fill the whole reserve within one check interval.
    private const long CheckAfterBytes = 16L << 20;

    // Guards the monitor and the three fields after it.
    private readonly Lock _gate = new();
    private readonly DiskSpaceMonitor _monitor = new(environment.Options);
    private long _checkedAt;
    private long _measuredBytes;
    private long _bytesSinceCheck;

    private volatile DiskSpaceState _state = DiskSpaceState.Ample;
    private long _largestSnapshotBytes;

    // Used by the loop only.
    private bool _areNewFilesRefused;

    public DiskSpaceState State => _state;

    /// <summary>The result of the last measurement.</summary>
    public SpaceReport Report
    {
        get
        {
            lock (_gate)
            {
                return _monitor.Report;
            }
        }
    }

    /// <summary>The size of the largest snapshot in the same data folder. Replacing it needs as much free space.</summary>
    public long LargestSnapshotBytes
    {
        get => Interlocked.Read(ref _largestSnapshotBytes);
        set => Interlocked.Exchange(ref _largestSnapshotBytes, value);
    }

    public bool IsCheckDue
    {
        get
        {
            lock (_gate)
            {
                return _bytesSinceCheck >= Math.Min(CheckAfterBytes, _monitor.Report.AvailableBytes / 8) || environment.Ballast?.WasReleased == true
                    || environment.Time.GetElapsedTime(_checkedAt) >= environment.Options.SpaceCheckInterval;
            }
        }
    }

    public void CountWritten(long bytes)
    {
        lock (_gate)
        {
            _bytesSinceCheck += bytes;
        }
    }

    /// <summary>Returns the bytes that may still be written for a purpose. It errs on the low side, because deletions count only once measured.</summary>
    public long SpaceFor(SpaceUse use)
    {
        lock (_gate)
        {
            return use == SpaceUse.Entries && _state == DiskSpaceState.Critical ? 0 : _monitor.Report.SpaceFor(use) - _bytesSinceCheck;
        }
    }

    /// <summary>Counts bytes that are about to be written beside the log. Returns false if they do not fit.</summary>
    public async ValueTask<bool> TryTakeAsync(SpaceUse use, long bytes)
    {
        if (IsCheckDue || SpaceFor(use) < bytes)
        {
            await CheckAsync();
        }

        lock (_gate)
        {
            var fits = SpaceFor(use) >= bytes;
            _bytesSinceCheck += fits ? bytes : 0;
            return fits;
        }
    }

    /// <summary>Returns the maximum size of a new snapshot, based on the last measurement.</summary>
    /// <param name="promisedBytes">The bytes that snapshots in progress have yet to write.</param>
    public long SpaceForSnapshot(long promisedBytes)
    {
        lock (_gate)
        {
            return _monitor.RoomForSnapshot(promisedBytes);
        }
    }

    public ValueTask<DiskSpaceState> CheckAsync() => MeasureAsync(markUnusable: null);

    /// <summary>Measures the free space and counts it as unusable, because writes or new files keep failing in spite of it.</summary>
    public ValueTask<DiskSpaceState> CheckAfterRefusalAsync(bool isNewFile)
    {
        _areNewFilesRefused |= isNewFile;
        return MeasureAsync(isNewFile ? _monitor.NoteFileRefusal : _monitor.NoteRefusal);
    }

    /// <summary>Counts the free space as usable again, if only the creation of files had failed.</summary>
    public async ValueTask OnFileCreatedAsync()
    {
        if (_areNewFilesRefused)
        {
            _areNewFilesRefused = false;
            lock (_gate)
            {
                _monitor.NoteFileCreated();
            }

            await CheckAsync();
        }
    }

    private async ValueTask<DiskSpaceState> MeasureAsync(Action<DiskSpace>? markUnusable)
    {
        var space = await environment.Files.GetSpaceAsync(environment.Directory);
        lock (_gate)
        {
            // Space that was freed since the refusal is usable. Hiding it would keep the disk full until a restart.
            markUnusable?.Invoke(space with { AvailableBytes = Math.Min(space.AvailableBytes, _measuredBytes) });
            _measuredBytes = space.AvailableBytes;
            _checkedAt = environment.Time.GetTimestamp();
            _bytesSinceCheck = 0;
            _state = _monitor.Update(space, LargestSnapshotBytes);
        }

        if (_state != DiskSpaceState.Ample)
        {
            // Wake the loop, because it may be able to reclaim space even if there are no writes.
            loopSignal.Set();
        }

        return _state;
    }
}
