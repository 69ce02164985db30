using System.Buffers.Binary;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.KeyValue;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Transactions;

namespace OrleansStore.Http.Locks;

/// <summary>Taking a lock, and waiting for it.</summary>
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
        var asked = new LockToken(name, Revision.None, BinaryPrimitives.ReadUInt64BigEndian(RequestBits.Of(exchange.Identity.Id)));
        var operation = Operation.Lock(asked, request.TimeToLive, request.Permits, request.Waits, request.Value);
        var reply = await exchange.Store.WriteAsync(Transaction.Of(operation), exchange.Identity, exchange.Enter(isWrite: true), exchange.Http.RequestAborted);
        exchange.Identify(reply.Bucket, reply.RequestId);
        if (reply.Result.Status != WriteStatus.Applied)
        {
            await RefuseAsync(exchange, name, reply.Result);
            return;
        }

        var token = new LockToken(name, reply.Result.Revision, asked.Nonce);
        var isHeld = reply.Result.Operations is [OperationOutcome.Created];

        // A repeated request gets the answer of the first one, and the lock may be over since. Asking is a keep-alive, too.
        if (isHeld && exchange.Headers.ContainsKey(HeaderNames.IdempotencyKey))
        {
            var standing = (await exchange.Store.ReadAsync(token.Key, ReadConsistency.Linearizable, exchange.Enter(isWrite: true), exchange.Http.RequestAborted)).Result;
            if (standing.Status != ReadStatus.Found)
            {
                await Reply.ProblemAsync(exchange, standing.Status == ReadStatus.NotFound
                    ? new Problem(ProblemTypes.LockLost, $"The lock that this {HeaderNames.IdempotencyKey} took is over. Take it again under another one.")
                    : ProblemDetails.Of(standing.Status, standing.RetryAfter));
                return;
            }
        }

        if (!isHeld && !request.IsQueued && !await LockWait.WaitAsync(exchange, token, request.Wait))
        {
            await RefuseAsync(exchange, name, new WriteResult(WriteStatus.LockHeld, Revision.None));
            return;
        }

        await AnswerAsync(exchange, isHeld || !request.IsQueued ? StatusCodes.Status201Created : StatusCodes.Status202Accepted, token, request.TimeToLive);
    }

    /// <summary>Tells the token: 201 or 200 where the lock is held, 202 where others hold it.</summary>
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
