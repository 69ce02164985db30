using System.Collections.Immutable;
using OrleansStore.Indexes;

namespace OrleansStore.Client.Pipeline;

/// <summary>The closed set of requests of the client. <see cref="IStore"/>, <see cref="ILockSource"/> and <see cref="ILeaseSource"/> document them.</summary>
/// <remarks>The constructors make the argument checks that all transports share. A null timeout means the client's default.</remarks>
internal static class Request
{
    // Records and watches
    public sealed record Get(StoreKey Key, ReadOptions? Options) : UnaryRequest<StoreItem?>
    {
        public StoreKey Key { get; init; } = Arguments.Key(Key);
    }

    public sealed record Commit(Transaction Transaction, WriteOptions? Options) : UnaryRequest<WriteOutcome>
    {
        public Transaction Transaction { get; init; } = Arguments.NotNull(Transaction, "transaction");

        public WriteOptions? Options { get; init; } = WriteOptions.CheckForCommit(Options);
    }

    public sealed record GetBatch(ImmutableArray<StoreKey> Keys, ReadOptions? Options) : UnaryRequest<BatchedRead[]>;

    // A null result means that the put had no effect, and must be sent on its own.
    public sealed record PutBatch(ImmutableArray<Operation> Puts, PutManyOptions Options) : UnaryRequest<PutResult?[]>;

    public sealed record GetOutcome(StoreKey Key, RequestId Id, OutcomeOptions? Options) : UnaryRequest<OutcomeResult>
    {
        public StoreKey Key { get; init; } = Arguments.Key(Key);

        public RequestId Id { get; } = Arguments.Id(Id);
    }

    public sealed record DeletePrefix(ReadOnlyMemory<byte> Prefix, DeletePrefixOptions Options) : UnaryRequest<DeletePrefixOutcome>;

    public sealed record Scan(ScanOptions Options) : StreamRequest<StoreItem>;

    public sealed record Count(ScanOptions Options) : UnaryRequest<RecordCount>
    {
        public ScanOptions Options { get; } = Options.OnlyDeleted || Options.Consistency == ReadConsistency.Uncommitted
            ? throw new ArgumentException("Deleted and uncommitted records cannot be counted. Scan them instead.")
            : Options;
    }

    public sealed record Watch(WatchRequest Target) : StreamRequest<WatchEvent>
    {
        public WatchRequest Target { get; } = Arguments.NotNull(Target, "request") is { Initial: true, FromRevision.Value: > 0 }
            ? throw new ArgumentException("A watch either starts at a revision or lists the current records first. Set only one of the two.")
            : Target;
    }

    // Collections. All of these are idempotent.
    public sealed record Collection(string Name, CollectionChange Change) : UnaryRequest<CollectionStatus>
    {
        /// <summary>Whether the nearest replica may answer, if it shows that there is nothing to change or to wait for.</summary>
        public bool PrefersNearby { get; init; }
    }

    public sealed record ListCollections(string Prefix, string? Start, int Limit) : UnaryRequest<CollectionPage>;

    public sealed record QueryIndex(string Name, IndexQuery Query, ReadOptions? Options = null) : UnaryRequest<IndexPage>;

    public sealed record VerifyIndex(string Name, string Index, string? Cursor) : UnaryRequest<IndexDifferences>;

    // Only for HTTP. The body is a PutDocumentsBody with this number of documents.
    public sealed record PutDocuments(string Name, byte[] Body, int Documents, string IdempotencyKey, TimeSpan? Timeout)
        : UnaryRequest<IReadOnlyList<Contract.PutResultEntry>>;

    // The result is the JSON of the answer.
    public sealed record Queue(Contract.Jobs.QueueCall Call) : UnaryRequest<byte[]>;

    // Locks
    public sealed record TakeLock(StoreKey Name, LockOptions Options, bool Waits, TimeSpan? Timeout) : UnaryRequest<LockPlace?>;

    public sealed record KeepLock(LockToken Token, TimeSpan? Timeout) : UnaryRequest<LockStanding>;

    public sealed record ReleaseLock(LockToken Token, TimeSpan? Timeout) : UnaryRequest<bool>;

