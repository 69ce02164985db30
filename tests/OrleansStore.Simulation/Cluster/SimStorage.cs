using OrleansStore.Buckets.Commands;
using OrleansStore.Consensus;
using OrleansStore.Storage;
using OrleansStore.Storage.Space;
using OrleansStore.TestKit.Invariants;

namespace OrleansStore.Simulation.Cluster;

/// <summary>
/// The storage of one simulated process, watched: what goes in, what becomes durable and what comes back after a start is told to the checkers.
/// </summary>
internal sealed class SimStorage(SimCluster cluster, DatacenterId datacenter, ILogCompletions silo) : IReplicaStorage, ILogCompletions
{
    private readonly Dictionary<BucketId, Queue<long>> _queued = [];
    private readonly HashSet<BucketId> _opened = [];
    private readonly SplitAudit _splits = new(cluster, cluster[datacenter.Value]);

    /// <summary>What is watched; set once, before anything is asked for.</summary>
    public IReplicaStorage Inner { private get; set; } = null!;

    public ReplicaId Replica => ReplicaId.Create(datacenter.Value, Identity.Incarnation);

    public StoreIdentity Identity => Inner.Identity;

    public ISnapshotStore Snapshots => Inner.Snapshots;

    OrleansStore.Storage.Tables.ITableStore? IReplicaStorage.Tables => Inner.Tables;

    public StoreException? Failure => Inner.Failure;

    public string? Impediment => Inner.Impediment;

    public DiskSpaceState Space => Inner.Space;

    public string? Shortage => Inner.Shortage;

    public StorageStatistics Statistics => Inner.Statistics;

    public ValueTask<DiskSpaceState> CheckSpaceAsync() => Inner.CheckSpaceAsync();

    public SpaceAccount? Account => Inner.Account;

    public IReadOnlyList<BucketSummary> ListBuckets() => Inner.ListBuckets();

    public ValueTask RefreshAsync(CancellationToken cancellationToken) => Inner.RefreshAsync(cancellationToken);

    public async ValueTask<OpenedReplica> OpenAsync(BucketId bucket, CancellationToken cancellationToken) =>
        await WatchAsync(await Inner.OpenAsync(bucket, cancellationToken), cancellationToken);

    async ValueTask<OpenedReplica> IReplicaStorage.OpenRecentAsync(BucketId bucket, long maxLogBytes, CancellationToken cancellationToken) =>
        await WatchAsync(await Inner.OpenRecentAsync(bucket, maxLogBytes, cancellationToken), cancellationToken);

    private async ValueTask<OpenedReplica> WatchAsync(OpenedReplica opened, CancellationToken cancellationToken)
    {
        var (bucket, state) = (opened.Log.Bucket, opened.State);
        var skipped = (state.IsPartial ? state.Entries[0].Index : state.UnreadLast?.Next) is { } end
            ? await opened.Log.ReadEntriesAsync(state.CompactedTo.Index.Next, end, long.MaxValue, cancellationToken)
            : [];
        cluster.Checks.Observe(new ReplicaRecovered(
            bucket,
            Replica,
            IsAfterCrash: _opened.Add(bucket),
            new DurableVote(state.HardState.Term, state.HardState.Vote),
            ToPosition(state.CompactedTo),
            [.. skipped.Concat(state.Entries).Select(ToEntry)],
            state.Snapshot is { } snapshot ? ToPosition(snapshot.Metadata.LastEntry) : null));
        cluster.Checks.Memory.ObserveOpened(datacenter, bucket, skipped.Concat(state.Entries).Sum(MemoryAudit.WeightOf));
        return opened with { Log = new WatchedLog(this, opened.Log) };
    }

    public ValueTask DisposeAsync() => Inner.DisposeAsync();

    public void OnCompleted(in AppendCompletion completion)
    {
        var number = _queued[completion.Bucket].Dequeue();
        if (completion.Failure is null)
        {
            cluster.Checks.ObserveDurable(completion.Bucket, Replica, number);
        }

        cluster.Checks.ObserveMembers(cluster[datacenter.Value], completion.Bucket);
        silo.OnCompleted(completion);
    }

    public void OnBatchEnd() => silo.OnBatchEnd();

    public void OnCapacity() => silo.OnCapacity();

    public void OnFenced(BucketId bucket, WriterEpoch writer) => silo.OnFenced(bucket, writer);

    public void OnFailed(StoreException reason) => silo.OnFailed(reason);

    private void OnDiskFull(BucketId bucket) => cluster.Checks.ObserveDiskFull(bucket, Replica);

    private void OnQueued(BucketId bucket, in LogAppend append)
    {
        var number = cluster.Checks.NextAppendNumber();
        if (!_queued.TryGetValue(bucket, out var numbers))
        {
            _queued.Add(bucket, numbers = []);
        }

        numbers.Enqueue(number);
        var queued = new AppendQueued(
            bucket,
            Replica,
            number,
            append.HardState is { } state ? new DurableVote(state.Term, state.Vote) : null,
            append.InstalledSnapshot is { } installed ? ToPosition(installed) : null,
            ToEntries(append.Entries.Span),
            append.CompactedTo is { } compacted ? ToPosition(compacted) : null);
        var bytes = 0L;
        foreach (var entry in append.Entries.Span)
        {
            bytes += MemoryAudit.WeightOf(entry);
            _splits.Observe(bucket, entry);
        }

        cluster.Checks.Memory.ObserveLogged(datacenter, bytes);
        cluster.Checks.ObserveMembers(cluster[datacenter.Value], bucket);
        cluster.Checks.Observe(queued, Snapshots.Newest(bucket) is { } newest ? ToPosition(newest.Metadata.LastEntry) : null);
    }

    private static LogEntry[] ToEntries(ReadOnlySpan<Entry> entries)
    {
        var converted = new LogEntry[entries.Length];
        for (var i = 0; i < entries.Length; i++)
        {
            converted[i] = ToEntry(entries[i]);
        }

        return converted;
    }

    private static LogPosition ToPosition(EntryId id) => new(id.Index, id.Term);

    private static LogEntry ToEntry(Entry entry) => new(
        ToPosition(entry.Id),
        SimMarks.Hash(entry.Data.Span) ^ (ulong)entry.Type,
        entry is { Type: EntryType.Normal, Data.IsEmpty: false } && RequestOf(CommandCodec.Decode(entry.Data)) is { } id ? SimMarks.Of(id) : 0);

    private static RequestId? RequestOf(BucketCommand command) => command switch
    {
        TransactionCommand transaction => transaction.Identity.Id,
        PrepareCommand prepare => prepare.Part.Identity.Id,
        _ => null,
    };

    private sealed class WatchedLog(SimStorage storage, IReplicaLog inner) : IReplicaLog
    {
        public BucketId Bucket => inner.Bucket;

        public WriterEpoch Writer => inner.Writer;

        public AppendStatus TryAppend(in LogAppend append, ulong token)
        {
            var status = inner.TryAppend(append, token);
            if (status == AppendStatus.Queued)
            {
                storage.OnQueued(inner.Bucket, append);
            }
            else if (status == AppendStatus.DiskFull)
            {
                storage.OnDiskFull(inner.Bucket);
            }

            return status;
        }

        public ValueTask<IReadOnlyList<Entry>> ReadEntriesAsync(LogIndex first, LogIndex end, long maxBytes, CancellationToken cancellationToken) =>
            inner.ReadEntriesAsync(first, end, maxBytes, cancellationToken);

        public void Close() => inner.Close();
    }
}
