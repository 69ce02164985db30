using System.Buffers.Binary;
using System.Text;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Policies;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <content>
/// Enforces the quotas of a keyspace, and moves its primary datacenter to the callers. Requests drive both, so an unused keyspace costs nothing.
/// </content>
internal sealed partial class KeyspaceRouter
{
    private const int StatisticsParallelism = 64;

    private static readonly TimeSpan StatisticsTimeout = TimeSpan.FromSeconds(5);

    private readonly RequestQuota _requestQuota = new();
    private readonly CallerCensus _callers = new();
    private readonly ByteQuota? _byteQuota;
    private readonly ByteQuota? _fileQuota;
    private ulong? _censusId;

    // Null in the router of the default keyspace.
    private volatile Keyspace? _keyspace;

    private bool IsOverQuota => _keyspace is { Rules.QuotaBytes: > 0 and var quota } && _byteQuota!.Bytes >= quota;

    private bool IsOverFileQuota => _keyspace is { Rules.QuotaFileBytes: > 0 and var quota } && _fileQuota!.Bytes >= quota;

    /// <summary>The rules of this keyspace. The default keyspace has none.</summary>
    public KeyspaceRules Rules => _keyspace?.Rules ?? KeyspaceRules.None;

    /// <summary>Completes if the store has the feature level that files need.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotUpgraded"/>.</exception>
    public ValueTask RequireFilesAsync(CancellationToken cancellationToken) =>
        _client.FeatureFloor >= FeatureLevels.Restore ? default : LevelGate.RequireAsync(_status, _time, "Using files", cancellationToken);

    public async ValueTask<KeyspaceUsage> GetUsageAsync(CancellationToken cancellationToken)
    {
        var surveys = await QueryAllBucketsAsync(
            bucket => ReadStatisticsAsync(bucket, ReadConsistency.Linearizable, cancellationToken), isFailure: static survey => survey is null);
        return surveys.Contains(null)
            ? throw new StoreException(ErrorCode.Unavailable, "Not all buckets of the keyspace reported their size in time.", isTransient: true)
            : new KeyspaceUsage(surveys.Sum(static survey => survey!.Value.Bytes), surveys.Sum(static survey => survey!.Value.Records))
            {
                Files = surveys.Sum(static survey => survey!.Value.Files),
                FileBytes = surveys.Sum(static survey => survey!.Value.FileBytes),
            };
    }

    /// <summary>Counts a request against the quota. Lock and lease requests are exempt, so that a busy keyspace cannot make holders lose them.</summary>
    /// <remarks>The contents of files are exempt too, so that repair goes on. A request for a file counts by its name.</remarks>
    /// <returns>False if the keyspace has exceeded its request rate.</returns>
    public bool TryTakeQuota(NamespaceId space, bool needsLeader)
    {
        if (_keyspace is not { Rules: var rules } keyspace)
        {
            return true;
        }

        if (needsLeader && rules.FollowsCallers && _callers.Count(_client.Now) is { } rate)
        {
            // Not awaited: the task has its own timeout, and the next window retries after a failure.
            _ = FollowCallersAsync(keyspace, rate);
        }

        return rules.QuotaRequests == 0 || space == NamespaceId.System || space == NamespaceId.Contents
            || _requestQuota.TryTake(_client.Now, rules.QuotaRequests);
    }

    public bool TryTakeQuota(Transaction transaction) => _keyspace is null || TryTakeQuota(
        transaction.AllOperations is [var only] ? only.Key.Namespace
        : transaction.UsesFiles && transaction.AllOperations.All(static step => step.Key.Namespace == NamespaceId.Contents) ? NamespaceId.Contents
        : NamespaceId.Default,
        needsLeader: true);

    /// <summary>Refreshes <see cref="IsOverQuota"/> and <see cref="IsOverFileQuota"/> for a write, waiting for at most a tenth of its timeout.</summary>
    private Task RefreshByteQuotaAsync(Transaction transaction, RequestContext context)
    {
        var rules = Rules;
        var records = rules.QuotaBytes > 0 ? RefreshAsync(_byteQuota!, rules.QuotaBytes, transaction, context) : Task.CompletedTask;
        return rules.QuotaFileBytes > 0 && transaction.UsesFiles
            ? Task.WhenAll(records, RefreshAsync(_fileQuota!, rules.QuotaFileBytes, transaction, context))
            : records;
    }

