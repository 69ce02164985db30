using System.Collections.Concurrent;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Files.Records;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>Collects the trash and keeps the copies of one bucket, for one term of its leader in this process. Safe for concurrent use.</summary>
/// <remarks>It counts the bucket's blocks once, and then follows their changes. It stores nothing of its own, so it can end at any time.</remarks>
internal sealed class BucketKeeper(BucketId bucket, HashRange range, FileRecords records, KeeperContext context)
{
    private readonly int _pageLength = QueueLengthOf(records, context);
    private readonly BlockIndex _index = new(bucket.Keyspace, context.Options, QueueLengthOf(records, context), records.Router.Now);
    private readonly TrashCollector _collector = new(range, records, context, QueueLengthOf(records, context));
    private readonly BlockMover _mover = new(records, context);
    private readonly ConcurrentQueue<RecordChange> _changes = new();
    private readonly CountedPages _pages = new();

    // Keeps the changes in order while several tasks apply them.
    private readonly Lock _applying = new();
    private volatile bool _isLoaded;
    private volatile bool _hasMissedChange;

    public BucketId Bucket => bucket;

    private MonotonicTime Now => records.Router.Now;

    private int WorkFactor => BucketShare.Of(records.Router.Map).WorkFactor;

    /// <summary>Queues a change of the bucket. It does not block.</summary>
    public void OnChanged(RecordChange change)
    {
        var kind = ContentKeys.KindOf(change.Key.Bytes.Span);
        if (kind == ContentKind.Block)
        {
            _changes.Enqueue(change);
        }
        else if (kind is ContentKind.Trash or ContentKind.Leftover && change.Record is { } record)
        {
            // These cannot wait for the next tick, because the deletion of a prefix makes too many of them.
            _collector.Schedule(record);
        }
    }

    /// <summary>Counts the blocks by the places of their copies; null until the records have been read, and after a missed change.</summary>
    public List<BlockGroup>? CountBlocks()
    {
        if (!_isLoaded)
        {
            return null;
        }

        ApplyChanges();
        return _hasMissedChange ? null : _index.Count(Now);
    }

    /// <summary>Works until it is cancelled, and returns when all its steps have ended. It is called once.</summary>
    /// <exception cref="StoreException">The records of the bucket could not be read, or a new keeper must count them again.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await LoadAsync(cancellationToken);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task> drops = [];
        List<Task> moves = [];
        try
        {
            while (!_hasMissedChange)
            {
                ApplyChanges();
                await FillAsync(drops, context.Options.MaxDrops * WorkFactor, () => _collector.CollectDueAsync(stop.Token));
                await FillAsync(moves, context.Options.MaxMoves, () => MoveDueAsync(stop.Token));
                await Task.Delay(context.Options.TickInterval, context.Time, cancellationToken);
            }

            throw new StoreException(ErrorCode.Unavailable, $"The keeper of bucket {bucket} has missed a change, and starts again.", isTransient: true);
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

    private static int QueueLengthOf(FileRecords records, KeeperContext context) => context.Options.QueueLengthFor(records.Router.Map.BucketCount.Value);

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

    private async Task LoadAsync(CancellationToken cancellationToken)
    {
        for (ReadOnlyMemory<byte>? next = ReadOnlyMemory<byte>.Empty; next is { } start;)
        {
            var page = await records.ReadBucketPageAsync(ContentKind.Block, range, start, _pageLength, cancellationToken);
            foreach (var block in page.Records.Select(Summarize).OfType<BlockSummary>())
            {
                _index.Add(block);
            }

            _pages.Add(page.Revision, next = page.Next);
            ApplyChanges();
        }

        _isLoaded = true;
    }

    /// <summary>Refills the queues of the index, and returns the priority of the most urgent move; null if none is due.</summary>
    private async ValueTask<int?> FindMoveAsync(CancellationToken cancellationToken)
    {
        while (_index.TryBeginSearch(context.View(), Now, out var start))
        {
            try
            {
                var page = await records.ReadBucketPageAsync(ContentKind.Block, range, start, _pageLength, cancellationToken);
                _index.EndSearch(page.Records.Select(Summarize).OfType<BlockSummary>(), page.Next, Now);
            }
            catch (StoreException failure)
            {
                context.ReportFailure("search for blocks to move", failure);
                _index.EndSearch([], start, Now);
                break;
            }
        }

        return _index.FindPriority(context.View(), Now);
    }

    private async Task MoveDueAsync(CancellationToken cancellationToken)
    {
        for (var isWorking = true; isWorking && await FindMoveAsync(cancellationToken) is { } priority;)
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
                if (_pages.HaveMissed(change.Key, change.Revision)
                    && (change.LacksPrevious || !_index.TryChange(Summarize(change.Previous), Summarize(change.Record), Now)))
                {
                    _hasMissedChange = true;
                }
            }
        }
    }

    private BlockSummary? Summarize(StoreRecord? record)
    {
        if (record is null)
        {
            return null;
        }

        try
        {
            var block = BlockRecord.Decode(record.Value);
            return new BlockSummary(record.Key, CopySet.Of(block), block.Length, record.CreateRevision);
        }
        catch (InvalidDataException failure)
        {
            // One unreadable record must not stop the work on all others.
            context.ReportFailure("read a record", failure);
            return null;
        }
    }
}
