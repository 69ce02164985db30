using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;

namespace OrleansStore.Storage.Log;

/// <summary>
/// Handles a disk that another process fills before the log notices that the reserve is gone. The loop waits, as it would for a slow disk, and continues once
/// space is available. It also waits if the process runs out of file handles.
/// </summary>
/// <remarks>
/// A write that fails for lack of space can be retried, because no part of its batch has been synced or acknowledged. A failed sync is never retried,
/// regardless of the cause (invariant "a failed fsync is final").
/// </remarks>
internal sealed class FullDiskRetry(LogEnvironment environment, SpaceAccount space, AppendQueue queue)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    // The number of consecutive writes that must fail despite apparently free space before the measurement is distrusted. One failure may be a coincidence.
    private const int MaxUnexplainedFailures = 3;

    private int _unexplainedFailures;
    private volatile string? _impediment;

    /// <summary>The reason why the log is temporarily unable to write, although it has not failed; null while it is working.</summary>
    public string? Impediment => _impediment;

    /// <summary>Records that a write has succeeded.</summary>
    public void Reset() => (_impediment, _unexplainedFailures) = (null, 0);

    /// <summary>Records a failed write and waits before it is retried.</summary>
    /// <param name="bytes">The size of the failed write.</param>
    /// <param name="reason">The cause of the failure.</param>
    /// <param name="isNewFile">Whether the operation was creating a file.</param>
    /// <exception cref="IOException">The log was closed or has failed.</exception>
    public async ValueTask WaitAsync(int bytes, IOException reason, bool isNewFile)
    {
        _unexplainedFailures = reason is DiskFullException && space.Report.AvailableBytes > bytes ? _unexplainedFailures + 1 : 0;
        _impediment = reason is DiskFullException
            ? $"The disk of {environment.Directory} is full. Nothing can be written until space is freed."
            : $"No file can be opened in {environment.Directory}, because there are no file handles left. Nothing can be written until some are free.";
        await Task.Delay(Interval, environment.Time);
        await (_unexplainedFailures < MaxUnexplainedFailures ? space.CheckAsync() : space.CheckAfterRefusalAsync(isNewFile));
        if (queue.Refusal is not null)
        {
            throw new IOException("The log was closed while it waited for disk space or file handles.", reason);
        }
    }
}
