using System.Collections.Immutable;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Batches;

/// <summary>Puts many records with one transaction, and therefore one log entry, for each bucket.</summary>
/// <remarks>All transactions have the id of the request. Buckets remember ids separately, so a retry and an outcome query work for each key as usual.</remarks>
internal static class PutManyHandler
{
    public static async Task HandleAsync(Exchange exchange)
    {
        var options = exchange.Facade.Options;
        var batch = PutBatch.Read(await exchange.ReadBodyAsync(options.MaxJsonBodyBytes, hasIdentity: true), options.MaxValueBytes);
        var bucketCount = exchange.Store.FindRoute(default)?.BucketCount
            ?? throw new ProblemException(new Problem(ProblemTypes.NotFound, "This store does not support batches of puts. Put each record on its own."));
        (int[] Indexes, Transaction Transaction)[] groups =
        [
            .. Enumerable.Range(0, batch.Puts.Length)
                .GroupBy(index => KeyPlacement.BucketOf(batch.Puts[index].Key.Bytes.Span, bucketCount), (_, indexes) => indexes.ToArray())
                .Select(indexes => (indexes, Combine(batch, indexes))),
        ];
        var results = new PutResultEntry[batch.Puts.Length];
        var steps = new BatchSteps(exchange, isWrite: true);
        await steps.ForEachAsync(groups.Length, async group =>
        {
            var (indexes, transaction) = groups[group];
            var (reply, problem) = await steps.ExecuteAsync(new CommitRequest(transaction, exchange.Identity));
            var failedPut = problem is null ? reply.Result.FailedGuard : null;
            problem ??= reply.Result.Status == WriteStatus.Applied ? null : ProblemDetails.Of(reply.Result, exchange.Store.Shortage);
            for (var i = 0; i < indexes.Length; i++)
            {
                results[indexes[i]] = problem is null
                    ? new PutResultEntry(reply.Result.Operations[i], reply.Result.Revision, reply.Result.DurableCopies)
                    : ResultOf(problem, reply.RequestId, isAtFault: indexes.Length == 1 || failedPut == i);
            }
        });

        // The puts were executed, so the response must not be refused for lack of memory. It is shorter than the body, except for the texts of errors.
        await Reply.JsonAsync(exchange, new PutManyAnswer(results, bucketCount));
    }

    private static Transaction Combine(PutBatch batch, int[] indexes)
    {
        ImmutableArray<Operation> puts = [.. indexes.Select(index => batch.Puts[index])];
        ImmutableArray<Guard> guards = batch.IfAbsent ? [.. puts.Select(static put => Guard.NotExists(put.Key))] : [];
        var bytes = puts.Sum(PutBatch.SizeOf) + guards.Sum(static guard => guard.Key.Bytes.Length);
        return puts.Length <= StoreLimits.MaxOperations && bytes <= StoreLimits.MaxTransactionBytes
            ? new Transaction(guards, puts, StoreLimits.MaxValueBytes)
            : throw new MalformedJsonException(
                $"The bucket of this key gets {puts.Length} puts with {bytes} bytes, but a batch may have {StoreLimits.MaxOperations} puts with "
                + $"{StoreLimits.MaxTransactionBytes} bytes for each bucket. Nothing was changed. Send smaller batches.",
                $"/puts/{indexes[0]}");
    }

    private static PutResultEntry ResultOf(Problem problem, RequestId id, bool isAtFault)
    {
        var type = problem.Type;
        var isOfOnePut = type == ProblemTypes.PreconditionFailed || type == ProblemTypes.Forbidden || type == ProblemTypes.LeaseEnded
            || type == ProblemTypes.LeaseLimit;
        return isOfOnePut && !isAtFault
            ? new PutResultEntry(Code: type.Code, Skipped: true)
            : new PutResultEntry(
                Code: type.Code, Detail: problem.Detail, RequestId: type == ProblemTypes.OutcomeUnknown && id != RequestId.None ? id.ToString() : null);
    }
}
