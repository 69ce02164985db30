using OrleansStore.Client;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Transactions;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Queues.Records;

/// <summary>The steps of one round on one queue. Safe for concurrent use.</summary>
/// <remarks>The caller learns before the commit whether a job with an id waits. The commit therefore has that answer as a condition.</remarks>
internal sealed class RoundJobs(StoredQueue queue) : IRoundPart
{
    private readonly Lock _gate = new();

    // Whether a job with the id waits after the steps so far.
    private readonly Dictionary<string, bool> _waits = [];
    private int _steps;

    public static RoundJobs Of(StoreTransaction transaction, StoredQueue queue) => transaction.GetPart(
        (StorePlace.Of(queue.Store).Keyspace, transaction.WholeKey(new StoreKey(NamespaceId.Default, queue.Keys.All))), () => new RoundJobs(queue));

    public ValueTask OnRejectedAsync(Guard? failed, CancellationToken cancellationToken) => default;

    public bool IsConflict(StoreException error) => false;

    public Exception? Explain(StoreException error) => null;

    public void Add(StoreTransaction transaction, JobStep step) =>
        transaction.In(queue.Store).Then(step.ToOperation(queue.Keys, Interlocked.Increment(ref _steps)));

    /// <summary>Adds a step, unless it would change nothing.</summary>
    public async ValueTask<bool> TryAddAsync(StoreTransaction transaction, JobStep step, CancellationToken cancellationToken)
    {
        if (step.Id is not { } id)
        {
            Add(transaction, step);
            return true;
        }

        // Calls of one round may overlap. They ask at once, and then take turns, so that each sees the steps of the others.
        var stored = IsKnown(id) || await queue.IsWaitingAsync(id, cancellationToken).ConfigureAwait(false);
        lock (_gate)
        {
            if (!_waits.TryGetValue(id, out var waits))
            {
                transaction.In(queue.Store).DependOn(JobStep.GuardOf(queue.Keys, id, stored));
                _waits[id] = waits = stored;
            }

            var enqueues = step.Action == QueueAction.Enqueue;
            if (waits == enqueues)
            {
                return false;
            }

            Add(transaction, step);
            _waits[id] = enqueues;
            return true;
        }
    }

    private bool IsKnown(string id)
    {
        lock (_gate)
        {
            return _waits.ContainsKey(id);
        }
    }
}
