using System.Collections.Immutable;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Conditions;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.KeyValue;

/// <summary>PUT and DELETE of a key: a transaction of one operation, guarded by the conditions of the request.</summary>
internal static class WriteHandler
{
    public static async Task PutAsync(Exchange exchange)
    {
        // Report errors in the target and the headers before reading the body.
        string? contentType = null;
        if (!KeyRequest.TryRead(exchange.Target, kind: OperationKind.Put, out var request, out var problem) ||
            !RequestConditions.TryRead(exchange.Headers, out var conditions, out problem))
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        problem = RequestHeaders.RefuseParts(exchange)
            ?? RequestHeaders.RefuseEncodings(exchange)
            ?? RequestHeaders.ReadContentType(exchange, out contentType)
            ?? RequestHeaders.ReadIdentity(exchange);
        if (problem is not null)
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        var body = await BodyReader.ReadAsync(exchange, exchange.Facade.Options.MaxValueBytes);
        problem = body.Problem ?? (exchange.Remaining <= TimeSpan.Zero ? BodyReader.TooSlow : null);
        if (problem is not null)
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        var put = Operation.Put(request.Key, body.Bytes, contentType, request.Expiry, request.Lease?.Owner);
        await WriteAsync(exchange, request.Key, put, conditions, request.Locks);
    }

    public static async Task DeleteAsync(Exchange exchange)
    {
        if (!KeyRequest.TryRead(exchange.Target, kind: OperationKind.Delete, out var request, out var problem)
            || !RequestConditions.TryRead(exchange.Headers, out var conditions, out problem)
            || (problem = RequestHeaders.ReadIdentity(exchange)) is not null)
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        await WriteAsync(exchange, request.Key, Operation.Delete(request.Key), conditions, request.Locks);
    }

    private static async Task WriteAsync(Exchange exchange, StoreKey key, Operation operation, RequestConditions conditions, ImmutableArray<LockToken> held)
    {
        var facade = exchange.Facade;
        ImmutableArray<Guard> guards = held.IsEmpty ? conditions.ToGuards(key) : [.. held.Select(Guard.HoldsLock), .. conditions.ToGuards(key)];
        var transaction = new Transaction(guards, [operation], facade.Options.MaxValueBytes);
        var reply = await exchange.ExecuteAsync(new CommitRequest(transaction, exchange.Identity), isWrite: true);
        exchange.Identify(reply.Bucket, reply.RequestId);
        if (reply.Result.Status != WriteStatus.Applied)
        {
            await KeyedWrites.RefuseAsync(exchange, key, reply.Result);
        }
        else if (operation.Kind == OperationKind.Delete)
        {
            Reply.Start(exchange, StatusCodes.Status204NoContent);
        }
        else
        {
            KeyedWrites.Tag(exchange, reply.Result);
            await Reply.JsonAsync(exchange, StatusOf(reply.Result), (key, reply, exchange.RequestId), static (json, content) =>
            {
                json.Writer.WriteStartObject();
                JsonText.WriteKey(json.Writer, "key"u8, content.key);
                JsonText.WriteResultMembers(json.Writer, content.reply.Result, content.reply.Bucket, content.RequestId);
                JsonText.WriteExpiry(json.Writer, content.reply.Result.ExpiresAt);
                json.Writer.WriteEndObject();
            });
        }
    }

    private static int StatusOf(WriteResult result) =>
        result.Operations is [OperationOutcome.Created] ? StatusCodes.Status201Created : StatusCodes.Status200OK;
}
