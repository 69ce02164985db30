using OrleansStore.Http.Problems;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Work;

namespace OrleansStore.Http.Batches;

/// <summary>Executes the requests of one batch. They share its admission slot and its deadline, and each passes the whole pipeline.</summary>
/// <param name="exchange">The batch.</param>
/// <param name="isWrite">Whether the requests may change something.</param>
internal sealed class BatchSteps(Exchange exchange, bool isWrite)
{
    private static readonly Problem TooLate = new(ProblemTypes.Unavailable, "The deadline of the batch passed before this part of it began.");

    private readonly RequestContext _context = exchange.Enter(isWrite);
    private readonly CancellationToken _aborted = exchange.Http.RequestAborted;

    /// <summary>Calls a function for each index, in ascending order and several at a time.</summary>
    /// <remarks>The body of the batch bounds the bytes of its writes, but each read may find a value of the largest size.</remarks>
    public Task ForEachAsync(int count, Func<int, Task> run) => (isWrite ? exchange.Store.FanOut : FanOut.Narrow).ForEachAsync(count, index =>
    {
        _aborted.ThrowIfCancellationRequested();
        return run(index);
    });

    /// <summary>Returns the reply to one request, or the problem if it was refused.</summary>
    public async ValueTask<(T? Reply, Problem? Problem)> ExecuteAsync<T>(StoreRequest<T> request)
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
