using OrleansStore.Client;
using OrleansStore.Client.Pipeline;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Queues.Records;

/// <summary>A queue in one view of a store. Safe for concurrent use.</summary>
/// <param name="Store">The view.</param>
/// <param name="Keys">The keys, as the view names them. The operations of the server use those of the keyspace.</param>
/// <param name="Clock">The clock for all waits. Only a store for tests also takes it for the times of jobs.</param>
internal sealed record StoredQueue(IStore Store, QueueKeys Keys, TimeProvider Clock)
{
    public static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    public WallTime Now => QueueKeys.ToWall(Clock.GetUtcNow());

    /// <summary>The time that replaces the server's; null unless the program has a clock of its own.</summary>
    public WallTime? OwnTime => Clock == TimeProvider.System ? null : Now;

    public StoreKey ToView(StoreKey key) => StorePlace.Of(Store).Localize(key);

    public StoreKey ToKeyspace(StoreKey key) => StorePlace.Of(Store).Namespace?.Qualify(key) ?? key;

    /// <exception cref="ArgumentException">The server has refused an argument.</exception>
    public async ValueTask<TAnswer> CallAsync<TAnswer>(
        QueueAction action, object body, CancellationToken cancellationToken, string schedule = "", Action<StoreException>? interrupted = null)
    {
        var call = new QueueCall(action, Keys.Name, body, schedule) { Interrupted = interrupted };
        try
        {
            return await Store.CallQueueAsync<TAnswer>(call, cancellationToken).ConfigureAwait(false);
        }
        catch (StoreException error) when (error.Code == ErrorCode.BadRequest)
        {
            throw new ArgumentException(error.Message, error);
        }
    }

    /// <summary>Returns whether a job with an id waits for its first attempt.</summary>
    public async ValueTask<bool> IsWaitingAsync(string id, CancellationToken cancellationToken)
    {
        try
        {
            var question = new Transaction([JobStep.GuardOf(Keys, id, exists: true)], []);
            return await Store.CommitAsync(question, cancellationToken).ConfigureAwait(false) is WriteOutcome.Applied;
        }
        catch (OutcomeUnknownException unknown)
        {
            // An unknown outcome of this read must not be mistaken for an unknown outcome of the caller's transaction.
            throw new StoreException(ErrorCode.Unavailable, $"The read of the job '{id}' timed out. Nothing was written.", true, unknown.InnerException);
        }
    }

    /// <summary>Changes one job or schedule. Returns false if it does not exist.</summary>
    public async ValueTask<bool> TryChangeAsync(QueueAction action, object body, CancellationToken cancellationToken, string schedule = "")
    {
        try
        {
            return (await CallAsync<SelectionAnswer>(action, body, cancellationToken, schedule).ConfigureAwait(false)).Count > 0;
        }
        catch (StoreException error) when (error.Code == ErrorCode.NotFound)
        {
            return false;
        }
    }

    public async ValueTask<QueueStatistics> GetStatisticsAsync(CancellationToken cancellationToken)
    {
        var counts = await CallAsync<QueueAnswer>(QueueAction.Count, new QueueQuery(Now: OwnTime), cancellationToken).ConfigureAwait(false);
        return new QueueStatistics(counts.Due + counts.Delayed, counts.Running, counts.Dead, counts.OldestAge);
    }
}
