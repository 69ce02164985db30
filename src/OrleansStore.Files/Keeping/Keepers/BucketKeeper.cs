using System.Collections.Concurrent;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>Collects the trash and keeps the copies of one bucket, for one term of its leader in this process. Safe for concurrent use.</summary>
/// <remarks>It reads the bucket's records once, and then follows their changes. It stores nothing of its own, so it can end at any time.</remarks>
internal sealed class BucketKeeper(BucketId bucket, FileRecords records, KeeperContext context)
{
    private static readonly ContentKind[] Kinds = [ContentKind.Block, ContentKind.Trash, ContentKind.Leftover];

    private readonly BlockIndex _index = new(bucket.Keyspace, context.Options);
    private readonly TrashCollector _collector = new(records, context);
    private readonly BlockMover _mover = new(records, context);
    private readonly ConcurrentQueue<(StoreKey Key, StoreRecord? Record)> _changes = new();

    // Keeps the changes in order while several tasks apply them.
    private readonly Lock _applying = new();
    private volatile bool _isLoaded;

    public BucketId Bucket => bucket;

    private MonotonicTime Now => records.Router.Now;

    /// <summary>Queues a change of the bucket. It does not block.</summary>
    /// <param name="key">The key.</param>
    /// <param name="record">The new record; null if it was removed.</param>
    public void OnChanged(StoreKey key, StoreRecord? record)
    {
        if (Array.IndexOf(Kinds, ContentKeys.KindOf(key.Bytes.Span)) >= 0)
        {
            _changes.Enqueue((key, record));
        }
    }

    /// <summary>Counts the blocks by the places of their copies; null until the records have been read.</summary>
    public List<BlockGroup>? CountBlocks()
    {
        if (!_isLoaded)
        {
            return null;
        }

        ApplyChanges();
        return _index.Count(Now);
    }

    /// <summary>Works until it is cancelled, and returns when all its steps have ended. It is called once.</summary>
    /// <exception cref="StoreException">The records of the bucket could not be read.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // The changes since before this read are applied afterwards and in order, so the index ends up current.
        foreach (var kind in Kinds)
        {
            await foreach (var record in records.ScanBucketAsync(kind, bucket.Number, cancellationToken))
            {
                Apply(record.Key, record, isChange: false);
            }
        }

        _isLoaded = true;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task> drops = [];
        List<Task> moves = [];
        try
        {
            while (true)
            {
                ApplyChanges();
                await FillAsync(drops, context.Options.MaxDrops, () => _collector.CollectDueAsync(stop.Token));
                await FillAsync(moves, context.Options.MaxMoves, () => MoveDueAsync(stop.Token));
                await Task.Delay(context.Options.TickInterval, context.Time, cancellationToken);
            }
        }
        finally
        {
            stop.Cancel();
            await Task.WhenAll(drops.Concat(moves).Select(EndAsync));
        }

        static async Task EndAsync(Task worker)
        {
            try
            {
                await worker;
            }
            catch (OperationCanceledException)
            {
                // This is how a worker ends. Rethrowing it would hide the exception that ended the keeper.
            }
        }
    }

    /// <summary>Starts workers until they are enough, or until one finds nothing to do.</summary>
    private static async ValueTask FillAsync(List<Task> workers, int count, Func<Task> start)
    {
        foreach (var ended in workers.FindAll(static worker => worker.IsCompleted))
        {
            workers.Remove(ended);
            await ended;
        }

        while (workers.Count < count && workers is [] or [.., { IsCompleted: false }])
        {
            workers.Add(start());
        }
    }

    private async Task MoveDueAsync(CancellationToken cancellationToken)
    {
        for (var isWorking = true; isWorking && _index.FindPriority(context.View(), Now) is { } priority;)
        {
            await context.Slots.EnterAsync(priority, cancellationToken);
            try
            {
                if (_index.Take(context.View(), Now) is { } key)
                {
                    isWorking = await _mover.TryMoveAsync(key, cancellationToken);
                    ApplyChanges();
                    _index.Release(key, Now);
                }
            }
            finally
            {
                context.Slots.Exit();
            }
        }
    }

    private void ApplyChanges()
    {
        lock (_applying)
        {
            while (_changes.TryDequeue(out var change))
            {
                Apply(change.Key, change.Record, isChange: true);
            }
        }
    }

    private void Apply(StoreKey key, StoreRecord? record, bool isChange)
    {
        try
        {
            switch (ContentKeys.KindOf(key.Bytes.Span), record)
            {
                case (ContentKind.Block, null):
                    _index.Remove(key);
                    break;
                case (ContentKind.Block, _):
                    _index.Set(key, BlockRecord.Decode(record.Value), isNew: isChange, Now);
                    break;
                case (_, not null):
                    _collector.Schedule(record, isChange);
                    break;
            }
        }
        catch (InvalidDataException failure)
        {
            // One unreadable record must not stop the work on all others.
            context.ReportFailure("read a record", failure);
        }
    }
}
