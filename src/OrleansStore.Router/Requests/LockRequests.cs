using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Service.Requests;

/// <summary>Keeps a lock or a queue entry alive. The value of the reply is its time to live. The store holds the reply to a waiter for a moment.</summary>
internal sealed class KeepLockRequest(LockToken token) : CompositeRequest<CoordinationReply<TimeSpan>>
{
    public override string AuditName => "keep-lock";

    public override void RequireAccess(AccessCheck access) => access.Lock(token.Name);

    public override async ValueTask<CoordinationReply<TimeSpan>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        var reply = await CoordinationSteps.ReadAsync(
            store, token.Key, static record => LockState.Of(record).TimeToLive, CoordinationStatus.Lost, context, cancellationToken);
        return reply is { Status: CoordinationStatus.Ok, Read.RetryAfter: not null } ? reply with { Status = CoordinationStatus.Queued } : reply;
    }
}

/// <summary>Returns the first holder of a lock, and the number of holders and waiters.</summary>
internal sealed class GetLockRequest(StoreKey name) : CompositeRequest<CoordinationReply<LockState>>
{
    private KeyspaceRights? _limits;

    /// <summary>Whether the reply also has the first page of the wait queue, which costs a scan.</summary>
    public bool ListsQueue { get; init; }

    public override string AuditName => "get-lock";

    public override void RequireAccess(AccessCheck access)
    {
        access.Lock(name);
        _limits = access.Limits;
    }

    public override async ValueTask<CoordinationReply<LockState>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        if (!ListsQueue)
        {
            return await ReadAsync(store, context, cancellationToken);
        }

        // Both steps run at once, so that they share the timeout.
        var scan = new ScanRequest(NamespaceId.System, LockToken.LineOf(LockToken.KeyOf(name)), limit: ScanRequest.MaxLimit);
        var (reading, scanning) = (ReadAsync(store, context, cancellationToken).AsTask(), store.ScanAsync(scan, context, cancellationToken).AsTask());
        await Task.WhenAll(reading, scanning);
        var (reply, page) = (await reading, await scanning);
        return reply.Value is not { } state ? reply
            : page.Status == ReadStatus.Found ? reply with { Value = state with { Queue = Describe(page.Records) } }
            : throw new StoreException(ErrorCode.Unavailable, "The wait queue of the lock could not be read. Try again.", isTransient: true);
    }

    // The flags of an entry are its number of permits. The nonces are left out, because they would let the caller act for the owners.
    private List<LockState> Describe(IReadOnlyList<StoreRecord> queue)
    {
        var holders = queue.TakeWhile((entry, ahead) => entry.Flags == queue[0].Flags && ahead < entry.Flags).Count();
        return
        [
            .. queue.Select(LockState.Of).Select((entry, ahead) =>
                entry with { First = new(name, entry.First.Fence, nonce: 0), Holders = ahead < holders ? 1 : 0, Waiters = ahead < holders ? 0 : 1 }),
        ];
    }

    private async ValueTask<CoordinationReply<LockState>> ReadAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        var reply = await CoordinationSteps.ReadAsync(store, LockToken.KeyOf(name), LockState.Of, CoordinationStatus.NotFound, context, cancellationToken);
        if (reply.Value is not { } state || _limits?.Covers(KeyRights.Write, name.Bytes.Span) != false)
        {
            return reply;
        }

        // With the holder's nonce, the caller could release the lock without the right that forcing it needs.
        var record = reply.Read!.Record! with { Key = new LockToken(name, state.First.Fence, nonce: 0).Key };
        return reply with { Value = LockState.Of(record), Read = reply.Read with { Record = record } };
    }
}

/// <summary>Releases a lock, or leaves its wait queue.</summary>
internal sealed class ReleaseLockRequest(LockToken token, RequestIdentity identity) : CompositeRequest<CoordinationReply<bool>>
{
    public override string AuditName => "release-lock";

    public override void RequireAccess(AccessCheck access)
    {
        access.OwnId(identity.Id);
        access.Lock(token.Name);
    }

