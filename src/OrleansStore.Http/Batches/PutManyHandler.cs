using System.Collections.Concurrent;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Batches;

/// <summary>Puts many records with one transaction, and therefore one log entry, for each bucket.</summary>
/// <remarks>
/// All transactions have the id of the request. Buckets remember ids separately, so a retry and an outcome query work for each key as usual. A growing
/// keyspace has a transaction for each slot instead, under an id that is derived from that of the request.
/// </remarks>
internal sealed class PutManyHandler(Exchange exchange, PutBatch batch)
{
    private readonly PutResultEntry[] _results = new PutResultEntry[batch.Puts.Length];

    // The results from before a split. Each answers its whole former group, because a client that sent only half of it again could not be recognized.
    private readonly ConcurrentQueue<(int[] Indexes, StoreReply<WriteResult> Reply)> _recalled = new();

    private RouteHint Route => exchange.Store.FindRoute(default)
        ?? throw new ProblemException(new Problem(ProblemTypes.NotFound, "This store does not support batches of puts. Put each record on its own."));

    private IEnumerable<int> All => Enumerable.Range(0, batch.Puts.Length);

    public static async Task HandleAsync(Exchange exchange)
    {
        var options = exchange.Facade.Options;
        var batch = PutBatch.Read(await exchange.ReadBodyAsync(options.MaxJsonBodyBytes, hasIdentity: true), options.MaxValueBytes);
        var answer = await new PutManyHandler(exchange, batch).RunAsync();

        // The puts were executed, so the response must not be refused for lack of memory. It is shorter than the body, except for the texts of errors.
        await Reply.JsonAsync(exchange, answer);
    }

    private async Task<PutManyAnswer> RunAsync()
    {
        var groups = Group(All);
        if (!Array.TrueForAll(groups, Fits))
        {
            await exchange.Store.RefreshRoutesAsync(exchange.Http.RequestAborted);
            groups = Group(All);
        }

        var transactions = Array.ConvertAll(groups, Combine);
        var steps = new BatchSteps(exchange, isWrite: true);
        await steps.ForEachAsync(groups.Length, group => PutAsync(steps, groups[group], transactions[group]));
        foreach (var (indexes, reply) in _recalled)
        {
            Record(indexes, reply, problem: null);
        }

        return new PutManyAnswer(_results, Route.GroupCount);
    }

    private async Task PutAsync(BatchSteps steps, int[] indexes, Transaction transaction)
    {
        var (reply, problem) = await steps.ExecuteAsync(new CommitRequest(transaction, IdentityOf(indexes)) { NeedsOneBucket = true });
        if (problem is null && reply.Result.Status == WriteStatus.NotLeader && Group(indexes) is { Length: > 1 } halves)
        {
            await Task.WhenAll(halves.Select(half => PutAsync(steps, half, Combine(half))));
            return;
        }

        // The caller's id names one write of each bucket, so only a batch without one can try the other documents again itself.
        if (problem is null && reply.Result.Refusal is not null && indexes.Length > 1 && exchange.Identity.Id == RequestId.None)
        {
            var (first, second) = (indexes[..(indexes.Length / 2)], indexes[(indexes.Length / 2)..]);
            await PutAsync(steps, first, Combine(first));
            await PutAsync(steps, second, Combine(second));
            return;
        }

        Record(indexes, reply, problem);
        if (problem is null && reply.Result.Status == WriteStatus.IdempotencyMismatch)
        {
            await RecallAsync(steps, indexes);
        }
    }

