using OrleansStore.Client.Deletions;
using OrleansStore.Client.Http.Batches;
using OrleansStore.Client.Http.Files;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Client.Http.Watches;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Retries;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Client.Http;

/// <summary>Translates the requests of one keyspace to calls of the HTTP API.</summary>
/// <param name="store">The store that owns this transport.</param>
/// <param name="environment">The connections and settings.</param>
internal sealed class HttpTransport(IForwardingStore store, CallEnvironment environment) : ITransport
{
    private readonly WriteTickets _tickets = new(environment.Retries);
    private readonly LeaseKeeper _leaseKeeper = new(store);
    private readonly HttpAdministration _administration = new(environment);

    public FileScope Files { get; } = new(new HttpFiles(environment));

    public ClientSettings Settings => environment.Settings;

    public StorePlace Place { get; } = new(environment.Settings, environment.Keyspace ?? StoreKeyspace.DefaultName);

    public bool SupportsBatches => true;

    private HttpBatches Batches => field ??= new(environment, _tickets);

    public ValueTask<T> ExecuteAsync<T>(UnaryRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.Get get => get.Return<T>(environment.RunAsync(new GetCall(HttpLimits.Check(get.Key), get.Options), get.Options, cancellationToken)),
        Request.Commit commit => commit.Return<T>(CommitAsync(commit, cancellationToken)),
        Request.GetBatch get => get.Return<T>(Batches.GetAsync(get, cancellationToken)),
        Request.PutBatch put => put.Return<T>(Batches.PutAsync(put, cancellationToken)),
        Request.GetOutcome { Options.Keyspace: { } keyspace } get =>
            get.Return<T>(store.InKeyspace(keyspace).GetOutcomeAsync(get.Key, get.Id, get.Options! with { Keyspace = null }, cancellationToken)),
        Request.GetOutcome get => get.Return<T>(
            environment.RunAsync(RecordCalls.GetOutcome(HttpLimits.Check(get.Key), get.Id, get.Options?.FirstSentTime), get.Options, cancellationToken)),
        Request.DeletePrefix delete => delete.Return<T>(DeletePrefixAsync(delete, cancellationToken)),
        Request.Count count => count.Return<T>(environment.RunAsync(ScanCall.Count(count.Options), count.Options, cancellationToken)),
        Request.QueryIndex query => query.Return<T>(environment.RunAsync(CollectionCalls.Query(query), query.Options, cancellationToken)),
        Request.Collection change => change.Return<T>(environment.RunAsync(CollectionCalls.Change(change), timeout: null, cancellationToken)),
        Request.ListCollections list => list.Return<T>(environment.RunAsync(CollectionCalls.List(list), timeout: null, cancellationToken)),
        Request.VerifyIndex verify => verify.Return<T>(environment.RunAsync(CollectionCalls.Verify(verify), timeout: null, cancellationToken)),
        Request.PutDocuments put => put.Return<T>(environment.RunAsync(CollectionCalls.Put(put), put.Timeout, cancellationToken)),
        Request.Queue queue => queue.Return<T>(CallQueueAsync(queue.Call, cancellationToken)),
        Request.TakeLock take => take.Return<T>(TakeLockAsync(take, cancellationToken)),
        Request.KeepLock keep => keep.Return<T>(environment.KeepAliveAsync(LockCalls.Keep(keep.Token), keep.Timeout, cancellationToken)),
        Request.ReleaseLock release => release.Return<T>(ReleaseLockAsync(release, cancellationToken)),
        Request.FindLock find => find.Return<T>(environment.RunAsync(LockCalls.Find(HttpLimits.Check(find.Name)), find.Timeout, cancellationToken)),
        Request.GrantLease grant => grant.Return<T>(GrantLeaseAsync(grant, cancellationToken)),
        Request.KeepLease keep => keep.Return<T>(environment.KeepAliveAsync(LeaseCalls.Keep(keep.Lease), keep.Timeout, cancellationToken)),
        Request.KeepLeaseInBatch keep => keep.Return<T>(_leaseKeeper.KeepAsync(keep.Lease, keep.Timeout, cancellationToken)),
        Request.KeepLeases keep => keep.Return<T>(environment.KeepAliveAsync(LeaseCalls.Keep(keep.Leases), keep.Timeout, cancellationToken)),
        Request.FindLease find => find.Return<T>(environment.RunAsync(LeaseCalls.Find(find.Lease), find.Timeout, cancellationToken)),
        Request.RevokeLease revoke => revoke.Return<T>(RevokeLeaseAsync(revoke, cancellationToken)),
        _ => _administration.ExecuteAsync(request, cancellationToken),
    };

    public IAsyncEnumerable<T> StreamAsync<T>(StreamRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.Scan { Options: var options } => (IAsyncEnumerable<T>)Pages.ReadAsync<string, StoreItem>(
            (cursor, end) => ReadPageAsync(options, cursor, end), options.HasCallback, cancellationToken, options.Limit),
        Request.Watch watch => (IAsyncEnumerable<T>)new WatchRun(environment, HttpLimits.Check(watch.Target)).RunAsync(cancellationToken),
        Request.ListLocks list => (IAsyncEnumerable<T>)Pages.ReadAsync<string, ListedLock>(
            (cursor, end) => environment.RunAsync(LockCalls.List(list.Prefix, cursor), timeout: null, end), keepsContext: false, cancellationToken),
        Request.ListLeases => (IAsyncEnumerable<T>)Pages.ReadAsync<string, ListedLease>(
            (cursor, end) => environment.RunAsync(LeaseCalls.List(cursor), timeout: null, end), keepsContext: false, cancellationToken),
        _ => throw new NotSupportedException($"The HTTP client does not support the request {request.GetType().Name}."),
    };

