using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Replies;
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
            if (!StepResult.IsGivenWith(result.Operations[i]))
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
