using OrleansStore.Contract.Jobs;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>The queues of one keyspace for which claims are waiting in this process. Safe for concurrent use.</summary>
internal sealed class QueueWatches(KeyspaceQueues queues)
{
    private readonly SortedDictionary<string, QueueWatch> _byName = new(StringComparer.Ordinal);

    /// <summary>Returns the watch of a queue, and starts it if there is none.</summary>
    public QueueWatch Open(QueueKeys keys)
    {
        QueueWatch? watch;
        lock (_byName)
        {
            if (_byName.TryGetValue(keys.Name, out watch))
            {
                return watch;
            }

            _byName.Add(keys.Name, watch = new QueueWatch(queues, keys));
        }

        // Not awaited: the watch passes its failure to its claims.
        _ = RunAsync(keys.Name, watch);
        return watch;
    }

    private async Task RunAsync(string name, QueueWatch watch)
    {
        await watch.RunAsync();
        lock (_byName)
        {
            _byName.Remove(name);
        }
    }
}