    private Task RefreshAsync(ByteQuota estimate, long quota, Transaction transaction, RequestContext context)
    {
        var (measures, awaited) = estimate.GrowthOf(transaction) is > 0 and var bytes ? estimate.Admit(_client.Now, bytes, quota) : default;
        if (measures)
        {
            _ = MeasureAsync(estimate);
        }

        return awaited is null ? Task.CompletedTask : Task.WhenAny(awaited, Task.Delay(context.Timeout / 10, _time));
    }

    private async Task MeasureAsync(ByteQuota estimate)
    {
        List<BucketSurvey?> surveys = [];
        try
        {
            surveys = await QueryAllBucketsAsync(
                bucket => ReadStatisticsAsync(bucket, ReadConsistency.Eventual, CancellationToken.None), isFailure: static _ => false);
        }
        finally
        {
            estimate.Complete(surveys);
        }
    }

    /// <summary>Asks the buckets of the keyspace in their order, some at a time, until one fails.</summary>
    private async Task<List<T>> QueryAllBucketsAsync<T>(Func<BucketId, Task<T>> ask, Predicate<T> isFailure)
    {
        var (map, answers) = (_map, new List<T>());
        foreach (var some in map.AllBuckets.Where(bucket => bucket.Keyspace == map.Keyspace).Chunk(StatisticsParallelism))
        {
            var next = await Task.WhenAll(some.Select(ask));
            answers.AddRange(next);
            if (Array.Exists(next, isFailure))
            {
                break;
            }
        }

        return answers;
    }

    /// <summary>Reads the statistics of a bucket; null if it does not answer in time.</summary>
    public async Task<BucketSurvey?> ReadStatisticsAsync(BucketId bucket, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var context = new RequestContext(StatisticsTimeout, InternalPrincipal.Store);
        using var clock = StartClock(_client.Now, context, cancellationToken);
        return await ReadAsync(_map, bucket, BucketSurvey.Key, consistency, context, clock) is { Record: { } record }
            ? BucketSurvey.Read(record.Value.Span)
            : null;
    }

    private async Task FollowCallersAsync(Keyspace keyspace, long rate)
    {
        var (here, everywhere) = await ExchangeRatesAsync(rate);
        var canLead = keyspace.Layout.IsRing ? _map.Topology.Find(_client.Local) is { IsDraining: false } : keyspace.Layout.Synchronous.Contains(_client.Local);
        if (!_callers.ShouldLead(here, everywhere) || !canLead || keyspace.Primary == _client.Local)
        {
            return;
        }

        var (started, status) = (_client.Now, nameof(WriteStatus.Applied));
        try
        {
            await _status.PutKeyspaceAsync(
                new KeyspaceWish(keyspace.Name) { Primary = Datacenter, KeepsFollowing = true, Expected = keyspace.Changed }, CancellationToken.None);
        }
        catch (StoreException refusal)
        {
            // An operator has changed the keyspace meanwhile, or too few datacenters agree. The next window decides anew.
            status = refusal.Code.ToString();
        }

        _metrics.CountRequest("follow-callers", status, _client.Now - started);
    }

    /// <summary>Publishes this router's rate, and sums the rates of all routers. Returns zeros if the bucket does not respond.</summary>
    private async Task<(long Here, long Everywhere)> ExchangeRatesAsync(long rate)
    {
        byte[] local = [.. SilentRecords.CallersPrefix.Span, .. Encoding.ASCII.GetBytes($"{_client.Local}/")];
        var key = new StoreKey(NamespaceId.System, (byte[])[.. local, .. Encoding.ASCII.GetBytes($"{_censusId ??= _random.NextUInt64():x}")]);
        var value = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(value, rate);
        var bucket = _map.BucketOf(key.Namespace, key.Bytes.Span);
        await DeliverAsync(bucket, Transaction.Of(Operation.Put(key, value, expiry: Expiry.After(3 * CallerCensus.Window))), CancellationToken.None);

        var context = new RequestContext(StatisticsTimeout, InternalPrincipal.Store);
        using var clock = StartClock(_client.Now, context, CancellationToken.None);
        var rates = new ScanRequest(NamespaceId.System, SilentRecords.CallersPrefix, limit: ScanRequest.MaxLimit);
        var page = await ReadPageAsync(_map, bucket, rates, context, clock);
        return (page.Records.Where(record => record.Key.Bytes.Span.StartsWith(local)).Sum(RateOf), page.Records.Sum(RateOf));

        static long RateOf(StoreRecord record) => BinaryPrimitives.ReadInt64LittleEndian(record.Value.Span);
    }
}
