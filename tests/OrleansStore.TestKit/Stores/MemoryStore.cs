using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using RequestContext = OrleansStore.Service.RequestContext;

namespace OrleansStore.TestKit.Stores;

/// <summary>A store in memory: one real bucket state per bucket, without log and replicas.</summary>
internal partial class MemoryStore : FakeStore
{
    private readonly MemoryBucket[] _buckets;

    public MemoryStore(int buckets = 4) => _buckets = [.. Enumerable.Range(0, buckets).Select(i => new MemoryBucket((uint)i))];

    public StoreId StoreId { get; init; } = new(42);

    public StopAdvice StopAdvice { get; set; } = new(0, [], []);

    public StoreVersion Version { get; set; } = new("dc1", 2, 2, [new DatacenterVersion("dc1", "1.0", 2, 2)]);

    /// <summary>The changes of datacenters that were asked for.</summary>
    public List<DatacenterChange> Changes { get; } = [];

    private static TopologyStatus Topology => new(
        new Epoch(4),
        [new TopologyDatacenter(new DatacenterId(1), "dc1", 1, IsDraining: true, 0, new Epoch(4)),
            new TopologyDatacenter(new DatacenterId(4), "dc4", 2, IsDraining: false, 8, null)], 5, 8);

    private TopologyStatus ChangeDatacenter(DatacenterChange change)
    {
        Changes.Add(change);
        return change.Kind == DatacenterChangeKind.Remove
            ? throw new StoreException(ErrorCode.Unsafe, "3 of 8 buckets have not moved yet.")
            : Topology with { Copies = 16, Join = change.Kind == DatacenterChangeKind.Add ? "T1NUUA" : null };
    }

    private StoreVersion FinalizeUpgrade() =>
        Version.WaitsFor is { } reason ? throw new StoreException(ErrorCode.NotUpgraded, reason) : Version = Version with { Level = Version.NewestLevel };

    public Transaction? LastWrite { get; private set; }

    public BucketId BucketOf(StoreKey key) => Find(key).Id;

    public ValueTask<StoreReply<WriteResult>> WriteAsync(
        Transaction transaction, RequestIdentity callersId, RequestContext context, CancellationToken cancellationToken)
    {
        Assert.True(context.Timeout > TimeSpan.Zero);
        Assert.NotNull(context.Principal);
        LastWrite = transaction;
        var keys = transaction.Guards.Select(g => g.Key).Concat(transaction.AllOperations.Select(o => o.Key)).ToArray();
        var bucket = Find(keys[0]);
        if (keys.Any(k => Find(k) != bucket))
        {
            throw new StoreException(ErrorCode.CrossBucket, "The keys of the transaction lie in several buckets.");
        }

        return new(Seen(bucket.Write(transaction, callersId), context));
    }

    private StoreReply<T> Seen<T>(StoreReply<T> reply, RequestContext context)
    {
        context.Seen?.Bind(StoreId);
        context.Seen?.Note(reply.Bucket, new LogIndex(_buckets[reply.Bucket.Number].Revision.Value + 1));
        return reply;
    }

    public async ValueTask<StoreReply<ReadResult>> ReadAsync(
        StoreKey key, ReadConsistency consistency, RequestContext context, CancellationToken cancellationToken)
    {
        var reply = Find(key).Read(key);
        if (reply.Result.RetryAfter is not null)
        {
            // As a leader keeps the question of one who waits for a lock.
            await Task.Delay(5, cancellationToken);
        }

        return Seen(reply, context);
    }

