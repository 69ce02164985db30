using System.Buffers.Binary;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.KeyValue;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Transactions;
using OrleansStore.Service;

namespace OrleansStore.Http.Locks;

/// <summary>Acquires a lock, and waits for it if necessary.</summary>
internal static class LockHandler
{
    public static async Task TakeAsync(Exchange exchange)
    {
        var body = LockTarget.TryRead(exchange.Target, [], out var target, out var problem)
            && (problem = RequestHeaders.RefuseEncodings(exchange) ?? RequestHeaders.ReadIdentity(exchange)) is null
            ? await BodyReader.ReadAsync(exchange, LockRequest.MaxBodyBytes)
            : new BodyResult([], problem);
        if (body.Problem is not null)
        {
            await Reply.ProblemAsync(exchange, body.Problem);
            return;
        }

        LockRequest request;
        try
        {
            request = LockRequest.Read(body.Bytes, exchange.Facade.Options.MaxTimeout);
        }
        catch (MalformedJsonException e)
        {
            await Reply.ProblemAsync(exchange, e.ToProblem());
            return;
        }

        await TakeAsync(exchange, target.Name, request);
    }

    private static async Task TakeAsync(Exchange exchange, StoreKey name, LockRequest request)
    {
        var (nonce, reply) = await JoinAsync(exchange, name, request);
        exchange.Identify(reply.Bucket, reply.RequestId);
        if (reply.Result.Status != WriteStatus.Applied)
        {
            await RefuseAsync(exchange, name, reply.Result);
            return;
        }

        var token = new LockToken(name, reply.Result.Revision, nonce);
        var isHeld = reply.Result.Operations is [OperationOutcome.Created];

        // A repeated request gets the result of the first one, but the lock may have been lost since. This read is also a keep-alive.
        if (isHeld && exchange.Headers.ContainsKey(HeaderNames.IdempotencyKey))
        {
            var standing = (await exchange.Store.ReadAsync(
                token.Key, ReadConsistency.Linearizable, exchange.Enter(isWrite: true), exchange.Http.RequestAborted)).Result;
            if (standing.Status != ReadStatus.Found)
            {
                await Reply.ProblemAsync(exchange, standing.Status == ReadStatus.NotFound
                    ? new Problem(ProblemTypes.LockLost, $"The lock that this {HeaderNames.IdempotencyKey} took is over. Take it again under another one.")
                    : ProblemDetails.Of(standing.Status, standing.RetryAfter));
                return;
            }
        }

        if (!await AwaitAnswerAsync(exchange, token, isHeld || request.IsQueued ? null : request.Wait))
        {
            await RefuseAsync(exchange, name, new WriteResult(WriteStatus.LockHeld, Revision.None));
            return;
        }

        await AnswerAsync(exchange, isHeld || !request.IsQueued ? StatusCodes.Status201Created : StatusCodes.Status202Accepted, token, request.TimeToLive);
    }

    /// <summary>Acquires the lock or joins its wait queue, and returns the nonce of the queue entry.</summary>
    private static async Task<(ulong Nonce, StoreReply<WriteResult> Reply)> JoinAsync(Exchange exchange, StoreKey name, LockRequest request)
    {
        var bits = BinaryPrimitives.ReadUInt64BigEndian(RequestBits.Of(exchange.Identity.Id));
        var joined = await WriteAsync(LockNonce.Create(exchange.Target.Keyspace ?? Placement.Keyspace.DefaultName, bits));

        // During an upgrade, a datacenter of the previous release may have served the first attempt. It used the bits as the nonce.
        return joined.Reply.Result.Status == WriteStatus.IdempotencyMismatch ? await WriteAsync(bits) : joined;

        async Task<(ulong Nonce, StoreReply<WriteResult> Reply)> WriteAsync(ulong nonce)
        {
            // The write is awaited even if the caller hangs up, because its answer tells which queue entry to release.
            var operation = Operation.Lock(new LockToken(name, Revision.None, nonce), request.TimeToLive, request.Permits, request.Waits, request.Value);
            var context = exchange.Enter(isWrite: true);
            return (nonce, await exchange.Store.WriteAsync(Transaction.Of(operation), exchange.Identity, context, CancellationToken.None));
        }
    }

    /// <summary>Waits for the lock if <paramref name="wait"/> is given, and releases the queue entry if the caller hangs up before it gets the token.</summary>
    /// <remarks>The entry of a request with an id stays. The caller may have repeated the request over another connection, and may hold the lock.</remarks>
    /// <returns>False if the wait ended without the lock.</returns>
    private static async Task<bool> AwaitAnswerAsync(Exchange exchange, LockToken token, TimeSpan? wait)
    {
        try
        {
            var hasPlace = wait is not { } time || await LockWait.WaitAsync(exchange, token, time);
            exchange.Http.RequestAborted.ThrowIfCancellationRequested();
            return hasPlace;
        }
        catch (OperationCanceledException) when (exchange.IsAbandoned && exchange.Identity.Id.Form == RequestIdForm.None)
        {
            await LockWait.LeaveAsync(exchange, token);
            throw;
        }
    }

    /// <summary>Responds with the token: status 201 or 200 if the caller holds the lock, 202 if it is waiting.</summary>
    public static Task AnswerAsync(Exchange exchange, int status, LockToken token, TimeSpan timeToLive) =>
        Reply.JsonAsync(exchange, status, (token, timeToLive), static (json, content) =>
        {
            json.Writer.WriteStartObject();
            JsonText.WriteKey(json.Writer, "name"u8, content.token.Name);
            json.Writer.WriteString("lock"u8, content.token.ToString());
            json.Writer.WriteNumber("fence"u8, content.token.Fence.Value);
            json.Writer.WriteString("ttl"u8, Durations.Format(content.timeToLive));
            json.Writer.WriteEndObject();
        });

    private static async Task RefuseAsync(Exchange exchange, StoreKey name, WriteResult result)
    {
        var problem = ProblemDetails.Of(result, exchange.Store.Shortage);
        var present = result.Status == WriteStatus.LockHeld ? await PresentRecord.FindAsync(exchange, LockToken.KeyOf(name)) : null;
        await Reply.ProblemAsync(exchange, problem with { Holder = present?.Record is { } holder ? LockState.Of(holder).First.Fence : null });
    }
}
