using OrleansStore.Http.Problems;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Batches;

/// <summary>Executes the requests of one batch. They share its admission slot and its deadline, and each passes the whole pipeline.</summary>
/// <param name="exchange">The batch.</param>
/// <param name="isWrite">Whether the requests may change something.</param>
internal sealed class BatchSteps(Exchange exchange, bool isWrite)
{
    private const int MaxConcurrency = 64;

    private static readonly Problem TooLate = new(ProblemTypes.Unavailable, "The deadline of the batch passed before this part of it began.");

    private readonly RequestContext _context = exchange.Enter(isWrite);
    private readonly CancellationToken _aborted = exchange.Http.RequestAborted;

    /// <summary>Calls a function for each index, in ascending order and several at a time.</summary>
    public Task ForEachAsync(int count, Func<int, Task> run)
    {
        var next = -1;
        return Task.WhenAll(Enumerable.Range(0, Math.Min(count, MaxConcurrency)).Select(async _ =>
        {
            for (var index = Interlocked.Increment(ref next); index < count; index = Interlocked.Increment(ref next))
            {
                _aborted.ThrowIfCancellationRequested();
                await run(index);
            }
        }));
    }

    /// <summary>Returns the reply to one request, or the problem if it was refused.</summary>
    public async ValueTask<(StoreReply<T> Reply, Problem? Problem)> ExecuteAsync<T>(StoreRequest<StoreReply<T>> request)
    {
        var remaining = exchange.Remaining;
        try
        {
            return remaining > TimeSpan.Zero
                ? (await exchange.Store.ExecuteAsync(request, _context with { Timeout = remaining }, _aborted), null)
                : (default, TooLate);
        }
        catch (StoreException refusal)
        {
            return (default, ProblemDetails.Of(refusal, isWrite));
        }
    }
}
