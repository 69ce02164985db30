using OrleansStore.Service;
using OrleansStore.Service.Pipeline;

namespace OrleansStore.S3.Lifecycle;

/// <summary>Executes the requests of a sweep in one keyspace. They count for its quota of requests, so a throttled one waits and is repeated.</summary>
internal sealed class SweepCalls(IStoreService store, RequestContext context, TimeProvider time, CancellationToken cancellationToken)
{
    // A batch of deletions passes within this many attempts even at one request a second.
    private const int MaxAttempts = 240;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    public async ValueTask<TResult> ExecuteAsync<TResult>(StoreRequest<TResult> request)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await store.ExecuteAsync(request, context, cancellationToken);
            }
            catch (StoreException refusal) when (refusal.Code == ErrorCode.Throttled && attempt < MaxAttempts)
            {
                await Task.Delay(RetryDelay, time, cancellationToken);
            }
        }
    }
}
