using System.Collections.Immutable;
using Microsoft.AspNetCore.Http;
using OrleansStore.Files.Requests;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Conditions;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.KeyValue;

/// <summary>PUT and DELETE of a key: a transaction of one operation, guarded by the conditions of the request.</summary>
internal static class WriteHandler
{
    public static Task PutAsync(Exchange exchange)
    {
        // Report errors in the target and the headers before reading the body.
        if (!KeyRequest.TryRead(exchange.Target, kind: OperationKind.Put, out var request, out var problem)
            || !RequestConditions.TryRead(exchange.Headers, out var conditions, out problem))
        {
            return Reply.ProblemAsync(exchange, problem);
        }

        string? contentType = null;
        problem = RequestHeaders.RefuseParts(exchange)
            ?? RequestHeaders.RefuseEncodings(exchange)
            ?? RequestHeaders.ReadContentType(exchange, out contentType)
            ?? RequestHeaders.ReadIdentity(exchange);
        if (problem is not null)
        {
            return Reply.ProblemAsync(exchange, problem);
        }

        // A small body arrives with its headers, and then needs no state machine.
        var body = BodyReader.ReadAsync(exchange, exchange.Facade.Options.MaxValueBytes);
        return body.IsCompletedSuccessfully
            ? PutAsync(exchange, request, conditions, contentType, body.Result)
            : PutAsync(exchange, request, conditions, contentType, body);
    }

    public static Task DeleteAsync(Exchange exchange) =>
        !KeyRequest.TryRead(exchange.Target, kind: OperationKind.Delete, out var request, out var problem)
        || !RequestConditions.TryRead(exchange.Headers, out var conditions, out problem)
        || (problem = RequestHeaders.ReadIdentity(exchange)) is not null
            ? Reply.ProblemAsync(exchange, problem)
            : WriteAsync(exchange, Operation.Delete(request.Key), GuardsOf(request, conditions));

    private static async Task PutAsync(Exchange exchange, KeyRequest request, RequestConditions conditions, string? contentType, ValueTask<BodyResult> body) =>
        await PutAsync(exchange, request, conditions, contentType, await body);

    private static Task PutAsync(Exchange exchange, in KeyRequest request, RequestConditions conditions, string? contentType, BodyResult body) =>
        (body.Problem ?? (exchange.Remaining <= TimeSpan.Zero ? BodyReader.TooSlow : null)) is { } problem
            ? Reply.ProblemAsync(exchange, problem)
            : WriteAsync(exchange, Operation.Put(request.Key, body.Bytes, contentType, ExpiryOf(exchange, request), request.Lease?.Owner),
                GuardsOf(request, conditions));

    // A client that does not know the release of the server sends the header, which older ones ignore.
    public static Expiry ExpiryOf(Exchange exchange, in KeyRequest request) =>
        request is { Expiry.Kind: ExpiryKind.Never, Lease: null } && exchange.Prefers("ttl", "never") ? Expiry.Permanent : request.Expiry;

    private static ImmutableArray<Guard> GuardsOf(in KeyRequest request, RequestConditions conditions) =>
        request.Locks.IsEmpty ? conditions.ToGuards(request.Key) : [.. request.Locks.Select(Guard.HoldsLock), .. conditions.ToGuards(request.Key)];

    private static async Task WriteAsync(Exchange exchange, Operation operation, ImmutableArray<Guard> guards)
    {
        var transaction = new Transaction(guards, [operation], exchange.Facade.Options.MaxValueBytes);
        var reply = await exchange.ExecuteAsync(TransactionRequests.Of(transaction.WithPreferences(exchange), exchange.Identity), isWrite: true);
        exchange.Identify(reply.Bucket, reply.RequestId);
        await (reply.Result.Status != WriteStatus.Applied ? KeyedWrites.RefuseAsync(exchange, operation.Key, reply.Result)
            : operation.Kind == OperationKind.Delete ? Reply.NoContentAsync(exchange)
            : ConfirmPutAsync(exchange, operation.Key, reply.Bucket, reply.Result));
    }

    private static Task ConfirmPutAsync(Exchange exchange, StoreKey key, BucketId bucket, WriteResult result)
    {
        KeyedWrites.Tag(exchange, result);
        return Reply.JsonAsync(exchange, StatusOf(result), (key, bucket, result, exchange.RequestId), static (json, content) =>
        {
            json.Writer.WriteStartObject();
            JsonText.WriteKey(json.Writer, "key"u8, content.key);
            JsonText.WriteResultMembers(json.Writer, content.result, content.bucket, content.RequestId);
            JsonText.WriteExpiry(json.Writer, content.result.ExpiresAt);
            json.Writer.WriteEndObject();
        });
    }

    private static int StatusOf(WriteResult result) =>
        result.Operations is [OperationOutcome.Created] ? StatusCodes.Status201Created : StatusCodes.Status200OK;
}
