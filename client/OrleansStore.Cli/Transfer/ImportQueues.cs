using System.Threading.Channels;

namespace OrleansStore.Cli.Transfer;

/// <summary>The lines that wait for the workers of an import, with limits on their number and their bytes. It has one writer.</summary>
/// <param name="workers">The number of workers.</param>
internal sealed class ImportQueues(int workers) : IDisposable
{
    /// <summary>The most lines in one batch, and in the queue of one worker.</summary>
    public const int MaxBatchLines = 512;

    private const int MaxBatchBytes = 1024 * 1024;
    private const int MaxBytes = 64 * 1024 * 1024;

    private readonly Channel<ImportLine>[] _queues = [.. Enumerable.Range(0, workers).Select(_ => Channel.CreateBounded<ImportLine>(MaxBatchLines))];
    private readonly SemaphoreSlim _belowLimit = new(0);
    private readonly SemaphoreSlim _released = new(0);
    private long _bytes;
    private long _lines;
    private volatile bool _isDraining;

    /// <summary>Adds a line to the queue of its key. Waits while the limits are exceeded.</summary>
    public async ValueTask AddAsync(ImportLine line, CancellationToken cancellationToken)
    {
        while (Interlocked.Read(ref _bytes) > MaxBytes)
        {
            await _belowLimit.WaitAsync(cancellationToken);
        }

        Interlocked.Add(ref _bytes, line.Record.Value.Length);
        Interlocked.Increment(ref _lines);
        await _queues[line.Target.WorkerOf(line.Record.Key, workers)].Writer.WriteAsync(line, cancellationToken);
    }

    /// <summary>Waits until all lines that were added are done.</summary>
    public async Task DrainAsync(CancellationToken cancellationToken)
    {
        _isDraining = true;
        while (Interlocked.Read(ref _lines) > 0)
        {
            await _released.WaitAsync(cancellationToken);
        }

        _isDraining = false;
    }

    public void Complete()
    {
        foreach (var queue in _queues)
        {
            queue.Writer.Complete();
        }
    }

    /// <summary>Takes the next lines of a worker that have one keyspace and different keys. Returns none after the last line.</summary>
    public async ValueTask<List<ImportLine>> TakeAsync(int worker, int maxLines)
    {
        var queue = _queues[worker].Reader;
        List<ImportLine> batch = [];
        HashSet<StoreKey> keys = [];
        var bytes = 0;
        if (await queue.WaitToReadAsync(CancellationToken.None))
        {
            while (batch.Count < maxLines && bytes < MaxBatchBytes && queue.TryPeek(out var line)
                && (batch.Count == 0 || line.Target == batch[0].Target) && keys.Add(line.Record.Key) && queue.TryRead(out _))
            {
                batch.Add(line);
                bytes += line.Record.Value.Length;
            }
        }

        return batch;
    }

    /// <summary>Releases the bytes of a batch that is done.</summary>
    public void Release(List<ImportLine> batch)
    {
        var bytes = batch.Sum(static line => line.Record.Value.Length);
        if (Interlocked.Add(ref _bytes, -bytes) is <= MaxBytes and var left && left + bytes > MaxBytes)
        {
            _belowLimit.Release();
        }

        if (Interlocked.Add(ref _lines, -batch.Count) == 0 && _isDraining)
        {
            _released.Release();
        }
    }

    public void Dispose()
    {
        _belowLimit.Dispose();
        _released.Dispose();
    }
}
