using OrleansStore.Buckets.Indexes;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Routing.Indexes;

/// <summary>Does the tasks of one bucket: it advances the collections whose schemas are there, and releases claims that no document uses.</summary>
internal sealed class BucketIndexKeeper(KeyspaceIndexes indexes, BucketId bucket) : IIndexKeeper
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    // The writer of a reserved value has this long before its claim is checked.
    private static readonly TimeSpan ClaimGrace = TimeSpan.FromSeconds(3);

    // A stale claim refuses no write, so the tasks wait until there are enough for large batches.
    private static readonly TimeSpan ClaimDelay = TimeSpan.FromSeconds(10);

    private readonly SortedDictionary<StoreKey, CollectionKeeper> _collections = [];

    /// <inheritdoc/>
    public async Task<TimeSpan> StepAsync(CancellationToken cancellationToken)
    {
        try
        {
            var isBusy = await AdvanceCollectionsAsync(cancellationToken);
            var oldest = await ReadAsync(IndexRecord.ClaimTask, start: default, limit: 1, cancellationToken);
            if (oldest.Records is [var task] && IsOlder(task, ClaimDelay))
            {
                isBusy |= await CheckClaimsAsync(cancellationToken);
            }
            else if (oldest.Records.IsEmpty && _collections.Count == 0)
            {
                using var clock = indexes.Environment.StartClock(KeyspaceIndexes.Background, cancellationToken);
                await indexes.StepsOf(KeyspaceIndexes.Background, clock).SendAsync(indexes.Routes.Map, bucket, new IndexStep.Finish([]));
            }

            return isBusy ? TimeSpan.Zero : PollInterval;
        }
        catch (Exception failure) when (failure is StoreException or BucketSplitException)
        {
            // The tasks stay. The keepers of collections report a lasting failure, and claims can wait.
            return RetryDelay;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Forget([.. _collections.Keys]);

    /// <returns>Whether any has more work that can start now.</returns>
    private async Task<bool> AdvanceCollectionsAsync(CancellationToken cancellationToken)
    {
        var (tasks, isBusy) = (new SortedSet<StoreKey>(), false);
        for (ReadOnlyMemory<byte>? next = ReadOnlyMemory<byte>.Empty; next is { } start;)
        {
            var page = await ReadAsync(IndexRecord.CollectionTask, start, ScanRequest.MaxLimit, cancellationToken);
            tasks.UnionWith(page.Records.Select(static record => record.Key));
            next = page.Next;
        }

        Forget([.. _collections.Keys.Where(key => !tasks.Contains(key))]);
        foreach (var task in tasks)
        {
            _collections.TryAdd(task, new CollectionKeeper(indexes, IndexKeys.NameOf(task.Bytes)));
        }

        // Each takes one slice of time, so that a long build does not hold up the others.
        foreach (var group in _collections.Values.Chunk(CollectionKeeper.MaxAtOnce))
        {
            isBusy |= (await Task.WhenAll(group.Select(keeper => keeper.AdvanceAsync(cancellationToken)))).Contains(true);
        }

        return isBusy;
    }

    /// <returns>Whether more tasks may be due.</returns>
    private async Task<bool> CheckClaimsAsync(CancellationToken cancellationToken)
    {
        var page = await ReadAsync(IndexRecord.ClaimTask, start: default, ScanRequest.MaxLimit, cancellationToken);
        var due = page.Records.Where(task => IsOlder(task, ClaimGrace)).Select(static task => (task.Key, Claimant.Decode(task.Value)[0].Entry)).ToList();
        using var clock = indexes.Environment.StartClock(KeyspaceIndexes.Background, cancellationToken);
        var steps = indexes.StepsOf(KeyspaceIndexes.Background, clock);
        var stale = await steps.FindStaleAsync(due.Select(static task => task.Entry));
        await steps.ReleaseAsync(stale, grace: TimeSpan.Zero);
        await steps.SendAsync(due.Select(static task => task.Key), static task => task, static tasks => new IndexStep.Finish(tasks));
        return due.Count == ScanRequest.MaxLimit;
    }

    // A task from the future of this clock would otherwise wait for as long as the clocks differ.
    private bool IsOlder(StoreRecord task, TimeSpan age) => (indexes.Environment.Wall - IndexKeys.TimeOfTask(task.Key)).Duration() >= age;

    private async Task<ScanPage> ReadAsync(IndexRecord kind, ReadOnlyMemory<byte> start, int limit, CancellationToken cancellationToken)
    {
        using var clock = indexes.Environment.StartClock(KeyspaceIndexes.Background, cancellationToken);
        var scan = new ScanRequest(NamespaceId.Indexes, new[] { (byte)kind }, start, limit: limit);
        var page = indexes.Routes.Map is var map && map.Contains(bucket)
            ? await indexes.Reader.ReadPageAsync(map, bucket, scan, KeyspaceIndexes.Background, clock)
            : throw RecordFailures.Of(ReadStatus.Unavailable);
        return page.Status == ReadStatus.Found ? page : throw RecordFailures.Of(page.Status);
    }

    private void Forget(StoreKey[] tasks)
    {
        foreach (var task in tasks)
        {
            indexes.Environment.Indexes.Report(_collections[task], trouble: null);
            _collections.Remove(task);
        }
    }
}