    private ValueTask<byte[]> CallQueueAsync(QueueCall call, CancellationToken cancellationToken) => QueueRetries.RunAsync(
        _tickets, environment.Retries, call,
        (ticket, left) => environment.RunAsync(new QueueHttpCall(call, ticket) { NewFeature = "queues", WorkTime = call.Wait }, left, cancellationToken),
        cancellationToken);

    private ValueTask<WriteOutcome> CommitAsync(Request.Commit commit, CancellationToken cancellationToken)
    {
        HttpLimits.Check(commit.Transaction);
        return _tickets.CommitAsync(commit.Options?.IdempotencyKey, commit.Options?.Timeout, (ticket, left) =>
        {
            var call = PutCall.TryCreate(commit.Transaction, ticket) ?? (WriteCall)new TransactionCall(commit.Transaction, ticket);
            call.OmitsRevision = commit.Options is { OmitRevision: true };
            return new HttpAttempts<WriteOutcome>(environment, call, commit.Options?.Seen).RunAsync(left, timeToLive: null, cancellationToken);
        }, commit.Transaction);
    }

    private ValueTask<DeletePrefixOutcome> DeletePrefixAsync(Request.DeletePrefix delete, CancellationToken cancellationToken) =>
        PrefixRun.RunAsync(delete.Prefix, delete.Options, step => environment.RunAsync(RecordCalls.DeletePrefix(step), delete.Options, cancellationToken));

    private async ValueTask<(IReadOnlyList<StoreItem> Items, string? Next)> ReadPageAsync(
        ScanOptions options, string? cursor, CancellationToken cancellationToken)
    {
        var call = new ScanCall(options, cursor) { NewFeature = options.Descending ? "descending scans" : null };
        var page = await environment.RunAsync(call, options, cancellationToken).ConfigureAwait(options.HasCallback);
        if (page.Gap is { } gap)
        {
            options.OnHistoryGap?.Invoke(gap);
        }

        if (page.LostBuckets > 0)
        {
            options.OnLostBuckets?.Invoke(page.LostBuckets);
        }

        return (page.Items, page.Next);
    }

    private async ValueTask<LockPlace?> TakeLockAsync(Request.TakeLock take, CancellationToken cancellationToken)
    {
        var name = HttpLimits.Check(take.Name);
        JsonWriteCall<LockPlace>? call = null;
        WriteTicket? used = null;
        try
        {
            await _tickets.CommitAsync(null, take.Timeout, (ticket, left) => SendAsync(ticket, left, cancellationToken)).ConfigureAwait(false);
            return call!.Value;
        }
        catch (OutcomeUnknownException unknown)
        {
            throw LockWithdrawal.Abandon(store, name, unknown, _ => RepeatAsync());
        }
        catch (StoreException e) when (e.Code == ErrorCode.LockHeld)
        {
            return null;
        }

        ValueTask<WriteOutcome> SendAsync(WriteTicket ticket, TimeSpan? timeout, CancellationToken end)
        {
            (call, used) = (LockCalls.Take(name, take.Options, take.Waits, ticket), ticket);
            return environment.RunAsync(call, timeout, end);
        }

        // The server chooses the nonce, so only the repeated request returns the token. The entry is set only if the request was applied.
        async Task<LockPlace?> RepeatAsync()
        {
            _ = await SendAsync(used!, timeout: null, CancellationToken.None).ConfigureAwait(false);
            return call!.Value;
        }
    }

    private async ValueTask<bool> ReleaseLockAsync(Request.ReleaseLock release, CancellationToken cancellationToken)
    {
        try
        {
            var outcome = await _tickets.CommitAsync(null, release.Timeout, (ticket, left) =>
                new HttpAttempts<WriteOutcome>(environment, LockCalls.Release(release.Token, ticket), seen: null)
                    .RunAsync(left, timeToLive: release.Timeout, cancellationToken)).ConfigureAwait(false);
            return outcome is WriteOutcome.Applied;
        }
        catch (OutcomeUnknownException unknown)
        {
            throw unknown.ToExpiringFailure("lock");
        }
        catch (StoreException e) when (e.Code == ErrorCode.LockLost)
        {
            return false;
        }
    }

    private async ValueTask<LeaseId> GrantLeaseAsync(Request.GrantLease grant, CancellationToken cancellationToken)
    {
        JsonWriteCall<LeaseId?>? call = null;
        try
        {
            await _tickets.CommitAsync(null, grant.Timeout, (ticket, left) =>
                environment.RunAsync(call = LeaseCalls.Grant(grant.TimeToLive, ticket), left, cancellationToken)).ConfigureAwait(false);
            return call!.Value!.Value;
        }
        catch (OutcomeUnknownException unknown)
        {
            throw unknown.ToExpiringFailure("lease");
        }
    }

    private async ValueTask<bool> RevokeLeaseAsync(Request.RevokeLease revoke, CancellationToken cancellationToken)
    {
        try
        {
            var outcome = await _tickets.CommitAsync(null, revoke.Timeout, (ticket, left) =>
                environment.RunAsync(LeaseCalls.Revoke(revoke.Lease, ticket), left, cancellationToken)).ConfigureAwait(false);
            return outcome is WriteOutcome.Applied;
        }
        catch (OutcomeUnknownException unknown)
        {
            // If a retry finds no lease after an attempt with an unknown outcome, treat the lease as revoked by that attempt.
            return unknown.InnerException is StoreException { Code: ErrorCode.NotFound } ? true : throw unknown.ToExpiringFailure("lease");
        }
        catch (StoreException e) when (e.Code == ErrorCode.NotFound)
        {
            return false;
        }
    }
}
