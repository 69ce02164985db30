using System.Collections.Immutable;
using System.Text;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Retries;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Requests;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>The part of <see cref="GrainTransport"/> that sends the requests for locks and leases, each in an envelope.</summary>
internal sealed class GrainCoordination(IForwardingStore store, RouterClient client) : ITransport
{
    private readonly LeaseKeeper _leaseKeeper = new(store);

    public ValueTask<T> ExecuteAsync<T>(UnaryRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.TakeLock take => take.Return<T>(TakeLockAsync(take, cancellationToken)),
        Request.KeepLock { Token: var token } keep =>
            keep.Return<T>(ReadAsync(new KeepLock(token.Name, token.Fence, token.Nonce), StandingOf, keep.Timeout, keep.Timeout, cancellationToken)),
        Request.ReleaseLock { Token: var token } release =>
            release.Return<T>(EndAsync(id => new ReleaseLock(token.Name, token.Fence, token.Nonce, id), "lock", release.Timeout, cancellationToken)),
        Request.FindLock find => find.Return<T>(ReadAsync(new GetLock(find.Name), LockOf, find.Timeout, timeToLive: null, cancellationToken)),
        Request.GrantLease grant => grant.Return<T>(GrantLeaseAsync(grant, cancellationToken)),
        Request.KeepLease keep => keep.Return<T>(KeepLeaseAsync(keep.Lease, keep.Timeout, cancellationToken)),

        // A batch is sent as one user, and the store would refuse it if it had the lease of another.
        Request.KeepLeaseInBatch keep when client.Routers.HasToken && StoreCaller.Name is not null =>
            keep.Return<T>(KeepLeaseAsync(keep.Lease, keep.Timeout, cancellationToken)),
        Request.KeepLeaseInBatch keep => keep.Return<T>(_leaseKeeper.KeepAsync(keep.Lease, keep.Timeout, cancellationToken)),
        Request.KeepLeases keep => keep.Return<T>(KeepLeasesAsync(keep, cancellationToken)),
        Request.FindLease find => find.Return<T>(ReadAsync(new GetLease(find.Lease.Value), LeaseOf, find.Timeout, timeToLive: null, cancellationToken)),
        Request.RevokeLease revoke => revoke.Return<T>(EndAsync(id => new RevokeLease(revoke.Lease.Value, id), "lease", revoke.Timeout, cancellationToken)),
        _ => throw new NotSupportedException($"The Orleans client does not support the request {request.GetType().Name}."),
    };

    public IAsyncEnumerable<T> StreamAsync<T>(StreamRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.ListLocks list => (IAsyncEnumerable<T>)ListAsync(cursor => new ListLocks(list.Prefix.ToArray(), cursor), cancellationToken)
            .Select(static held => new ListedLock(held.Name, Describe(held.Fence, held.Value, held.Since, held.Holders, held.Waiters))),
        Request.ListLeases => (IAsyncEnumerable<T>)ListAsync(static cursor => new ListLeases(cursor), cancellationToken)
            .Select(static lease => new ListedLease(new LeaseId(lease.Id), lease.TimeToLive)),
        _ => throw new NotSupportedException($"The Orleans client does not support the request {request.GetType().Name}."),
    };

    private static LockStanding StandingOf(ReadResult read) =>
        read.Status == ReadStatus.NotFound ? LockStanding.Lost : read.RetryAfter is null ? LockStanding.Held : LockStanding.Waiting;

    private static LockInfo? LockOf(ReadResult read) => read.Status == ReadStatus.Found && LockState.Of(read.Record!) is var state
        ? Describe(state.First.Fence, state.Value.Span, state.Since, state.Holders, state.Waiters)
        : null;

    private static LockInfo Describe(Revision fence, ReadOnlySpan<byte> value, WallTime since, int holders, int waiters) =>
        new(fence.Value, Encoding.UTF8.GetString(value), DateTimeOffset.FromUnixTimeMilliseconds(since.UnixMilliseconds), holders, waiters);

    private static LeaseState? LeaseOf(ReadResult read) => read.Status == ReadStatus.Found ? LeaseState.Of(read.Record!) : null;