    public ValueTask<ScanReply> ScanAsync(ScanRequest request, RequestContext context, CancellationToken cancellationToken)
    {
        List<StoreRecord> found = [];
        ReadOnlyMemory<byte>? bound = null;
        foreach (var bucket in _buckets)
        {
            var read = bucket.Scan(request, found);
            if (read.Status != ReadStatus.Found)
            {
                return new(new ScanReply(read.Status, [], null) { Oldest = read.Oldest });
            }

            var next = read.Next;
            if (next is { } end && (bound is null || request.Compare(end.Span, bound.Value.Span) < 0))
            {
                bound = end;
            }
        }

        found.Sort((a, b) => request.Compare(a.Key.Bytes.Span, b.Key.Bytes.Span));
        var page = found.TakeWhile(r => bound is null || request.Compare(r.Key.Bytes.Span, bound.Value.Span) < 0).ToList();
        var taken = Math.Min(page.Count, request.Limit);
        var bytes = 0L;
        for (var i = 0; i < taken; i++)
        {
            bytes += page[i].Key.Bytes.Length + page[i].ContentType.Length + page[i].Value.Length;
            taken = bytes > request.MaxBytes && i > 0 ? i : taken;
        }

        var position = taken < page.Count ? page[taken].Key.Bytes : bound;
        return new(new ScanReply(ReadStatus.Found, [.. page.Take(taken)], position) { Revision = _buckets.Length == 1 ? _buckets[0].Revision : Revision.None });
    }

    /// <summary>What deletions by prefix are answered with, after they were noted in <see cref="Deletions"/>; by default what the buckets say.</summary>
    public Func<PrefixDeletion, PrefixDeletionResult>? Deletion { get; set; }

    public List<PrefixDeletion> Deletions { get; } = [];

    public ValueTask<PrefixDeletionResult> DeletePrefixAsync(PrefixDeletion request, RequestContext context, CancellationToken cancellationToken)
    {
        Deletions.Add(request);
        return new(Deletion?.Invoke(request) ?? new PrefixDeletionResult(
            WriteStatus.Applied,
            _buckets.Sum(
                bucket =>
                    bucket.Write(Transaction.Of(Operation.DeleteRange(new StoreKey(request.Namespace, request.Prefix))), default)
                        .Result.Steps[0].Number!.Value)));
    }

    public ValueTask<StoreReply<OutcomeResult>> GetOutcomeAsync(
        StoreKey key, RequestId requestId, WallTime? firstSent, RequestContext context, CancellationToken cancellationToken) =>
        new(Find(key).Settle(requestId, firstSent));

    /// <summary>What watches are told; by default they are refused.</summary>
    public Func<WatchRequest, CancellationToken, IAsyncEnumerable<WatchEvent>>? Watch { get; set; }

