using System.Collections.Immutable;
using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>The reads and writes of one request on one queue. They share its timeout, and throw if they are not served.</summary>
/// <remarks>Safe for concurrent use. A write is awaited even if the caller cancels, because its result says which jobs the caller has.</remarks>
internal sealed class QueueSteps(KeyspaceQueues queues, QueueKeys keys, RequestContext context, CancellationToken cancellationToken)
{
    private const int PageSize = 256;

    private readonly MonotonicTime _started = queues.Environment.Now;

    public KeyspaceQueues Queues => queues;

    public QueueKeys Keys => keys;

    /// <summary>Whether scans read the nearest replicas, and take nothing from the quota of the keyspace.</summary>
    public bool IsSurvey { get; init; }

    /// <summary>The time that replaces the store's in a test; otherwise null.</summary>
    public WallTime? TestTime { get; init; }

    /// <summary>The context of the next step.</summary>
    public RequestContext Context => queues.Environment.Now - _started is var elapsed && elapsed < context.Timeout
        ? context.After(elapsed)
        : throw RecordFailures.Of(ReadStatus.Unavailable);

    public ValueTask<WallTime> ReadClockAsync() => TestTime is { } time ? new(time) : queues.Clock.ReadAsync(Context.Timeout);

    public async ValueTask<StoreRecord?> ReadAsync(StoreKey key, ReadConsistency consistency = ReadConsistency.Linearizable)
    {
        var result = (await queues.Reader.ReadAsync(key, consistency, Context, cancellationToken)).Result;
        return result.Status is ReadStatus.Found or ReadStatus.NotFound ? result.Record : throw RecordFailures.Of(result.Status);
    }

    /// <summary>Reads a job from the nearest replica if that is allowed and has it. A move notices if it was outdated.</summary>
    public async ValueTask<StoredJob?> PeekAsync(StoreKey key, bool mayBeStale) =>
        ((mayBeStale ? await ReadAsync(key, ReadConsistency.Eventual) : null) ?? await ReadAsync(key)) is { } record ? new StoredJob(record) : null;

    public async ValueTask<ScanReply> ScanAsync(ScanRequest scan)
    {
        var page = await (IsSurvey
            ? queues.Scanner.ScanAsync(scan.At(ReadConsistency.Eventual), Context, cancellationToken)
            : queues.Service.ScanAsync(scan, Context, cancellationToken));
        return page.Status == ReadStatus.Found ? page : throw RecordFailures.Of(page.Status);
    }

    /// <summary>Reads all records with a prefix, up to an exclusive end, in pages.</summary>
    public async IAsyncEnumerable<ImmutableArray<StoreRecord>> ScanAllAsync(byte[] prefix, byte[]? end = null)
    {
        for (ReadOnlyMemory<byte>? start = ReadOnlyMemory<byte>.Empty; start is { } position;)
        {
            var page = await ScanAsync(new ScanRequest(NamespaceId.Default, prefix, position, end, PageSize, QueueLimits.MaxPageBytes));
            start = page.Next;
            yield return page.Records;
        }
    }

    public async ValueTask<StoreKey?> FindFirstAsync(byte[] prefix, byte[]? start = null) =>
        (await ScanAsync(new ScanRequest(NamespaceId.Default, prefix, start, limit: 1, includeValues: false))).Records is [var first] ? first.Key : null;

    public async Task<long> CountAsync(byte[] prefix, byte[]? start = null, byte[]? end = null) =>
        (await ScanAsync(new ScanRequest(NamespaceId.Default, prefix, start, end).ToCount())).Totals?.Count ?? 0;

    /// <summary>Performs a write that adds a job or a schedule, or one that only moves jobs. No limit on space may keep a queue from draining.</summary>
    public async ValueTask<WriteResult> WriteAsync(Transaction transaction, bool adds, RequestIdentity identity = default, Intent? intent = null)
    {
        var marked = transaction.WithoutRevision().WithPurpose(intent, drains: !adds && queues.Environment.KnowsIntents);
        return (await queues.Service.WriteAsync(marked, identity, Context with { MovesJobs = !adds }, CancellationToken.None)).Result;
    }

    /// <summary>Makes moves that do not depend on each other, with one transaction for those in the same bucket. Returns the status of each.</summary>
    public async Task<WriteStatus[]> MoveAsync(IReadOnlyList<JobMove> moves)
    {
        var statuses = new WriteStatus[moves.Count];
        var batches = Enumerable.Range(0, moves.Count).GroupBy(BatchOf).SelectMany(static group => group.Chunk(StoreLimits.MaxOperations / 2)).ToArray();
        await queues.Environment.FanOut.ForEachAsync(batches.Length, batch => MoveTogetherAsync(batches[batch]));
        return statuses;

        long BatchOf(int index) => moves[index] is { ChangesReservation: false } move && queues.Routes.BucketOf(move.Guard.Key) is var bucket
            && (move.Put is null || queues.Routes.BucketOf(move.Put.Key) == bucket) ? bucket.Number : ~index;

        async Task MoveTogetherAsync(int[] batch)
        {
            var status = (await WriteAsync(JobMove.Join(batch.Select(index => moves[index])), adds: false)).Status;
            Array.ForEach(batch, index => statuses[index] = status);
            if (status == WriteStatus.PreconditionFailed && batch.Length > 1)
            {
                await queues.Environment.FanOut.ForEachAsync(batch.Length, each => MoveTogetherAsync([batch[each]]));
            }
        }
    }

    /// <summary>Returns whether a conditional write was applied, and false if its condition failed.</summary>
    /// <exception cref="StoreException">It has another status.</exception>
    public static bool IsApplied(WriteStatus status) =>
        status == WriteStatus.Applied || (status == WriteStatus.PreconditionFailed ? false : throw RecordFailures.Of(status));
}
