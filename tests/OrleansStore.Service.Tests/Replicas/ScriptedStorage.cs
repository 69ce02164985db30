using OrleansStore.Consensus;
using OrleansStore.Storage;

namespace OrleansStore.Service.Tests.Replicas;

/// <summary>A storage whose logs answer as a test says, instead of taking appends.</summary>
internal sealed class ScriptedStorage(IReplicaStorage inner) : IReplicaStorage
{
    /// <summary>Told of each log that is opened.</summary>
    public Action<IReplicaLog>? Opened { get; init; }

    /// <summary>What appends are answered with, without being taken; null for what storage says.</summary>
    public AppendStatus? Answer { get; set; }

    /// <summary>How many appends were answered so.</summary>
    public int Answered { get; private set; }

    /// <summary>Whether the claims on all replicas have run out.</summary>
    public Func<bool> HasLostClaims { get; init; } = static () => false;

    public StoreIdentity Identity => inner.Identity;

    public ISnapshotStore Snapshots { get; init; } = inner.Snapshots;

    OrleansStore.Storage.Tables.ITableStore? IReplicaStorage.Tables => inner.Tables;

    public StoreException? Failure => Answer == AppendStatus.Failed ? new StoreException(ErrorCode.StorageFailed, "The sync failed.") : inner.Failure;

    public string? Impediment => inner.Impediment;

    public DiskSpaceState Space => inner.Space;

    public StorageStatistics Statistics => inner.Statistics;

    public ValueTask<DiskSpaceState> CheckSpaceAsync() => inner.CheckSpaceAsync();

    public IReadOnlyList<BucketSummary> ListBuckets() => inner.ListBuckets();

    public ValueTask RefreshAsync(CancellationToken cancellationToken) => inner.RefreshAsync(cancellationToken);

    public async ValueTask<OpenedReplica> OpenAsync(BucketId bucket, CancellationToken cancellationToken)
    {
        var opened = await inner.OpenAsync(bucket, cancellationToken);
        Opened?.Invoke(opened.Log);
        return opened with { Log = new ScriptedLog(this, opened.Log), Claim = new ScriptedClaim(this, opened.Claim) };
    }

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private sealed class ScriptedClaim(ScriptedStorage storage, IReplicaClaim inner) : IReplicaClaim
    {
        public MonotonicTime HeldSince => inner.HeldSince;

        public bool IsHeldAt(MonotonicTime now) => !storage.HasLostClaims() && inner.IsHeldAt(now);

        public ValueTask WaitAsync(CancellationToken cancellationToken) => inner.WaitAsync(cancellationToken);
    }

    private sealed class ScriptedLog(ScriptedStorage storage, IReplicaLog inner) : IReplicaLog
    {
        public BucketId Bucket => inner.Bucket;

        public WriterEpoch Writer => inner.Writer;

        public AppendStatus TryAppend(in LogAppend append, ulong token)
        {
            if (storage.Answer is { } answer)
            {
                storage.Answered++;
                return answer;
            }

            return inner.TryAppend(append, token);
        }

        public ValueTask<IReadOnlyList<Entry>> ReadEntriesAsync(LogIndex first, LogIndex end, long maxBytes, CancellationToken cancellationToken) =>
            inner.ReadEntriesAsync(first, end, maxBytes, cancellationToken);

        public void Close() => inner.Close();
    }
}
