using System.Collections.Immutable;
using System.Text;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>The part of <see cref="GrainTransport"/> that serves locks and leases.</summary>
internal sealed class GrainCoordination(IForwardingStore store, RouterClient client) : ITransport
{
    private readonly LeaseKeeper _leaseKeeper = new(store);

    public ValueTask<T> ExecuteAsync<T>(UnaryRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.TakeLock take => take.Return<T>(TakeLockAsync(take, cancellationToken)),
        Request.KeepLock keep => keep.Return<T>(ReadAsync(keep.Token.Key, StandingOf, keep.Timeout, keep.Timeout, cancellationToken)),
        Request.ReleaseLock release => release.Return<T>(DeleteAsync(release.Token.Key, "lock", release.Timeout, cancellationToken)),
        Request.FindLock find => find.Return<T>(ReadAsync(LockToken.KeyOf(find.Name), LockOf, find.Timeout, timeToLive: null, cancellationToken)),
        Request.GrantLease grant => grant.Return<T>(GrantLeaseAsync(grant, cancellationToken)),
        Request.KeepLease keep => keep.Return<T>(
            ReadAsync(keep.Lease.KeepAliveKey, static read => read.Status == ReadStatus.Found, keep.Timeout, keep.Timeout, cancellationToken)),
        Request.KeepLeaseInBatch keep => keep.Return<T>(_leaseKeeper.KeepAsync(keep.Lease, keep.Timeout, cancellationToken)),
        Request.KeepLeases keep => keep.Return<T>(KeepLeasesAsync(keep, cancellationToken)),
        Request.FindLease find => find.Return<T>(ReadAsync(find.Lease.StateKey, LeaseOf, find.Timeout, timeToLive: null, cancellationToken)),
        Request.RevokeLease revoke => revoke.Return<T>(DeleteAsync(revoke.Lease.Key, "lease", revoke.Timeout, cancellationToken)),
        _ => throw new NotSupportedException($"The Orleans client does not support the request {request.GetType().Name}."),
    };

    public IAsyncEnumerable<T> StreamAsync<T>(StreamRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.ListLocks list => (IAsyncEnumerable<T>)Pages.ReadAsync<byte[], ListedLock>(
            (cursor, end) => ListLocksAsync(list.Prefix, cursor ?? [], end), keepsContext: true, cancellationToken),
        Request.ListLeases => (IAsyncEnumerable<T>)Pages.ReadAsync<byte[], ListedLease>(ListLeasesAsync, keepsContext: true, cancellationToken),
        _ => throw new NotSupportedException($"The Orleans client does not support the request {request.GetType().Name}."),
    };

    private static LockStanding StandingOf(ReadResult read) =>
        read.Status == ReadStatus.NotFound ? LockStanding.Lost : read.RetryAfter is null ? LockStanding.Held : LockStanding.Waiting;

    private static LockInfo? LockOf(ReadResult read) => read.Status == ReadStatus.Found && LockState.Of(read.Record!) is var state
        ? new LockInfo(
            state.First.Fence.Value, Encoding.UTF8.GetString(state.Value.Span), DateTimeOffset.FromUnixTimeMilliseconds(state.Since.UnixMilliseconds),
            state.Holders, state.Waiters)
        : null;

    private static LeaseState? LeaseOf(ReadResult read) => read.Status == ReadStatus.Found ? LeaseState.Of(read.Record!) : null;

    private ValueTask<T> ReadAsync<T>(
        StoreKey key, Func<ReadResult, T> convert, TimeSpan? timeout, TimeSpan? timeToLive, CancellationToken cancellationToken) =>
        client.RunAsync(
            key,
            static (router, key, time) => router.ReadAsync(key, ReadConsistency.Linearizable, time),
            (_, read) => read.Status is ReadStatus.Found or ReadStatus.NotFound
                ? Attempt<T>.Answered(convert(read))
                : Verdicts.NotServed<T>(read.Status == ReadStatus.Throttled, read.RetryAfter),
            timeout, timeToLive: timeToLive, cancellationToken: cancellationToken);

    private ValueTask<WriteOutcome> CommitAsync(Transaction transaction, TimeSpan? timeout, CancellationToken cancellationToken) =>
        client.CommitAsync(transaction, idempotencyKey: null, timeout, seen: null, cancellationToken);

