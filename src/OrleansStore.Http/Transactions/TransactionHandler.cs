using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.KeyValue;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Transactions;

/// <summary>POST of a mini-transaction.</summary>
internal static class TransactionHandler
{
    public static async Task HandleAsync(Exchange exchange)
    {
        var facade = exchange.Facade;
        var problem = QueryParameters.TryRead(exchange.Target.Query, [], out _, out var queryProblem)
            ? RequestHeaders.RefuseEncodings(exchange) ?? RequestHeaders.ReadIdentity(exchange)
            : queryProblem;
        var body = problem is null ? await BodyReader.ReadAsync(exchange, facade.Options.MaxJsonBodyBytes) : new BodyResult([], problem);
        if (body.Problem is not null)
        {
            await Reply.ProblemAsync(exchange, body.Problem);
            return;
        }

        ParsedTransaction parsed;
        try
        {
            parsed = new TransactionReader(facade.Options.MaxValueBytes).Read(body.Bytes);
        }
        catch (MalformedJsonException e)
        {
            await Reply.ProblemAsync(exchange, e.ToProblem());
            return;
        }

        await WriteAsync(exchange, parsed);
    }

    private static async Task WriteAsync(Exchange exchange, ParsedTransaction parsed)
    {
        if (exchange.Remaining <= TimeSpan.Zero)
        {
            await Reply.ProblemAsync(exchange, BodyReader.TooSlow);
            return;
        }

        var transaction = parsed.Transaction;
        var reply = await exchange.Store.WriteAsync(transaction, exchange.Identity, exchange.Enter(isWrite: true), exchange.Http.RequestAborted);
        exchange.Identify(reply.Bucket, reply.RequestId);

        // A delete that found nothing is not a failure here. The outcome of each operation reports it.
        if (reply.Result.Status is not (WriteStatus.Applied or WriteStatus.NotFound))
        {
            await Reply.ProblemAsync(exchange, await ExplainAsync(exchange, ProblemDetails.Of(reply.Result, exchange.Store.Shortage), reply.Result, parsed));
            return;
        }

        if (parsed.HasResults)
        {
            await TransactionAnswer.WriteAsync(exchange, reply, parsed);
            return;
        }

        await Reply.JsonAsync(exchange, StatusCodes.Status200OK, (reply, exchange.RequestId), static (json, content) =>
        {
            json.Writer.WriteStartObject();
            JsonText.WriteFate(json.Writer, content.reply.Result, content.reply.Bucket, content.RequestId);
            JsonText.WriteOperations(json.Writer, content.reply.Result);
            json.Writer.WriteEndObject();
        });
    }

    private static async ValueTask<Problem> ExplainAsync(Exchange exchange, Problem problem, WriteResult result, ParsedTransaction parsed)
    {
        if (result.FailedGuard is not { } failed || failed < 0 || failed >= parsed.GuardPlaces.Length)
        {
            return problem;
        }

        var key = parsed.Transaction.Guards[failed].Key;
        return problem with
        {
            FailedGuard = parsed.GuardPlaces[failed],
            FailedKey = PercentEncoding.Encode(key.Bytes.Span),
            PresentRevision = await PresentRecord.FindRevisionAsync(exchange, key, parsed.Transaction.Guards[failed].Keyspace),
        };
    }
}