    public override ValueTask<CoordinationReply<bool>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken) =>
        CoordinationSteps.DeleteAsync(store, token.Key, identity, CoordinationStatus.Lost, context, cancellationToken);
}

/// <summary>Takes a lock away from its first holder, without the holder's token.</summary>
/// <param name="name">The name of the lock.</param>
/// <param name="fence">The fencing token of the intended holder, so that a repeated request leaves the next holder alone; null for any holder.</param>
/// <param name="identity">The caller's id for all attempts, or the default value.</param>
/// <param name="time">Measures the time that the first step takes.</param>
internal sealed class BreakLockRequest(StoreKey name, Revision? fence, RequestIdentity identity, TimeProvider time) : CompositeRequest<CoordinationReply<bool>>
{
    public override string AuditName => "force-unlock";

    public override string ChangeDescription => $"lock {name}: release {(fence is null ? "its first holder" : $"the holder with fence {fence}")}";

    public override void RequireAccess(AccessCheck access)
    {
        access.OwnId(identity.Id);
        access.Lock(name);
        access.Key(KeyRights.Write, name);
    }

    public override ErrorCode? ErrorOf(CoordinationReply<bool> result) => result.Status switch
    {
        CoordinationStatus.Ok => null,
        CoordinationStatus.NotFound => ErrorCode.NotFound,
        CoordinationStatus.Lost => ErrorCode.LockLost,
        _ => result.Write?.Status == WriteStatus.OutcomeUnknown ? ErrorCode.OutcomeUnknown : ErrorCode.Unavailable,
    };

    public override async ValueTask<CoordinationReply<bool>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        var found = await new GetLockRequest(name).RunAsync(store, context, cancellationToken);
        if (found.Value is not { First: var holder } || (fence is not null && fence != holder.Fence))
        {
            return new(found.Value is null ? found.Status : CoordinationStatus.Lost, found.Bucket, found.RequestId) { Read = found.Read };
        }

        // Delete exactly the holder that the read found, never its successor.
        return await CoordinationSteps.DeleteAsync(
            store, holder.Key, identity, CoordinationStatus.Ok, context.After(time.GetElapsedTime(started)), cancellationToken);
    }
}

/// <summary>Lists a page of the locks that have a holder.</summary>
/// <param name="prefix">The prefix of their names.</param>
/// <param name="position">The next position of the previous page; empty for the first page.</param>
/// <param name="limit">The largest number of locks.</param>
/// <param name="time">Measures the time that the steps take.</param>
internal sealed class ListLocksRequest(ReadOnlyMemory<byte> prefix, ReadOnlyMemory<byte> position, int limit, TimeProvider time)
    : CompositeRequest<CoordinationPage<LockState>>
{
    /// <summary>Whether the bytes can be a next position that this listing returned.</summary>
    public static bool IsPosition(byte[] position) => position.AsSpan().StartsWith(CoordinationListing.LockPrefix.Span);

    public override string AuditName => "list-locks";

    public override void RequireAccess(AccessCheck access) => access.ListLocks(prefix);

    public override async ValueTask<CoordinationPage<LockState>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        var page = await store.ScanAsync(CoordinationListing.ScanLocks(position), context, cancellationToken);
        if (page.Status != ReadStatus.Found)
        {
            return new(page.Status, [], RetryAfter: page.RetryAfter);
        }

        var (names, next) = CoordinationListing.SelectLocks(page.Records, page.Next?.ToArray(), prefix, limit);
        var replies = new CoordinationReply<LockState>[names.Count];
        await store.FanOut.ForEachAsync(names.Count, async index =>
            replies[index] = await new GetLockRequest(names[index]).RunAsync(store, context.After(time.GetElapsedTime(started)), cancellationToken));
        if (Array.Find(replies, static reply => reply.Status == CoordinationStatus.Failed) is { Read: { } failure })
        {
            return new(failure.Status, [], RetryAfter: failure.RetryAfter);
        }

        // A lock without a state was released after the scan.
        List<LockState> locks = [.. replies.Select(static reply => reply.Value).OfType<LockState>()];
        return new(ReadStatus.Found, locks, next is null ? null : CoordinationListing.SkipToPrefix(next, prefix.Span));
    }
}
