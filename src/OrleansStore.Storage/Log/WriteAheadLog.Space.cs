using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Log;

/// <content>
/// Handles a disk that another process fills before the log notices that the reserve is gone. The log waits, as it would for a slow disk, and continues once
/// space is available.
/// </content>
/// <remarks>
/// A write that fails for lack of space can be retried, because no part of its batch has been synced or acknowledged. A failed sync is never retried,
/// regardless of the cause (invariant "a failed fsync is final").
/// </remarks>
internal sealed partial class WriteAheadLog
{
    private static readonly TimeSpan FullDiskRetryInterval = TimeSpan.FromMilliseconds(100);

    // The number of consecutive writes that must fail despite apparently free space before the measurement is distrusted. One failure may be a coincidence.
    private const int MaxContradictions = 3;

    private int _contradictions;
    private bool _areFilesRefused;

    /// <summary>Waits for the retry interval before another attempt to get a file handle.</summary>
    /// <exception cref="StoreException">The log failed or was closed.</exception>
    public async ValueTask PauseAsync()
    {
        await Task.Delay(FullDiskRetryInterval, _environment.Time);
        if (Failure is { } failure)
        {
            throw failure;
        }
    }

    private async ValueTask WriteWhenSpaceIsFreeAsync(long position, ReadOnlyMemory<byte> bytes)
    {
        while (true)
        {
            try
            {
                await _active.File.WriteAsync(position, bytes);
                OnSpaceFound();
                return;
            }
            catch (DiskFullException reason)
            {
                await WaitForSpaceAsync(bytes.Length, reason, isForFile: false);
            }
        }
    }

    private async ValueTask<SegmentFile> CreateWhenSpaceIsFreeAsync()
    {
        while (true)
        {
            try
            {
                var segment = await _factory.CreateAsync(_active.Number + 1, _nextSequence, _firstSegment, _active.End);
                await OnFileCreatedAsync();
                OnSpaceFound();
                return segment;
            }
            catch (IOException reason) when (reason is DiskFullException || HandleShortage.IsReasonOf(reason))
            {
                await WaitForSpaceAsync(SegmentHeader.SizeBytes, reason, isForFile: true);
            }
        }
    }

    private void OnSpaceFound() => (_impediment, _contradictions) = (null, 0);

    private void HideFromFiles(DiskSpace space)
    {
        _areFilesRefused = true;
        _monitor.NoteFileRefusal(space);
    }

    private async ValueTask OnFileCreatedAsync()
    {
        if (_areFilesRefused)
        {
            _areFilesRefused = false;
            lock (_gate)
            {
                _monitor.NoteFileCreated();
            }

            await CheckSpaceAsync();
        }
    }

    /// <summary>Records a failed write and waits before it is retried.</summary>
    /// <param name="bytes">The size of the failed write.</param>
    /// <param name="reason">The cause of the failure.</param>
    /// <param name="isForFile">Whether the operation was creating a file.</param>
    /// <exception cref="IOException">The log is stopping or has failed.</exception>
    private async ValueTask WaitForSpaceAsync(int bytes, IOException reason, bool isForFile)
    {
        _contradictions = reason is DiskFullException && SpaceReport.AvailableBytes > bytes ? _contradictions + 1 : 0;
        _impediment = reason is DiskFullException
            ? $"The disk of {_environment.Directory} is full. Nothing can be written until space is freed."
            : $"No file can be opened in {_environment.Directory}, because there are no file handles left. Nothing can be written until some are free.";
        await Task.Delay(FullDiskRetryInterval, _environment.Time);
        await CheckSpaceAsync(_contradictions < MaxContradictions ? null : isForFile ? HideFromFiles : _monitor.NoteRefusal);
        lock (_gate)
        {
            if (_isStopping || _failure is not null)
            {
                throw new IOException("The log was closed while it waited for disk space or file handles.", reason);
            }
        }
    }
}
