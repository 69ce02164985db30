using OrleansStore.Client;
using OrleansStore.Indexes;

namespace OrleansStore.Cli.Transfer;

/// <summary>Writes the records of a file in concurrent batches. Records with the same key are written in the order of their lines.</summary>
/// <remarks>
/// A key always goes to the same worker, and a worker writes one batch after the other. No batch has a key twice, so the last line of a key
/// wins. The memory does not depend on the length of the file. Reading ends at the first failure.
/// If a single record is at fault, the workers still write all earlier lines, so that the import can continue after that record.
/// A schema waits for all earlier lines, because an export has documents from before its rules, such as duplicates under a failed index.
/// A document that its collection refuses again at the end is no failure: it is passed to <paramref name="onRefused"/>, one at a time.
/// </remarks>
internal sealed class ImportRun(ImportTargets targets, ImportOptions options, TimeProvider time, Action<ImportFailure> onRefused) : IDisposable
{
    private const int FirstBatchLines = 16;

    // Batches grow while they take less than half of this time, and shrink if they take longer. So they do not time out on a slow network.
    private static readonly TimeSpan LongestBatch = TimeSpan.FromMilliseconds(800);

    private readonly ImportQueues _queues = new(options.Callers);
    private readonly RefusedDocuments _refused = new();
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
        var workers = Enumerable.Range(0, options.Callers).Select(worker => WorkAsync(worker, cancellationToken)).ToList();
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
            _queues.Complete();
            await Task.WhenAll(workers);
        }

        // This failure is recorded only now, so that the lines before it are still written.
        if (failure is not null)
        {
            Fail(failure);
        }

        await RetryRefusedAsync(cancellationToken);
        return new ImportTally(_records, _outcomes, _valueBytes, Math.Min(_firstUndone - 1, _lines), _failure);
    }

    public void Dispose()
    {
        _reading.Dispose();
        _queues.Dispose();
    }

    private static bool IsRecordAtFault(Exception error) => error is ArgumentException
        or StoreException { Code: ErrorCode.BadRequest or ErrorCode.KeyTooLarge or ErrorCode.ValueTooLarge or ErrorCode.LeaseLimit };

    private async Task RetryRefusedAsync(CancellationToken cancellationToken)
    {
        if (_refused.FirstLine is not null && _failure is null or { IsRecordAtFault: true })
        {
            try
            {
                await targets.SettleAsync(cancellationToken);
                await _refused.RetryAsync(CountRetried, cancellationToken);
            }
            catch (Exception e) when (e is StoreException or ArgumentException or OperationCanceledException)
            {
                Fail(new ImportFailure(_refused.FirstLine ?? _lines, null, e));
            }
        }

        NotDone(_refused.FirstLine ?? long.MaxValue);
    }

    private void CountRetried(ImportLine line, ImportOutcome outcome, StoreException? refusal)
    {
        if (refusal is not null)
        {
            Refuse(new ImportFailure(line.Number, line.Record.Key, refusal));
            return;
        }

        CountWritten(line, outcome);
    }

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
        input.RequireContent();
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
            await (frame.Keyspaces is null ? Task.CompletedTask : targets.DeclareAsync(frame, cancellationToken));
            return;
        }

        if (number <= options.Skip)
        {
            input.NoteSkipped(line);
            Count(ImportOutcome.Skipped);
        }
        else if (TryParse(input, number, line) is not { } record)
        {
            return;
        }
        else if (await targets.FindAsync(record, cancellationToken) is not { } target)
        {
            Count(ImportOutcome.NotSelected);
        }
        else if (await targets.MayRepeatJobAsync(record, cancellationToken))
        {
            Count(ImportOutcome.BelongsToQueue);
        }
        else
        {
            await (CollectionName.OfSchema(record.Key).IsEmpty ? Task.CompletedTask : _queues.DrainAsync(cancellationToken));
            await _queues.AddAsync(new ImportLine(number, record, target), cancellationToken);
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

    private async Task WorkAsync(int worker, CancellationToken cancellationToken)
    {
        var maxLines = FirstBatchLines;
        while (await _queues.TakeAsync(worker, maxLines) is [var first, ..] batch)
        {
            var started = time.GetTimestamp();
            for (var rest = batch; rest.Count > 0;)
            {
                rest = await WriteAsync(first.Target, Prepare(rest), cancellationToken);
            }

            _queues.Release(batch);
            var took = time.GetElapsedTime(started);
            maxLines = took > LongestBatch ? Math.Max(1, batch.Count / 2)
                : took < LongestBatch / 2 ? Math.Clamp(2 * batch.Count, maxLines, ImportQueues.MaxBatchLines)
                : maxLines;
        }
    }

    /// <summary>Returns the puts of the lines that must be written, and accounts for the other lines.</summary>
    private List<(ImportLine Line, Operation Put)> Prepare(List<ImportLine> batch)
    {
        List<(ImportLine, Operation)> puts = new(batch.Count);
        foreach (var line in batch.Select(static each => each with { Record = each.Target.Adapt(each.Record) }))
        {
            try
            {
                if (IsAbandoned(line))
                {
                    NotDone(line.Number);
                }
                else if (line.Target.FindObstacle(line.Record) is { } obstacle)
                {
                    Count(obstacle);
                }
                else
                {
                    puts.Add((line, line.Target.PutOf(line.Record)));
                    if (_refused.Remove(line))
                    {
                        // The last line of a key wins.
                        Count(ImportOutcome.Written);
                    }
                }
            }
            catch (ArgumentException e)
            {
                Fail(line, e);
            }
        }

        return puts;
    }

    private bool IsAbandoned(ImportLine line) => Volatile.Read(ref _failure) is { } failure && !(failure.IsRecordAtFault && line.Number < failure.Line);

    /// <summary>Writes puts in their order. Those that a batch cannot carry are sent alone.</summary>
    /// <returns>The lines whose lease has turned out to be missing. They must be prepared again.</returns>
    private async Task<List<ImportLine>> WriteAsync(ImportTarget target, List<(ImportLine Line, Operation Put)> puts, CancellationToken cancellationToken)
    {
        List<ImportLine> unleased = [];
        for (var start = 0; start < puts.Count;)
        {
            var (line, put) = puts[start];
            var nextAlone = puts.FindIndex(start, static each => ImportTarget.NeedsOwnRequest(each.Line.Record));
            var end = nextAlone < 0 ? puts.Count : Math.Max(nextAlone, start + 1);
            if (IsAbandoned(line))
            {
                NotDone(line.Number);
            }
            else
            {
                await (nextAlone == start
                    ? WriteAloneAsync(line, put, unleased, cancellationToken)
                    : WriteBatchAsync(target, puts.GetRange(start, end - start), unleased, cancellationToken));
            }

            start = end;
        }

        return unleased;
    }

    private async Task WriteAloneAsync(ImportLine line, Operation put, List<ImportLine> unleased, CancellationToken cancellationToken)
    {
        try
        {
            Count(line, await line.Target.WriteAloneAsync(line.Record, put, cancellationToken), unleased);
        }
        catch (Exception e) when (e is StoreException or ArgumentException or OperationCanceledException)
        {
            Fail(line, e);
        }
    }

    private async Task WriteBatchAsync(
        ImportTarget target, List<(ImportLine Line, Operation Put)> puts, List<ImportLine> unleased, CancellationToken cancellationToken)
    {
        try
        {
            var results = await target.WriteAsync(puts.Select(static each => each.Put), cancellationToken);
            for (var i = 0; i < results.Length; i++)
            {
                Count(puts[i].Line, results[i], unleased);
            }
        }
        catch (Exception e) when (e is ArgumentException or OperationCanceledException)
        {
            Fail(puts[0].Line, e);
        }
    }

    private void Count(ImportLine line, PutResult result, List<ImportLine> unleased)
    {
        try
        {
            Count(line, line.Target.OutcomeOf(line.Record, result), unleased);
        }
        catch (StoreException e)
        {
            Fail(line, e);
        }
    }

    private void Count(ImportLine line, ImportOutcome outcome, List<ImportLine> unleased)
    {
        if (outcome == ImportOutcome.LeaseEnded)
        {
            unleased.Add(line);
            return;
        }

        CountWritten(line, outcome);
    }

    private void CountWritten(ImportLine line, ImportOutcome outcome)
    {
        if (outcome == ImportOutcome.Written)
        {
            Interlocked.Add(ref _valueBytes, line.Record.Value.Length);
            line.Target.NoteWritten(line.Record);
        }

        Count(outcome);
    }

    private void Count(ImportOutcome outcome) => Interlocked.Increment(ref _outcomes[(int)outcome]);

    private void Fail(ImportLine line, Exception error)
    {
        var failure = new ImportFailure(line.Number, line.Record.Key, error) { IsRecordAtFault = IsRecordAtFault(error) };
        if (!ImportTarget.IsRefusal(error))
        {
            Fail(failure);
        }
        else if (!_refused.TryAdd(line))
        {
            Refuse(failure);
        }
    }

    private void Refuse(ImportFailure failure)
    {
        Count(ImportOutcome.Refused);
        lock (_lock)
        {
            onRefused(failure);
        }
    }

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
