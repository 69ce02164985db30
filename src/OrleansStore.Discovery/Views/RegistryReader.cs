using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.State;

namespace OrleansStore.Discovery.Views;

/// <summary>Finds the state that answers a query, and waits for a change if the query asks for that. Safe for concurrent use.</summary>
internal sealed class RegistryReader(RegistryStore store, RegistryView view, TimeProvider time)
{
    private int _waiting;

    /// <summary>The number of queries that wait for a change.</summary>
    public int Waiting => Volatile.Read(ref _waiting);

    /// <summary>Returns the state and the index of a topic in it.</summary>
    /// <param name="topic">The subject of the query.</param>
    /// <param name="query">Its options.</param>
    /// <param name="timeout">The limit for each read, which does not include the wait.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task<(RegistryState State, ulong Index)> ReadAsync(Topic topic, RegistryQuery query, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (query.Wait < TimeSpan.Zero || query.Wait > RegistryLimits.MaxWait)
        {
            throw RegistrationRules.Invalid($"A query can wait for at most {RegistryLimits.MaxWait.TotalMinutes} minutes.");
        }

        var state = await ReadAsync(query, timeout, cancellationToken);

        // An index beyond the current revision is not from this registry. The next change must end the wait all the same.
        var after = query.AllowStale ? query.AfterIndex : Math.Min(query.AfterIndex, Math.Max(1, state.Revision.Value));
        if (query.Wait > TimeSpan.Zero && state.IndexOf(topic) <= after)
        {
            state = await WaitAsync(topic, query, after, state.Revision, timeout, cancellationToken);
        }

        // Another process may have given the caller a higher index for the same content. To clients, a falling index means that the store was reset.
        var index = state.IndexOf(topic);
        return (state, query.AfterIndex <= state.Revision.Value ? Math.Max(index, query.AfterIndex) : index);
    }

    private ValueTask<RegistryState> ReadAsync(RegistryQuery query, TimeSpan timeout, CancellationToken cancellationToken) => query.AllowStale
        ? view.ReadStaleAsync(new Deadline(timeout, time), cancellationToken)
        : view.ReadAsync(new Deadline(timeout, time), cancellationToken);

    private async Task<RegistryState> WaitAsync(
        Topic topic, RegistryQuery query, ulong after, Revision first, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            var limit = Math.Min(RegistryLimits.MaxWaitingQueries, store.Memory.Watches / 2);
            if (Interlocked.Increment(ref _waiting) > limit)
            {
                throw new StoreException(ErrorCode.Throttled, $"{limit} queries are already waiting for changes of the registry.", isTransient: true);
            }

            for (var end = new Deadline(query.Wait, time); ;)
            {
                using var subscription = view.Signals.Subscribe(topic);
                var hasTimedOut = !HasChanged(view.State) && !await end.TryWaitAsync(subscription.Signaled, cancellationToken);

                // The signal of a change needs no further read: that state is newer than the first read of this query.
                var state = view.State is var seen && seen.IndexOf(topic) > after ? seen : await ReadAsync(query, timeout, cancellationToken);
                if (hasTimedOut || end.HasPassed || HasChanged(state))
                {
                    return state;
                }
            }
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }

        // The revision falls if the keyspace is deleted or restored.
        bool HasChanged(RegistryState state) => state.IndexOf(topic) > after || state.Revision < first;
    }
}