    public override IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, RequestContext context, CancellationToken cancellationToken) =>
        Watch?.Invoke(request, cancellationToken) ?? throw new StoreException(ErrorCode.Unavailable, "This store cannot be watched.", isTransient: true);

    public ValueTask<StoreStatus> GetStatusAsync() => new(new StoreStatus(
        Datacenter,
        new StoreId(7),
        new Epoch(3),
        [new DatacenterStatus(new DatacenterId(1), "dc1", 1), new DatacenterStatus(new DatacenterId(2), "dc2", 2)],
        [
            new LinkStatus(new DatacenterId(2), LinkState.Refused, "store id")
            {
                RoundTrip = TimeSpan.FromMilliseconds(1.5),
                Skew = TimeSpan.FromMilliseconds(-2),
                Bytes = (10, 20),
            },
        ],
        [.. _buckets.Select(
            b => new BucketStatus(b.Id, "dc1", b.Id.Number == 0 ? null : "dc1", new Term(2), new LogIndex(9), new LogIndex(8), "leader", ["dc1", "dc2"]))])
    {
        Readiness = Readiness,
    });

    protected override Task AnswerAsync(GuardedRequest request, RequestContext context, CancellationToken cancellationToken) => request switch
    {
        GetRequest get => ReadAsync(get.Key, get.Consistency, context, cancellationToken).AsTask(),
        CommitRequest write => WriteAsync(write.Transaction, write.Identity, context, cancellationToken).AsTask(),
        ScanPageRequest page => ScanAsync(page.Begin(), context, cancellationToken).AsTask(),
        DeletePrefixRequest delete => DeletePrefixAsync(delete.Deletion, context, cancellationToken).AsTask(),
        GetOutcomeRequest outcome => GetOutcomeAsync(outcome.Key, outcome.RequestId, outcome.FirstSent, context, cancellationToken).AsTask(),
        StatusRequest => GetStatusAsync().AsTask(),
        StopAdviceRequest => Task.FromResult(StopAdvice),
        VersionRequest => Task.FromResult(Version),
        FinalizeUpgradeRequest => Task.FromResult(FinalizeUpgrade()),
        TopologyRequest => Task.FromResult(Topology),
        ChangeDatacenterRequest change => Task.FromResult(ChangeDatacenter(change.Change)),
        ListKeyspacesRequest => Task.FromResult(ListKeyspaces()),
        PutKeyspaceRequest put => PutKeyspaceAsync(put.Spec, cancellationToken).AsTask(),
        DeleteKeyspaceRequest delete => Task.FromResult(DeleteKeyspace(delete.Name)),
        _ => base.AnswerAsync(request, context, cancellationToken),
    };

    private MemoryBucket Find(StoreKey key)
    {
        key = LockToken.IsPlace(key) ? LockToken.OfKey(key).Name : key;
        var bytes = key.Bytes.Span;
        var open = bytes.IndexOf((byte)'{');
        var length = open < 0 ? -1 : bytes[(open + 1)..].IndexOf((byte)'}');
        var part = length > 0 ? key.Bytes.Slice(open + 1, length) : key.Bytes;
        return _buckets[(uint)new StoreKey(NamespaceId.Default, part).GetHashCode() % (uint)_buckets.Length];
    }

    private sealed class MemoryBucket(uint number)
    {
        private readonly Lock _lock = new();
        private readonly BucketState _state = Create();
        private readonly SessionId _session = SessionId.Create(Now(), 1, number);
        private ulong _sequence;
        private ulong _applied;

        public BucketId Id { get; } = new(number);

        public Revision Revision => _state.Revision;

        public StoreReply<WriteResult> Write(Transaction transaction, RequestIdentity callersId)
        {
            lock (_lock)
            {
                var identity = callersId.Id == RequestId.None ? new RequestIdentity(RequestId.ForSession(_session, ++_sequence), _sequence - 1) : callersId;
                var answer = Apply(new TransactionCommand(Now(), identity, transaction)).Write!;
                return new(Id, identity.Id, answer with { DurableCopies = 2 });
            }
        }

        public StoreReply<ReadResult> Read(StoreKey key)
        {
            lock (_lock)
            {
                if (LeaseId.TryRead(key, out var lease, out _))
                {
                    var state = LeaseId.IsState(key, out _) ? _state.DescribeLease(lease) : _state.Records.TryGet(lease.Key, out var kept) ? kept.ToRecord()
                        : null;
                    return new(Id, RequestId.None,
                        new ReadResult(state is null ? ReadStatus.NotFound : ReadStatus.Found, state, _state.Revision, new LogIndex(_applied)));
                }

                var isLock = LockToken.IsPlace(key);
                var record = isLock && LockToken.OfKey(key).Fence == Revision.None ? _state.DescribeLock(key) : _state.Records.TryGet(key, out var packed)
                    ? packed.ToRecord() : null;
                var result = new ReadResult(record is null ? ReadStatus.NotFound : ReadStatus.Found, record, _state.Revision, new LogIndex(_applied))
                {
                    RetryAfter = isLock && record is not null && !_state.HoldsLock(record.Key) ? TimeSpan.Zero : null,
                };
                return new(Id, RequestId.None, result);
            }
        }

        public PageRead Scan(ScanRequest request, List<StoreRecord> found)
        {
            lock (_lock)
            {
                List<PackedRecord> page = [];
                var read = _state.ReadPage(request, page);
                found.AddRange(page.Select(r => r.ToRecord(request.IncludeValues)));
                return read;
            }
        }

        public StoreReply<OutcomeResult> Settle(RequestId requestId, WallTime? firstSent)
        {
            lock (_lock)
            {
                return new(Id, requestId, Apply(new SettleOutcomeCommand(Now(), requestId, firstSent)).Outcome!);
            }
        }

        private ApplyResult Apply(BucketCommand command)
        {
            _applied++;
            return _state.Apply(CommandCodec.Encode(command));
        }

        private static BucketState Create()
        {
            var state = BucketState.Create(BucketLimits.Default);
            state.Apply(CommandCodec.Encode(new RaiseFeatureLevelCommand(WallTime.Zero, FeatureLevels.Supported)));
            return state;
        }

        private static WallTime Now() => new(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds());
    }
}