    private ValueTask<T> ReadAsync<T>(
        RouterRequest<ReadResult> request, Func<ReadResult, T> convert, TimeSpan? timeout, TimeSpan? timeToLive, CancellationToken cancellationToken) =>
        client.RunAsync(
            request,
            static (router, request, time) => router.ExecuteAsync(request, time),
            (_, read) => read.Status is ReadStatus.Found or ReadStatus.NotFound
                ? Attempt<T>.Answered(convert(read))
                : Verdicts.NotServed<T>(read.Status == ReadStatus.Throttled, read.RetryAfter),
            timeout, timeToLive: timeToLive, cancellationToken: cancellationToken);

    private IAsyncEnumerable<T> ListAsync<T>(Func<byte[], RouterRequest<ListingPage<T>>> createRequest, CancellationToken cancellationToken) =>
        Pages.ReadAsync<byte[], T>(
            (cursor, end) => client.RunAsync(
                createRequest(cursor ?? []),
                static (router, request, time) => router.ExecuteAsync(request, time),
                static (_, page) => page.Status == ReadStatus.Found
                    ? Attempt<(IReadOnlyList<T>, byte[]?)>.Answered((page.Items, page.Next))
                    : Verdicts.NotServed<(IReadOnlyList<T>, byte[]?)>(page.Status == ReadStatus.Throttled, page.RetryAfter),
                timeout: null, cancellationToken: end),
            keepsContext: true,
            cancellationToken);

    private async ValueTask<bool> EndAsync(
        Func<RequestIdentity, RouterRequest<WriteResult>> createRequest, string kind, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        try
        {
            return await client.WriteAsync(createRequest, timeout, cancellationToken) is WriteOutcome.Applied { HasChanged: true };
        }
        catch (OutcomeUnknownException unknown)
        {
            throw unknown.ToExpiringFailure(kind);
        }
    }

    private async ValueTask<LockPlace?> TakeLockAsync(Request.TakeLock take, CancellationToken cancellationToken)
    {
        var (name, options, bits) = (take.Name, take.Options, client.Retries.Random.NextUInt64());
        var nonce = LockNonce.Create(client.Routers.KeyspaceName, bits);
        var value = Encoding.UTF8.GetBytes(options.Value);
        try
        {
            var taken = (await client.WriteAsync(
                id => new AcquireLock(name, nonce, options.TimeToLive, options.Permits, take.Waits, value, id), take.Timeout, cancellationToken))
                .ThrowIfNotApplied();
            return new LockPlace(new LockToken(name, taken.Revision, nonce), taken.Operations is [OperationOutcome.Created]);
        }
        catch (OutcomeUnknownException unknown)
        {
            throw LockWithdrawal.Abandon(
                store, name, unknown, fence => Task.FromResult<LockPlace?>(new LockPlace(new LockToken(name, fence, nonce), IsHeld: false)));
        }
        catch (StoreException e) when (e.Code == ErrorCode.LockHeld)
        {
            return null;
        }
    }

    private async ValueTask<LeaseId> GrantLeaseAsync(Request.GrantLease grant, CancellationToken cancellationToken)
    {
        var proposed = new UInt128(client.Retries.Random.NextUInt64(), client.Retries.Random.NextUInt64());
        GrantedLease? last = null;
        try
        {
            (await client.WriteAsync<GrantedLease>(
                id => new GrantLease(proposed, grant.TimeToLive, id), answer => (last = answer).Write, grant.Timeout, cancellationToken)).ThrowIfNotApplied();
            return new LeaseId(last!.Id);
        }
        catch (OutcomeUnknownException unknown)
        {
            throw unknown.ToExpiringFailure("lease");
        }
    }

    private ValueTask<bool> KeepLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        ReadAsync(new KeepLease(lease.Value), static read => read.Status == ReadStatus.Found, timeout, timeToLive: timeout, cancellationToken);

    private ValueTask<ImmutableArray<bool?>> KeepLeasesAsync(Request.KeepLeases keep, CancellationToken cancellationToken) => client.RunAsync(
        keep.Leases.Select(static lease => lease.Value).ToArray(),
        static (router, leases, time) => router.KeepLeasesAsync(leases, time),
        static (_, times) => Array.TrueForAll(times, static time => time is null)
            ? Verdicts.NotServed<ImmutableArray<bool?>>(isThrottled: false, retryAfter: null)
            : Attempt<ImmutableArray<bool?>>.Answered([.. times.Select(static time => time is null ? (bool?)null : time > TimeSpan.Zero)]),
        keep.Timeout, timeToLive: keep.Timeout, cancellationToken: cancellationToken);
}
