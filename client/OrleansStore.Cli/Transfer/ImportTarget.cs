using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text;
using OrleansStore.Cli.Indexes;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Contract;
using OrleansStore.Indexes;

namespace OrleansStore.Cli.Transfer;

/// <summary>A keyspace that an import writes to. Safe for concurrent use.</summary>
/// <param name="store">The keyspace.</param>
/// <param name="connection">The same keyspace without the namespace, for the records of the fronts.</param>
/// <param name="space">The namespace that <paramref name="store"/> adds to the keys; null for none.</param>
/// <param name="hasDefaultTimeToLive">Whether a record that is written without an expiry would get one.</param>
/// <param name="onlyIfAbsent">Whether existing records are left alone.</param>
/// <param name="time">The clock.</param>
/// <param name="timeout">The timeout of one batch.</param>
internal sealed class ImportTarget(
    IStore store, HttpStore connection, StoreNamespace? space, bool hasDefaultTimeToLive, bool onlyIfAbsent, TimeProvider time, TimeSpan timeout)
{
    private readonly ConcurrentDictionary<LeaseId, bool> _endedLeases = new();
    private readonly ConcurrentDictionary<string, bool> _collections = new();
    private readonly PutManyOptions _options = new() { OnlyIfAbsent = onlyIfAbsent, Timeout = timeout };

    public IStore Store => store;

    /// <summary>Returns the key of the file for a key that a refusal names with its namespace.</summary>
    public StoreKey Unqualify(StoreKey key) => space?.Contains(key) == true ? space.Strip(key) : key;

    /// <summary>Chooses the worker for a key. Each worker gets a range of buckets, so that its batches need few log entries.</summary>
    public int WorkerOf(StoreKey key, int workers) =>
        (int)Math.BigMul(KeyPlacement.Hash(NamespaceId.Default, space is null ? key.Bytes.Span : space.Join(key.Bytes.Span)), (ulong)workers, out _);

    /// <summary>Returns the record to write. If its lease is known to be missing, it has an expiry instead.</summary>
    public TransferRecord Adapt(TransferRecord record) =>
        record.Lease is { } lease && _endedLeases.ContainsKey(lease) ? record.WithoutLease() ?? record : record;

    /// <summary>Returns why a record must not be written; null if it must.</summary>
    public ImportOutcome? FindObstacle(TransferRecord record) =>
        // Writing an expired record would delete a newer record under the same key.
        record.ExpiresAt?.UnixMilliseconds <= time.GetUtcNow().ToUnixTimeMilliseconds() ? ImportOutcome.Expired
        : record.IsLock || (record.Lease is { } lease && _endedLeases.ContainsKey(lease)) ? ImportOutcome.LeaseEnded
        : null;

    /// <summary>Returns the put of a record, with its expiry, lease and flags.</summary>
    /// <exception cref="ArgumentException">The record exceeds a limit.</exception>
    public Operation PutOf(TransferRecord record)
    {
        if (space is not null && record.Key.Namespace == NamespaceId.Fronts)
        {
            throw new ArgumentException("A record of a front cannot be imported with --namespace.");
        }

        // A key that is too long for the namespace would fail its whole batch.
        _ = space?.Qualify(record.Key);
        var expiry = record.ExpiresAt is { } end ? Expiry.At(end) : hasDefaultTimeToLive && record.Lease is null ? Expiry.Permanent : Expiry.Never;
        return Operation.Put(record.Key, record.Value, record.ContentType, expiry, record.Lease?.Owner).WithWideFlags(record.Flags);
    }

    public ValueTask<ImmutableArray<PutResult>> WriteAsync(IEnumerable<Operation> puts, CancellationToken cancellationToken) =>
        store.TryPutManyAsync(puts, _options, cancellationToken);

    /// <summary>Whether a batch cannot carry a record, because it belongs to a front or has flags of more than 32 bits.</summary>
    public static bool NeedsOwnRequest(TransferRecord record) => record.Key.Namespace == NamespaceId.Fronts || record.Flags > uint.MaxValue;

    /// <summary>Whether an error means that a collection does not take a document.</summary>
    public static bool IsRefusal(Exception error) => error is StoreException { Code: ErrorCode.DuplicateValue or ErrorCode.InvalidDocument };

    /// <summary>Writes a record that <see cref="NeedsOwnRequest"/>.</summary>
    /// <exception cref="StoreException">The put failed, or its outcome is unknown.</exception>
    public async ValueTask<ImportOutcome> WriteAloneAsync(TransferRecord record, Operation put, CancellationToken cancellationToken)
    {
        if (record.Key.Namespace == NamespaceId.Fronts)
        {
            var body = new FrontRecordBody(record.Key, record.Value.ToArray(), record.ContentType, (uint)record.Flags, record.ExpiresAt, onlyIfAbsent);
            return await connection.PutFrontRecordAsync(body, cancellationToken) ? ImportOutcome.Written : ImportOutcome.Existing;
        }

        try
        {
            var transaction = new Transaction(onlyIfAbsent ? [Guard.NotExists(record.Key)] : [], [put], StoreLimits.MaxValueBytes);
            var outcome = await store.CommitAsync(transaction, cancellationToken: cancellationToken);
            if (outcome is WriteOutcome.PreconditionFailed)
            {
                return ImportOutcome.Existing;
            }

            outcome.ThrowIfNotApplied();
            return ImportOutcome.Written;
        }
        catch (StoreException e) when (e.Code == ErrorCode.LeaseEnded && record.Lease is { } lease)
        {
            _endedLeases[lease] = true;
            return ImportOutcome.LeaseEnded;
        }
    }

    /// <summary>Remembers the collection if a written record is a schema whose indexes the store builds.</summary>
    public void NoteWritten(TransferRecord record)
    {
        if (CollectionName.OfSchema(record.Key) is { IsEmpty: false } name && CollectionSchema.Parse(record.Value) is { IsAdopted: true })
        {
            _collections[Encoding.UTF8.GetString(name.Span)] = true;
        }
    }

    /// <summary>Waits for the indexes of the imported collections, and returns their states.</summary>
    public async Task<List<CollectionStatus>> SettleAsync(CliSession session, CancellationToken cancellationToken)
    {
        List<CollectionStatus> settled = [];
        foreach (var name in _collections.Keys.Order(StringComparer.Ordinal))
        {
            var first = await store.ChangeCollectionAsync(name, new CollectionChange(), cancellationToken);
            settled.Add(await IndexWait.UntilSettledAsync(session, store, first, cancellationToken) with { Name = name });
        }

        return settled;
    }

    /// <summary>Waits for the indexes of the imported collections. Reports those that have failed, and returns whether there are none.</summary>
    public async Task<bool> AwaitIndexesAsync(CliSession session, CancellationToken cancellationToken)
    {
        var areReady = true;
        foreach (var status in await SettleAsync(session, cancellationToken))
        {
            areReady &= IndexWait.ReportFailed(session, status.Name, status.Indexes) == ExitCode.Ok;
        }

        return areReady;
    }

    /// <summary>Interprets the result of a record's put.</summary>
    /// <exception cref="StoreException">The put failed, or its outcome is unknown.</exception>
    public ImportOutcome OutcomeOf(TransferRecord record, PutResult result)
    {
        if (result.Error is { Code: ErrorCode.LeaseEnded } && record.Lease is { } lease)
        {
            _endedLeases[lease] = true;
            return ImportOutcome.LeaseEnded;
        }

        if (result.Outcome is WriteOutcome.PreconditionFailed)
        {
            return ImportOutcome.Existing;
        }

        result.ThrowIfNotApplied();
        return ImportOutcome.Written;
    }
}
