using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Files;

/// <summary>Applies an operation to the files of a directory, several at a time, and reports the totals.</summary>
/// <param name="session">The destination of the report.</param>
/// <param name="path">The directory, for the report.</param>
/// <param name="status">The past tense of the operation, such as "moved".</param>
internal sealed class DirectoryRun(CliSession session, string path, string status)
{
    // A file takes a slot for each MiB, up to the size of a block. So 64 small files are in flight, or 8 large ones.
    private const int Slots = 64;
    private const int BytesPerSlot = 1 << 20;

    private readonly Lock _lock = new();
    private long _files;
    private long _bytes;
    private long _kept;
    private long _skipped;
    private long _leftAlone;
    private long? _deleted;

    /// <summary>Whether <see cref="WriteAsync"/> only counts.</summary>
    public bool IsDryRun { get; init; }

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
            Keep();
        }
    }

    /// <summary>Makes and counts the write that stems from a listed file.</summary>
    public async ValueTask WriteAsync(StoreFileInfo listed, Func<ValueTask<FileWriteResult>> write)
    {
        if (IsDryRun)
        {
            Count(listed);
            return;
        }

        try
        {
            await CountAsync(write());
        }
        catch (Exception e) when (e is ArgumentException or StoreException { Code: ErrorCode.NotFound or ErrorCode.Compacted or ErrorCode.FileDamaged })
        {
            // A file can go away between the list and its turn, and its new path can be too long. Neither is a reason to leave the other files behind.
            Skip(listed.Path, e.Message);
        }
    }

    /// <summary>Counts an existing file that needs no write.</summary>
    public void Keep() => Interlocked.Increment(ref _kept);

    /// <summary>Counts a file that the command does not select.</summary>
    public void LeaveAlone() => Interlocked.Increment(ref _leftAlone);

    /// <summary>Counts a path that must have no file, if it had one.</summary>
    public void CountDeleted(bool hadFile)
    {
        lock (_lock)
        {
            _deleted = (_deleted ?? 0) + (hadFile ? 1 : 0);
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
    public async Task<ExitCode> RunAsync<T>(
        IAsyncEnumerable<T> items, Func<T, long> sizeOf, Func<T, CancellationToken, ValueTask> operation, CancellationToken cancellationToken)
    {
        try
        {
            var work = ForEachAsync(items, sizeOf, operation, cancellationToken);
            await new ProgressDisplay(session.Host).ShowAsync($"files {status}", total: null, () => Interlocked.Read(ref _files), work);
        }
        catch (Exception e) when (!IsDryRun && e is StoreException or OperationCanceledException)
        {
            session.Notify($"ostore: Stopped after {_files} files were {status}. Run the same command again to finish.");
            throw;
        }

        return Report();
    }

    /// <summary>Runs the operation for as many items at a time as their sizes allow.</summary>
    internal static async Task ForEachAsync<T>(
        IAsyncEnumerable<T> items, Func<T, long> sizeOf, Func<T, CancellationToken, ValueTask> operation, CancellationToken cancellationToken)
    {
        using var free = new SemaphoreSlim(Slots);
        var options = new ParallelOptions { MaxDegreeOfParallelism = Slots, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(items.Select(AdmitAsync), options, async (next, end) =>
        {
            // A failure keeps its slots, because it cancels the run.
            await operation(next.Item, end);
            free.Release(next.Slots);
        });

        // The enumeration admits one item at a time, so two items never wait for each other's slots.
        async ValueTask<(T Item, int Slots)> AdmitAsync(T item, CancellationToken end)
        {
            var slots = (int)Math.Min(1 + (sizeOf(item) / BytesPerSlot), FileLimits.MaxBlockBytes / BytesPerSlot);
            for (var i = 0; i < slots; i++)
            {
                await free.WaitAsync(end);
            }

            return (item, slots);
        }
    }

    private ExitCode Report()
    {
        if (_files + _kept + _skipped == 0 && _deleted is null)
        {
            var reason = _leftAlone > 0 ? $"all {_leftAlone} were left alone" : "there is none";
            throw new FailureException(ErrorCode.NotFound, $"No file was {status}, because {reason} below '{TerminalText.Plain(path)}'.");
        }

        (long? Count, string Text)[] others =
        [
            (_deleted, $"; deleted {_deleted}"), (_kept, $"; kept {_kept} existing"), (_leftAlone, $"; left {_leftAlone} alone"),
            (_skipped, $"; skipped {_skipped}"),
        ];
        var rest = string.Concat(others.Where(static each => each.Count > 0).Select(static each => each.Text));
        session.WriteResult(
            new DirectoryOutput(path, IsDryRun ? "counted" : status, _files, _bytes, _kept, _skipped, _deleted, _leftAlone > 0 ? _leftAlone : null),
            FileJson.Default.DirectoryOutput,
            $"{(IsDryRun ? "would have " : "")}{status} {_files} files: {_bytes} bytes{rest}");
        return _skipped == 0 ? ExitCode.Ok : ExitCode.Failed;
    }
}
