using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Contract.Jobs;
using OrleansStore.Http.Replies;
using OrleansStore.Indexes;
using OrleansStore.Service;

namespace OrleansStore.Http.Transactions;

/// <summary>Writes the response to an executed transaction: the branch that ran, and the result of each step.</summary>
/// <remarks>It has the format of <see cref="TransactionAnswer"/>, but is streamed because the values that it contains may be large.</remarks>
internal static class TransactionResults
{
    // This much fits in the server's buffers, so it is not counted against the budget.
    private const int FreeBytes = 32 * 1024;

    public static async Task WriteAsync(Exchange exchange, StoreReply<WriteResult> reply, ParsedTransaction parsed)
    {
        var answers = exchange.Facade.Answers;
        var bytes = reply.Result.Steps.Sum(static step => step.Records.Sum(static record => (long)record.Value.Length));
        var reserved = bytes <= FreeBytes ? 0 : answers.Take(bytes, bytes);
        try
        {
            // The transaction has been executed, so a lack of memory for its read results must not be reported as a failure.
            await WriteAsync(exchange, reply, parsed, hasMemory: bytes <= FreeBytes || reserved > 0);
        }
        finally
        {
            answers.Return(reserved);
        }
    }

    private static async Task WriteAsync(Exchange exchange, StoreReply<WriteResult> reply, ParsedTransaction parsed, bool hasMemory)
    {
        Reply.Start(exchange, StatusCodes.Status200OK).ContentType = Texts.Json;
        var stream = new JsonStream(exchange);
        var result = reply.Result;
        stream.Writer.WriteStartObject();
        stream.Writer.WriteBoolean("succeeded"u8, result.Succeeded);
        JsonText.WriteResultMembers(stream.Writer, result, reply.Bucket, exchange.RequestId);
        if (parsed.HasOperations)
        {
            JsonText.WriteOperations(stream.Writer, result);
        }

        stream.Writer.WriteStartArray("results"u8);
        for (var i = 0; i < result.Operations.Length; i++)
        {
            stream.Writer.WriteStartObject();
            var step = parsed.Transaction.BranchOf(result.Succeeded)[i];
            if (step.Role == StepRole.Job && result.Operations[i] is OperationOutcome.Created or OperationOutcome.Waiting)
            {
                stream.Writer.WriteBoolean("added"u8, result.Operations[i] == OperationOutcome.Created);
                stream.Writer.WriteString("token"u8, QueueKeys.TokenOf(result.Steps[i].Records[0].Key));
            }
            else if (step is { Role: StepRole.Document, IsRead: true })
            {
                await WriteDocumentAsync(stream, step.Key, result.Steps[i], hasMemory);
            }
            else if (!StepResult.IsGivenWith(result.Operations[i]))
            {
                stream.Writer.WriteString("outcome"u8, WireNames.Of(result.Operations[i]));
            }
            else
            {
                await WriteStepAsync(stream, result.Operations[i], result.Steps[i], hasMemory);
            }

            stream.Writer.WriteEndObject();
        }

        stream.Writer.WriteEndArray();
        stream.Writer.WriteEndObject();
        await stream.CompleteAsync();
    }

    private static async ValueTask WriteDocumentAsync(JsonStream stream, StoreKey key, StepResult step, bool hasMemory)
    {
        var (json, record) = (stream.Writer, step.Records.FirstOrDefault());
        json.WriteString("id"u8, DocumentIds.Of(key));
        if (step.IsCompacted || step.HasMore || (record is not null && !(hasMemory && IsObject(record))))
        {
            await WriteStepAsync(stream, OperationOutcome.Read, step, hasMemory);
            return;
        }

        json.WriteNumber("revision"u8, record?.ModifyRevision.Value ?? 0);
        if (record is null)
        {
            json.WriteNull("document"u8);
            return;
        }

        json.WriteString("key"u8, PercentEncoding.Encode(record.Key.Bytes.Span));
        TransactionWriter.WriteIfAny(json, "expires"u8, record.ExpiresAt?.ToString());
        TransactionWriter.WriteIfAny(json, "lease"u8, record.Owner is { Kind: RecordOwnerKind.Lease } owner ? new LeaseId(owner.Id).ToString() : null);
        if (record.Flags != 0)
        {
            json.WriteNumber("flags"u8, record.Flags);
        }

        json.WritePropertyName("document"u8);
        json.WriteRawValue(Utf8Text.WithoutMark(record.Value.Span), skipInputValidation: true);
        if (stream.IsFull)
        {
            await stream.FlushAsync();
        }
    }

    // A record may have been put before its collection existed.
    private static bool IsObject(StoreRecord record)
    {
        using var document = DocumentJson.TryParse(record.Value);
        return document is not null;
    }

    private static async ValueTask WriteStepAsync(JsonStream stream, OperationOutcome outcome, StepResult step, bool hasMemory)
    {
        if (step.IsCompacted)
        {
            stream.Writer.WriteBoolean("compacted"u8, true);
            return;
        }

        if (step.Number is { } number)
        {
            stream.Writer.WriteNumber(
                outcome switch { OperationOutcome.Incremented => "value"u8, OperationOutcome.RangeDeleted => "deleted"u8, _ => "count"u8 }, number);
            return;
        }

        stream.Writer.WriteStartArray("items"u8);
        foreach (var record in hasMemory ? step.Records : [])
        {
            stream.Writer.WriteStartObject();
            JsonText.WriteRecord(stream.Writer, record);
            stream.Writer.WriteNumber("createRevision"u8, record.CreateRevision.Value);
            stream.Writer.WriteNumber("version"u8, record.Version);
            await stream.WriteBase64Async("value", record.Value);
            stream.Writer.WriteEndObject();
            if (stream.IsFull)
            {
                await stream.FlushAsync();
            }
        }

        stream.Writer.WriteEndArray();
        if (step.HasMore || (!hasMemory && !step.Records.IsEmpty))
        {
            stream.Writer.WriteBoolean("more"u8, true);
        }
    }
}
