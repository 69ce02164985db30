using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Contract.Collections;
using OrleansStore.Files.Requests;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Conditions;
using OrleansStore.Http.KeyValue;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Indexes;

namespace OrleansStore.Http.Collections;

/// <summary>Reads and changes one document. A change is a transaction of one step, with the conditions and parameters that a record has.</summary>
internal static class DocumentHandler
{
    public static async Task ReadAsync(Exchange exchange)
    {
        var (request, conditions) = ReadTarget(exchange, kind: null);
        var version = ReaderVersion.Read(QueryParameters.Find(exchange.Target.Query, ReaderVersion.Parameter));
        exchange.Use(request.Level);
        var (record, problem) = await ReadHandler.FindAsync(exchange, request);
        if (problem?.Type == ProblemTypes.NotFound && DocumentIds.TwinOf(request.Key) is { } literal)
        {
            (record, problem) = await ReadHandler.FindAsync(exchange, request with { Key = literal });
        }

        version?.RequireReadable(record is null ? [] : [record]);
        await (record is not null ? ReadHandler.AnswerAsync(exchange, record with { ContentType = Texts.Json }, conditions)
            : Reply.ProblemAsync(exchange, problem!.Type == ProblemTypes.NotFound ? Missing(request.Key) : problem));
    }

    public static async Task PutAsync(Exchange exchange)
    {
        var (request, conditions) = ReadTarget(exchange, OperationKind.Put);
        var document = await ReadBodyAsync(exchange);
        var put = Operation.Put(request.Key, document, DocumentStepJson.ContentType, WriteHandler.ExpiryOf(exchange, request), request.Lease?.Owner);
        await WriteAsync(exchange, put.ById(), request, conditions);
    }

    public static async Task PatchAsync(Exchange exchange)
    {
        // A patch has the parameters of a deletion, because it sets no expiry and no lease.
        var (request, conditions) = ReadTarget(exchange, OperationKind.Delete);
        await WriteAsync(exchange, Operation.Patch(request.Key, await ReadBodyAsync(exchange)), request, conditions);
    }

    public static Task DeleteAsync(Exchange exchange)
    {
        var (request, conditions) = ReadTarget(exchange, OperationKind.Delete);
        ProblemException.ThrowIfAny(RequestHeaders.ReadIdentity(exchange));
        return WriteAsync(exchange, Operation.Delete(request.Key).ById(), request, conditions);
    }

    private static (KeyRequest Request, RequestConditions Conditions) ReadTarget(Exchange exchange, OperationKind? kind)
    {
        var segments = exchange.Target.Path[CollectionPaths.Root.Length..].ToString().Split('/');
        var key = DocumentIds.KeyOf(CollectionName.Encode(KeyText.Decode(segments[1], "name")), KeyText.Decode(segments[3], "id"));
        return KeyRequest.TryRead(exchange.Target, kind, out var request, out var problem, key)
            && RequestConditions.TryRead(exchange.Headers, out var conditions, out problem)
                ? (request, conditions)
                : throw new ProblemException(problem);
    }

    private static async Task<byte[]> ReadBodyAsync(Exchange exchange)
    {
        ProblemException.ThrowIfAny(RequestHeaders.RefuseParts(exchange));
        var body = await exchange.ReadContentAsync(exchange.Facade.Options.MaxValueBytes, hasIdentity: true);
        return exchange.Remaining > TimeSpan.Zero ? body : throw new ProblemException(BodyReader.TooSlow);
    }

    private static async Task WriteAsync(Exchange exchange, Operation step, KeyRequest request, RequestConditions conditions)
    {
        var maxBytes = exchange.Facade.Options.MaxValueBytes;
        var guards = request.Locks.Select(Guard.HoldsLock).Concat(conditions.ToGuards(step.Key).Select(static guard => guard.ById()));
        var transaction = new Transaction([.. guards], [step], maxBytes).WithPreferences(exchange);
        var reply = await exchange.ExecuteAsync(TransactionRequests.Of(transaction, exchange.Identity, maxBytes), isWrite: true);
        exchange.Identify(reply.Bucket, reply.RequestId);
        var result = reply.Result;
        if (result.Status != WriteStatus.Applied || step.IsDeletion)
        {
            await (result.Status == WriteStatus.Applied ? Reply.NoContentAsync(exchange)
                : result.Status == WriteStatus.NotFound ? Reply.ProblemAsync(exchange, Missing(step.Key))
                : KeyedWrites.RefuseAsync(exchange, step.Key, result, isDocument: true));
            return;
        }

        KeyedWrites.Tag(exchange, result);
        var status = result.Operations is [OperationOutcome.Created] ? StatusCodes.Status201Created : StatusCodes.Status200OK;
        await Reply.JsonAsync(exchange, status, (Id: DocumentIds.Of(step.Key), reply, exchange.RequestId), static (json, content) =>
        {
            json.Writer.WriteStartObject();
            json.Writer.WriteString("id"u8, content.Id);
            JsonText.WriteResultMembers(json.Writer, content.reply.Result, content.reply.Bucket, content.RequestId);
            JsonText.WriteExpiry(json.Writer, content.reply.Result.ExpiresAt);
            json.Writer.WriteEndObject();
        });
    }

    private static Problem Missing(StoreKey key) => new(ProblemTypes.NotFound, $"The {DocumentStepJson.Describe(key)} does not exist.");
}
