using OrleansStore.Contract;
using OrleansStore.Files.Requests;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.KeyValue;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Queues;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Transactions;

/// <summary>Runs a transaction.</summary>
internal static class TransactionHandler
{
    public static async Task HandleAsync(Exchange exchange)
    {
        var options = exchange.Facade.Options;
        var body = await exchange.ReadBodyAsync(options.MaxJsonBodyBytes, hasIdentity: true);
        var parsed = new TransactionReader(options.MaxValueBytes, ValueText.ParseKey, ValueText.ParseTimeToLive).Read(body);
        var trace = parsed.Transaction.HasRoles ? QueueHandler.TraceOf(exchange) : null;
        var request = TransactionRequests.Of(parsed.Transaction.WithPreferences(exchange), exchange.Identity, options.MaxValueBytes, trace);
        var reply = exchange.Remaining > TimeSpan.Zero ? await exchange.ExecuteAsync(request, isWrite: true) : throw new ProblemException(BodyReader.TooSlow);
        exchange.Identify(reply.Bucket, reply.RequestId);

        // A delete that found nothing is not a failure here. The outcome of each operation reports it.
        var result = reply.Result;
        await (result.Status is not (WriteStatus.Applied or WriteStatus.NotFound) ? RefuseAsync(exchange, result, parsed)
            : parsed.HasResults ? TransactionResults.WriteAsync(exchange, reply, parsed)
            : Reply.JsonAsync(
                exchange,
                new TransactionAnswer(result.Revision, reply.Bucket.Packed, result.DurableCopies, exchange.RequestId, Operations: result.Operations)));
    }

    private static async Task RefuseAsync(Exchange exchange, WriteResult result, ParsedTransaction parsed)
    {
        var problem = ProblemDetails.Of(result, exchange.Store.Shortage);
        if (result.FailedGuard is >= 0 and int failed && failed < parsed.GuardPlaces.Length)
        {
            var guard = parsed.Transaction.Guards[failed];
            var revision = guard.Role switch
            {
                StepRole.Document => await PresentRecord.FindDocumentRevisionAsync(exchange, guard.Key, guard.Keyspace),
                StepRole.Job => null,
                _ => await PresentRecord.FindRevisionAsync(exchange, guard.Key, guard.Keyspace),
            };
            problem = problem with { FailedGuard = new(parsed.GuardPlaces[failed], PercentEncoding.Encode(guard.Key.Bytes.Span), revision) };
        }

        await Reply.ProblemAsync(exchange, problem);
    }
}