    private async ValueTask<bool> DeleteAsync(StoreKey key, string kind, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var outcome = await CommitAsync(Transaction.Of(Operation.Delete(key)), timeout, cancellationToken);
        return outcome is WriteOutcome.Applied applied ? applied.HasChanged : throw outcome.ToExpiringFailure(kind);
    }

    private async ValueTask<LockPlace?> TakeLockAsync(Request.TakeLock take, CancellationToken cancellationToken)
    {
        var (name, options, bits) = (take.Name, take.Options, client.Retries.Random.NextUInt64());
        var nonce = client.Router.KeyspaceName is { } keyspace ? LockNonce.Create(keyspace, bits) : bits;
        var operation = Operation.Lock(
            new LockToken(name, Revision.None, nonce), options.TimeToLive, options.Permits, take.Waits, Encoding.UTF8.GetBytes(options.Value));
        try
        {
            return await CommitAsync(Transaction.Of(operation), take.Timeout, cancellationToken) switch
            {
                WriteOutcome.Applied taken => new LockPlace(new LockToken(name, taken.Revision, nonce), taken.Operations is [OperationOutcome.Created]),
                var outcome => throw LockWithdrawal.Abandon(
                    store, name, outcome, fence => Task.FromResult<LockPlace?>(new LockPlace(new LockToken(name, fence, nonce), IsHeld: false))),
            };
        }
        catch (StoreException e) when (e.Code == ErrorCode.LockHeld)
        {
            return null;
        }
    }

    private async ValueTask<LeaseId> GrantLeaseAsync(Request.GrantLease grant, CancellationToken cancellationToken)
    {
        var lease = new LeaseId(new UInt128(client.Retries.Random.NextUInt64(), client.Retries.Random.NextUInt64()));
        var outcome = await CommitAsync(Transaction.Of(Operation.Grant(lease, grant.TimeToLive), Guard.NotExists(lease.Key)), grant.Timeout, cancellationToken);
        return outcome is WriteOutcome.Applied ? lease : throw outcome.ToExpiringFailure("lease");
    }

    private ValueTask<ImmutableArray<bool?>> KeepLeasesAsync(Request.KeepLeases keep, CancellationToken cancellationToken) => client.RunAsync(
        keep.Leases.Select(static lease => lease.Value).ToArray(),
        static (router, leases, time) => router.KeepLeasesAsync(leases, time),
        static (_, times) => Array.TrueForAll(times, static time => time is null)
            ? Verdicts.NotServed<ImmutableArray<bool?>>(isThrottled: false, retryAfter: null)
            : Attempt<ImmutableArray<bool?>>.Answered([.. times.Select(static time => time is null ? (bool?)null : time > TimeSpan.Zero)]),
        keep.Timeout, timeToLive: keep.Timeout, cancellationToken: cancellationToken);

    private async ValueTask<(IReadOnlyList<ListedLock> Items, byte[]? Next)> ListLocksAsync(
        ReadOnlyMemory<byte> prefix, byte[] cursor, CancellationToken cancellationToken)
    {
        var page = await client.ReadPageAsync(CoordinationListing.ScanLocks(cursor), options: null, maxStaleness: null, cancellationToken);
        var (names, next) = CoordinationListing.SelectLocks(page.Records, page.Next, prefix, ScanRequest.MaxLimit);
        List<ListedLock> locks = [];
        foreach (var name in names)
        {
            // The lock may have been released after the scan.
            if (await store.FindLockAsync(name, timeout: null, cancellationToken) is { } info)
            {
                locks.Add(new ListedLock(name, info));
            }
        }

        return (locks, next);
    }

    private async ValueTask<(IReadOnlyList<ListedLease> Items, byte[]? Next)> ListLeasesAsync(byte[]? cursor, CancellationToken cancellationToken)
    {
        var page = await client.ReadPageAsync(CoordinationListing.ScanLeases(cursor ?? []), options: null, maxStaleness: null, cancellationToken);
        var (leases, next) = CoordinationListing.SelectLeases(page.Records, page.Next, ScanRequest.MaxLimit);
        return ([.. leases.Select(static lease => new ListedLease(lease.Item1, lease.Item2))], next);
    }
}
