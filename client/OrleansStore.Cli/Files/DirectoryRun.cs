using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Files;

/// <summary>Applies an operation to the files of a directory, several at a time, and reports the totals.</summary>
/// <param name="session">The destination of the report.</param>
/// <param name="path">The directory, for the report.</param>
/// <param name="status">The past tense of the operation, such as "moved".</param>
internal sealed class DirectoryRun(CliSession session, string path, string status)
{
    private const int Workers = 8;

    private readonly Lock _lock = new();
    private long _files;
    private long _bytes;
    private long _kept;
    private long _skipped;

    /// <summary>Counts a file that is done.</summary>
    public void Count(StoreFileInfo file)
    {
        Interlocked.Increment(ref _files);
        Interlocked.Add(ref _bytes, file.Size);
    }

    /// <summary>Waits for a write and counts it. If its condition does not hold, the existing file counts as kept.</summary>
    public async ValueTask CountAsync(ValueTask<FileWriteResult> write)
    {
        try
        {
            Count((await write).File);
        }
        catch (StoreException e) when (e.Code == ErrorCode.PreconditionFailed)
        {
            Interlocked.Increment(ref _kept);
        }
    }

    /// <summary>Reports a file that is left out. The command continues, and exits with 1.</summary>
    public void Skip(string name, string reason)
    {
        lock (_lock)
        {
            _skipped++;
            session.Notify($"ostore: Skipped '{name}'. {reason}");
        }
    }

    /// <summary>Runs the operation for all items. A failure of the store ends the run.</summary>
    /// <exception cref="FailureException">There are no items.</exception>
    public async Task<ExitCode> RunAsync<T>(IAsyncEnumerable<T> items, Func<T, CancellationToken, ValueTask> operation, CancellationToken cancellationToken)
    {
        try
        {
            var work = Parallel.ForEachAsync(items, new ParallelOptions { MaxDegreeOfParallelism = Workers, CancellationToken = cancellationToken }, operation);
            await new ProgressDisplay(session.Host).ShowAsync($"files {status}", total: null, () => Interlocked.Read(ref _files), work);
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException)
        {
            session.Notify($"ostore: Stopped after {_files} files were {status}. Run the same command again to finish.");
            throw;
        }

        if (_files + _kept + _skipped == 0)
        {
            throw new FailureException(ErrorCode.NotFound, $"No file was {status}, because there is none below '{TerminalText.Plain(path)}'.");
        }

        session.WriteResult(
            new DirectoryOutput(path, status, _files, _bytes, _kept, _skipped),
            FileJson.Default.DirectoryOutput,
            $"{status} {_files} files: {_bytes} bytes{(_kept > 0 ? $"; kept {_kept} existing" : "")}{(_skipped > 0 ? $"; skipped {_skipped}" : "")}");
        return _skipped == 0 ? ExitCode.Ok : ExitCode.Failed;
    }
}