    /// <summary>Looks for the result of the wider group that these puts belonged to before each split.</summary>
    private async Task RecallAsync(BatchSteps steps, int[] indexes)
    {
        for (int count = Route.GroupCount, width = indexes.Length; count >= Route.FoundingGroupCount; count /= 2)
        {
            var position = KeyPlacement.BucketOf(batch.Puts[indexes[0]].Key.Bytes.Span, count);
            int[] former = [.. All.Where(index => KeyPlacement.BucketOf(batch.Puts[index].Key.Bytes.Span, count) == position)];
            if (former.Length > width && Fits(former))
            {
                width = former.Length;
                var (reply, problem) = await steps.ExecuteAsync(new CommitRequest(Combine(former), IdentityOf(former)) { OnlyRecalls = true });
                if (problem is not null || reply.Result.Status is WriteStatus.OutcomeUnknown or WriteStatus.Throttled)
                {
                    Record(indexes, reply, problem);
                    return;
                }

                if (reply.Result.Status != WriteStatus.IdempotencyMismatch)
                {
                    _recalled.Enqueue((former, reply));
                    return;
                }
            }
        }
    }

    private void Record(int[] indexes, StoreReply<WriteResult> reply, Problem? problem)
    {
        var failedPut = problem is null ? reply.Result.FailedGuard : null;
        problem ??= reply.Result.Status == WriteStatus.Applied ? null : ProblemDetails.Of(reply.Result, exchange.Store.Shortage);
        var id = exchange.Identity.Id == RequestId.None || reply.RequestId == RequestId.None ? reply.RequestId : exchange.Identity.Id;
        for (var i = 0; i < indexes.Length; i++)
        {
            _results[indexes[i]] = problem is null
                ? new PutResultEntry(reply.Result.Operations[i], reply.Result.Revision, reply.Result.DurableCopies)
                : ResultOf(problem, id, isAtFault: indexes.Length == 1 || failedPut == i || problem.Refusal?.Key == batch.Puts[indexes[i]].Key);
        }
    }

    private int[][] Group(IEnumerable<int> indexes)
    {
        var route = Route;
        return [.. indexes.GroupBy(index => route.GroupOf(batch.Puts[index].Key), static (_, group) => group.ToArray())];
    }

    private RequestIdentity IdentityOf(int[] indexes) => Route.IdentityOfGroup(batch.Puts[indexes[0]].Key, exchange.Identity);

    private int SizeOf(int[] indexes) => indexes.Sum(index => PutBatch.SizeOf(batch.Puts[index]) + (batch.IfAbsent ? batch.Puts[index].Key.Bytes.Length : 0));

    private bool Fits(int[] indexes) => indexes.Length <= StoreLimits.MaxOperations && SizeOf(indexes) <= StoreLimits.MaxTransactionBytes;

    private Transaction Combine(int[] indexes) => Fits(indexes)
        ? new Transaction(
            batch.IfAbsent ? [.. indexes.Select(index => Guard.NotExists(batch.Puts[index].Key))] : [],
            [.. indexes.Select(index => batch.Puts[index])],
            StoreLimits.MaxValueBytes)
        : throw new MalformedJsonException(
            $"The bucket of this key gets {indexes.Length} puts with {SizeOf(indexes)} bytes, but a batch may have {StoreLimits.MaxOperations} puts with "
            + $"{StoreLimits.MaxTransactionBytes} bytes for each bucket. Nothing was changed. Send smaller batches.",
            $"/puts/{indexes[0]}");

    private static PutResultEntry ResultOf(Problem problem, RequestId id, bool isAtFault)
    {
        var type = problem.Type;
        var isOfOnePut = type == ProblemTypes.PreconditionFailed || type == ProblemTypes.Forbidden || type == ProblemTypes.LeaseEnded
            || type == ProblemTypes.LeaseLimit || type == ProblemTypes.DuplicateValue || type == ProblemTypes.InvalidDocument;
        return isOfOnePut && !isAtFault
            ? new PutResultEntry(Code: type.Code, Skipped: true)
            : new PutResultEntry(
                Code: type.Code, Detail: problem.Detail, RequestId: type == ProblemTypes.OutcomeUnknown && id != RequestId.None ? id.ToString() : null,
                Refusal: problem.Refusal);
    }
}