    public sealed record FindLock(StoreKey Name, TimeSpan? Timeout) : UnaryRequest<LockInfo?>;

    public sealed record ListLocks(ReadOnlyMemory<byte> Prefix) : StreamRequest<ListedLock>;

    // Leases
    public sealed record GrantLease(TimeSpan TimeToLive, TimeSpan? Timeout) : UnaryRequest<LeaseId>;

    public sealed record KeepLease(LeaseId Lease, TimeSpan? Timeout) : UnaryRequest<bool>;

    public sealed record KeepLeaseInBatch(LeaseId Lease, TimeSpan Timeout) : UnaryRequest<bool>;

    public sealed record KeepLeases(ImmutableArray<LeaseId> Leases, TimeSpan? Timeout) : UnaryRequest<ImmutableArray<bool?>>;

    public sealed record FindLease(LeaseId Lease, TimeSpan? Timeout) : UnaryRequest<LeaseState?>;

    public sealed record RevokeLease(LeaseId Lease, TimeSpan? Timeout) : UnaryRequest<bool>;

    public sealed record ListLeases : StreamRequest<ListedLease>;

    // Administration. Only the HTTP transport serves these, and HttpStore documents them.
    public sealed record ListKeyspaces(TimeSpan? Timeout) : UnaryRequest<ImmutableArray<StoreKeyspace>>;

    public sealed record PutKeyspace(string Name, KeyspaceOptions? Options) : UnaryRequest<StoreKeyspace>;

    public sealed record MeasureKeyspace(string Name, TimeSpan? Timeout) : UnaryRequest<StoreKeyspace>;

    public sealed record DeleteKeyspace(string Name, bool IsForced, TimeSpan? Timeout) : UnaryRequest<bool>
    {
        public bool DestroysLockedFiles { get; init; }
    }

    public sealed record AdvanceRevisions(CallOptions? Options) : UnaryRequest<Revision>;

    public sealed record LiftRevision(Revision To) : UnaryRequest<Revision>;

    public sealed record ListFrontRecords(string? Start, bool IsUncommitted, TimeSpan? Timeout) : UnaryRequest<Contract.FrontRecordsAnswer>;

    public sealed record PutFrontRecord(Contract.FrontRecordBody Record) : UnaryRequest<bool>;

    public sealed record AdministerBucket(long Number, string? Action) : UnaryRequest<Contract.BucketAnswer>;

    public sealed record AdministerEncryption(bool Rotates) : UnaryRequest<Contract.EncryptionAnswer>;

    public sealed record ListSilos : UnaryRequest<Contract.SiloTopologyAnswer>;

    public sealed record ChangeSilo(string Name, string Action, bool IsDryRun) : UnaryRequest<Contract.SiloTopologyAnswer>;

    public sealed record AdviseSiloStop(string Name) : UnaryRequest<Contract.SiloStopAnswer>;

    public sealed record GetSplit(string Name) : UnaryRequest<Contract.SplitAnswer>;

    public sealed record SplitKeyspace(string Name, int Buckets, bool IsDryRun) : UnaryRequest<Contract.SplitAnswer>;

    public sealed record ListDisks : UnaryRequest<Contract.DisksAnswer>;

    public sealed record ChangeDisk(string Id, string Action) : UnaryRequest<Contract.DiskEntry>;

    public sealed record CheckFiles(bool IsQuick, string? Id) : UnaryRequest<Contract.FileCheckAnswer>;

    public sealed record GetVersion(TimeSpan? Timeout) : UnaryRequest<StoreVersion>;

    public sealed record FinalizeUpgrade(TimeSpan? Timeout) : UnaryRequest<StoreVersion>;

    public sealed record GetTopology(TimeSpan? Timeout) : UnaryRequest<StoreTopology>;

    public sealed record ChangeDatacenter(string Name, string Action, TopologyChangeOptions? Options) : UnaryRequest<StoreTopology>;

    public sealed record RemoveDatacenter(string Name, TopologyChangeOptions? Options) : UnaryRequest<StoreTopology>;

    public sealed record CheckStop(Uri Datacenter, TimeSpan? Timeout) : UnaryRequest<bool>;
}
