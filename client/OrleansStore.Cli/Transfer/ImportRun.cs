using System.Threading.Channels;

namespace OrleansStore.Cli.Transfer;

/// <summary>Writes the records of a file concurrently. Records with the same key are written in the order of their lines.</summary>
/// <remarks>
/// A key always goes to the same worker, and a worker writes one record after the other, so the last line of a key wins. At most
/// <see cref="QueuedPerWorker"/> records and one more wait with each worker, whatever the length of the file. Reading ends at the first failure.
/// If a single record is at fault, the workers still write all earlier lines, so that the import can continue after that record.
/// </remarks>
internal sealed class ImportRun(ImportTargets targets, ImportOptions options) : IDisposable
{
    private const int QueuedPerWorker = 2;

    private readonly Channel<ImportLine>[] _queues = [.. Enumerable.Range(0, options.Callers).Select(_ => Channel.CreateBounded<ImportLine>(QueuedPerWorker))];
    private readonly long[] _outcomes = new long[Enum.GetValues<ImportOutcome>().Length];
    private readonly Lock _lock = new();

    // The first failure cancels this, because reading the next line may block for a long time.
    private readonly CancellationTokenSource _reading = new();
    private ImportFailure? _failure;
    private long _firstUndone = long.MaxValue;
    private long _lines;
    private long _records;
    private long _valueBytes;

    /// <summary>How many records were written or left alone up to now.</summary>
    public long Done => Interlocked.Read(ref _outcomes[(int)ImportOutcome.Written]) + Interlocked.Read(ref _outcomes[(int)ImportOutcome.Existing]);

    private bool HasFailed => Volatile.Read(ref _failure) is not null;

    /// <summary>Imports all lines. A failure is part of the result.</summary>
    /// <exception cref="IOException">The input cannot be read. The records read before that are written.</exception>
    public async Task<ImportTally> RunAsync(ImportSource input, CancellationToken cancellationToken)
    {
        var workers = _queues.Select(queue => WorkAsync(queue.Reader, cancellationToken)).ToList();
        ImportFailure? failure = null;
        try
        {
            using var cancelled = cancellationToken.Register(_reading.Cancel);
            await ReadAsync(input, cancellationToken);
        }
        catch (OperationCanceledException) when (HasFailed)
        {
            // A worker has recorded the cause.
        }
        catch (Exception e) when (e is FormatException or ImportFileException or StoreException or ArgumentException or OperationCanceledException)
        {
            failure = new ImportFailure(_lines + 1, null, e);
        }
        finally
        {
            foreach (var queue in _queues)
            {
                queue.Writer.Complete();
            }

            await Task.WhenAll(workers);
        }

        // This failure is recorded only now, so that the lines before it are still written.
        if (failure is not null)
        {
            Fail(failure);
        }

        return new ImportTally(_records, _outcomes, _valueBytes, Math.Min(_firstUndone - 1, _lines), _failure);
    }

    public void Dispose() => _reading.Dispose();

    private static bool IsRecordAtFault(Exception error) => error is ArgumentException
        or StoreException { Code: ErrorCode.BadRequest or ErrorCode.KeyTooLarge or ErrorCode.ValueTooLarge or ErrorCode.LeaseLimit };

    private async Task ReadAsync(ImportSource input, CancellationToken cancellationToken)
    {
        await foreach (var line in input.ReadAsync(_reading.Token))
        {
            if (HasFailed)
            {
                return;
            }

            if (!ImportSource.IsBlank(line.Span))
            {
                await TakeAsync(input, _lines + 1, line, cancellationToken);
            }

            _lines++;
        }

        if (HasFailed)
        {
            return;
        }

        input.RequireComplete();
        if (input.IsEmptyExport)
        {
            await targets.DeclareEmptyAsync(cancellationToken);
        }
    }

    private async ValueTask TakeAsync(ImportSource input, long number, ReadOnlyMemory<byte> line, CancellationToken cancellationToken)
    {
        // The first line describes the keyspaces of all records, so --skip does not apply to it.
        if (input.Classify(line) is { } frame)
        {
            await (frame.Keyspaces is { } keyspaces ? targets.DeclareAsync(keyspaces, cancellationToken) : Task.CompletedTask);
            return;
        }

        if (number <= options.Skip)
        {
            Count(ImportOutcome.Skipped);
        }
        else if (TryParse(input, number, line) is not { } record)
        {
            return;
        }
        else if (await targets.FindAsync(record, cancellationToken) is { } target)
        {
            var worker = (int)((uint)record.Key.GetHashCode() % (uint)_queues.Length);
            await _queues[worker].Writer.WriteAsync(new ImportLine(number, record, target), cancellationToken);
        }
        else
        {
            Count(ImportOutcome.NotSelected);
        }

        _records++;
    }

    private TransferRecord? TryParse(ImportSource input, long number, ReadOnlyMemory<byte> line)
    {
        try
        {
            return input.Parse(line);
        }
        catch (FormatException e)
        {
            Fail(new ImportFailure(number, null, e) { IsRecordAtFault = true });
            return null;
        }
    }

    private async Task WorkAsync(ChannelReader<ImportLine> lines, CancellationToken cancellationToken)
    {
        await foreach (var line in lines.ReadAllAsync(CancellationToken.None))
        {
            if (Volatile.Read(ref _failure) is { } failure && !(failure.IsRecordAtFault && line.Number < failure.Line))
            {
                NotDone(line.Number);
                continue;
            }

            try
            {
                var outcome = await line.Target.WriteAsync(line.Record, cancellationToken);
                Interlocked.Add(ref _valueBytes, outcome == ImportOutcome.Written ? line.Record.Value.Length : 0);
                Count(outcome);
            }
            catch (Exception e) when (e is StoreException or ArgumentException or OperationCanceledException)
            {
                Fail(new ImportFailure(line.Number, line.Record.Key, e) { IsRecordAtFault = IsRecordAtFault(e) });
            }
        }
    }

    private void Count(ImportOutcome outcome) => Interlocked.Increment(ref _outcomes[(int)outcome]);

    /// <summary>Ends the import. If several lines fail, the earliest one is reported.</summary>
    private void Fail(ImportFailure failure)
    {
        lock (_lock)
        {
            _failure = _failure is null || failure.Line < _failure.Line ? failure : _failure;
            NotDone(failure.Line);
        }

        _reading.Cancel();
    }

    private void NotDone(long line)
    {
        lock (_lock)
        {
            _firstUndone = Math.Min(_firstUndone, line);
        }
    }
}
