using System.Buffers.Binary;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Service.Requests;

/// <summary>Acquires a lock, joins its wait queue, or waits for it. The value of the reply is the caller's token.</summary>
/// <param name="keyspace">The name of the keyspace in which the request is executed. The token records it.</param>
/// <param name="name">The name of the lock.</param>
/// <param name="timeToLive">How long the lock outlives its holder's last keep-alive.</param>
/// <param name="identity">The caller's id for all attempts, or the default value.</param>
/// <param name="time">The clock for waiting.</param>
internal sealed class AcquireLockRequest(string keyspace, StoreKey name, TimeSpan timeToLive, RequestIdentity identity, TimeProvider time)
    : CompositeRequest<CoordinationReply<LockToken>>
{
    // The store holds a poll for half a second, and electing a new leader takes about a second.
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(2);

    // The refusal is already known, so it should not wait for a bucket that has just lost its leader.
    private static readonly TimeSpan HolderTimeout = TimeSpan.FromMilliseconds(500);

    private static readonly WriteResult Unavailable = new(WriteStatus.Unavailable, Revision.None);

    private readonly long _started = time.GetTimestamp();
    private TimeSpan _waitEnded;

    /// <summary>The maximum number of concurrent holders.</summary>
    public int Permits { get; init; } = 1;

    /// <summary>Data that describes the holder.</summary>
    public ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>How long the request waits while others hold the lock, in addition to its timeout.</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>Whether the caller gets its queue entry at once and then polls, instead of waiting in this request.</summary>
    public bool IsQueued { get; init; }

    /// <summary>Whether to confirm that the lock is still held. A repeated request gets the result of its first attempt, which may be outdated.</summary>
    public bool Confirms { get; init; }

    /// <summary>Whether a reply with <see cref="CoordinationStatus.Busy"/> names the holder, which costs a read.</summary>
    public bool FindsHolder { get; init; }

    /// <summary>The nonce of the token, if the caller has chosen it. By default it is derived from the request id.</summary>
    public ulong? Nonce { get; init; }

    public override string AuditName => "acquire-lock";

    public override bool MayWaitLong => Wait > TimeSpan.Zero && !IsQueued;

    public override bool IsLockWaiter => MayWaitLong;

    private TimeSpan Elapsed => time.GetElapsedTime(_started);

    // The timeout begins again after a wait.
    private TimeSpan TimeSpent => Elapsed - _waitEnded;

    public override void RequireAccess(AccessCheck access)
    {
        access.OwnId(identity.Id);
        access.Lock(name);
    }

    public override async ValueTask<CoordinationReply<LockToken>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        var reply = await JoinAsync(store, identity, context);

        // The id of the current queue entry.
        var id = identity.Id;
        try
        {
            var (end, isOutdated) = (Elapsed + Wait, false);
            while (reply.Status == CoordinationStatus.Queued && !IsQueued)
            {
                var (status, wasQueued) = await WaitAsync(store, reply.Value, end, context, cancellationToken);
                if (status == CoordinationStatus.Lost)
                {
                    _waitEnded = Elapsed;
                    if (wasQueued || id.Form == RequestIdForm.None || await SettleNextAsync(store, reply.Value, id, context, cancellationToken))
                    {
                        // This process, or the store, stood still until the queue entry expired.
                        cancellationToken.ThrowIfCancellationRequested();
                        id = NextId(id, context);
                        var next = await JoinAsync(store, new RequestIdentity(id), context);
                        reply = next.Write!.Status == WriteStatus.NeverApplied ? reply with { Status = status } : next with { RequestId = reply.RequestId };
                        continue;
                    }
                }
                else
                {
                    await (status == CoordinationStatus.Ok ? CloseAsync(store, reply.Value, id, context) : LeaveAsync(store, reply.Value, id, context));
                    (_waitEnded, isOutdated) = (Elapsed, id.Form != RequestIdForm.None);
                }

                reply = reply with { Status = status, Write = status == CoordinationStatus.Failed ? Unavailable : reply.Write };
            }

            // A lock that the caller has waited for was confirmed by the last poll, unless a write has followed it.
            if (reply.Status == CoordinationStatus.Ok && (isOutdated || (Confirms && reply.Write is { Operations: [OperationOutcome.Created] })))
            {
                var kept = await new KeepLockRequest(reply.Value).RunAsync(store, context.After(TimeSpent), cancellationToken);
                reply = kept.Status is CoordinationStatus.Lost or CoordinationStatus.Failed
                    ? reply with { Status = kept.Status, Read = kept.Read, Write = null }
                    : reply;
            }

            cancellationToken.ThrowIfCancellationRequested();
        }
        catch (OperationCanceledException) when (
            (identity.Id.Form == RequestIdForm.None || Supervision?.Refusal is not null) && reply.Status is CoordinationStatus.Ok or CoordinationStatus.Queued)
        {
            // The caller will never get the token. If it cancelled a request with an id, the entry stays, because it may have repeated the request.
            await LeaveAsync(store, reply.Value, id, context);
            throw;
        }

        return reply.Status == CoordinationStatus.Busy && FindsHolder
            ? reply with { Holder = await FindHolderAsync(store, context, cancellationToken) }
            : reply;
    }

    private async ValueTask<CoordinationReply<LockToken>> JoinAsync(IStoreService store, RequestIdentity entry, RequestContext context)
    {
        var bits = BinaryPrimitives.ReadUInt64BigEndian(CoordinationSteps.BitsOf(entry.Id, context.Principal));
        var reply = await WriteAsync(Nonce ?? LockNonce.Create(keyspace, bits));

        // During an upgrade, a datacenter of the previous release may have served the first attempt. It used the bits as the nonce.
        return Nonce is null && reply.Write!.Status == WriteStatus.IdempotencyMismatch ? await WriteAsync(bits) : reply;

        async ValueTask<CoordinationReply<LockToken>> WriteAsync(ulong nonce)
        {
            // The write is awaited even if the caller cancels, because its result says which queue entry to delete.
            var join = Operation.Lock(new LockToken(name, Revision.None, nonce), timeToLive, Permits, IsQueued || Wait > TimeSpan.Zero, Value);
            var (bucket, id, result) = await store.WriteAsync(Transaction.Of(join), entry, context.After(TimeSpent), CancellationToken.None);
            var status = result switch
            {
                { Status: WriteStatus.Applied, Operations: [OperationOutcome.Created] } => CoordinationStatus.Ok,
                { Status: WriteStatus.Applied } => CoordinationStatus.Queued,
                { Status: WriteStatus.LockHeld } => CoordinationStatus.Busy,
                _ => CoordinationStatus.Failed,
            };
            return new(status, bucket, id) { Write = result, Value = result.Status == WriteStatus.Applied ? new(name, result.Revision, nonce) : default };
        }
    }

    /// <summary>Polls until the caller holds the lock, has lost its queue entry, or has waited long enough.</summary>
    /// <returns>The status, and whether a poll has found the entry in the queue.</returns>
    private async ValueTask<(CoordinationStatus Status, bool WasQueued)> WaitAsync(
        IStoreService store, LockToken token, TimeSpan end, RequestContext context, CancellationToken cancellationToken)
    {
        var (confirmedAt, wasQueued) = (Elapsed, false);
        while (end - Elapsed is { Ticks: > 0 } left)
        {
            var sentAt = Elapsed;
            var poll = await new KeepLockRequest(token).RunAsync(store, context with { Timeout = left < PollTimeout ? left : PollTimeout }, cancellationToken);
            if (poll.Status is CoordinationStatus.Ok or CoordinationStatus.Lost)
            {
                return (poll.Status, wasQueued);
            }

            if (poll.Status == CoordinationStatus.Queued)
            {
                (confirmedAt, wasQueued) = (sentAt, true);
            }

            // The store answers at once if it cannot hold a poll for the time that is left.
            if (poll.Status != CoordinationStatus.Queued || (left < PollTimeout && Elapsed - sentAt < PollPause))
            {
                await Task.Delay(PollPause, time, cancellationToken);
            }
        }

        // Without an answer near the end of the wait, the lock may have been free.
        return (end - confirmedAt > 2 * PollTimeout ? CoordinationStatus.Failed : CoordinationStatus.Busy, wasQueued);
    }

    /// <summary>Derives the id of the next queue entry, so that all attempts of a request with an id share that entry too.</summary>
    private static RequestId NextId(RequestId id, RequestContext context) =>
        id.Form == RequestIdForm.None ? id : RequestId.ForKey($"requeue-{Convert.ToHexString(CoordinationSteps.BitsOf(id, context.Principal))}");

    /// <summary>Returns whether any attempt has created the queue entry that follows one. If not, none can from now on.</summary>
    /// <remarks>An attempt whose entry is gone at its first poll only follows such an entry, because another may have held and released the lock.</remarks>
    private static async ValueTask<bool> SettleNextAsync(
        IStoreService store, LockToken token, RequestId id, RequestContext context, CancellationToken cancellationToken) =>
        (await store.GetOutcomeAsync(token.Key, NextId(id, context), firstSent: null, context, cancellationToken)).Result.Status == OutcomeStatus.Applied;

    /// <summary>Ends the wait for all attempts. A stalled one cannot tell the deletion of the entry from its expiry, and would queue again.</summary>
    private static async ValueTask CloseAsync(IStoreService store, LockToken token, RequestId id, RequestContext context)
    {
        if (id.Form != RequestIdForm.None)
        {
            await SettleNextAsync(store, token, id, context with { Timeout = LeaveTimeout }, CancellationToken.None);
        }
    }

    private async ValueTask<Revision?> FindHolderAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        if (context.Timeout - TimeSpent is not { Ticks: > 0 } left)
        {
            return null;
        }

        try
        {
            context = context with { Timeout = left < HolderTimeout ? left : HolderTimeout };
            return (await new GetLockRequest(name).RunAsync(store, context, cancellationToken)).Value?.First.Fence;
        }
        catch (StoreException)
        {
            // The holder is extra information, so the refusal is reported without it.
            return null;
        }
    }

    /// <summary>Deletes a queue entry even if the caller has cancelled. If that fails, the entry expires for lack of keep-alives.</summary>
    private static async ValueTask LeaveAsync(IStoreService store, LockToken token, RequestId id, RequestContext context)
    {
        await CloseAsync(store, token, id, context);
        await new ReleaseLockRequest(token, identity: default).RunAsync(store, context with { Timeout = LeaveTimeout }, CancellationToken.None);
    }
}
