using OrleansStore.Discovery.State;

namespace OrleansStore.Discovery.Views;

/// <summary>Wakes the tasks that wait for a topic. A topic takes memory only while a task waits for it. Safe for concurrent use.</summary>
internal sealed class TopicSignals
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Topic, HashSet<Subscription>> _subscriptions = [];

    /// <summary>Subscribes to the next signal of a topic. Subscribe before reading the state, so that no change falls in between.</summary>
    public Subscription Subscribe(Topic topic)
    {
        var subscription = new Subscription(this, topic);
        lock (_lock)
        {
            if (!_subscriptions.TryGetValue(topic, out var waiting))
            {
                _subscriptions[topic] = waiting = [];
            }

            waiting.Add(subscription);
        }

        return subscription;
    }

    /// <summary>Signals some topics, or all for null.</summary>
    public void Signal(IEnumerable<Topic>? topics)
    {
        lock (_lock)
        {
            foreach (var topic in topics ?? [.. _subscriptions.Keys])
            {
                _subscriptions.Remove(topic, out var waiting);
                foreach (var subscription in waiting ?? [])
                {
                    subscription.Complete();
                }
            }
        }
    }

    private void Remove(Topic topic, Subscription subscription)
    {
        lock (_lock)
        {
            if (_subscriptions.TryGetValue(topic, out var waiting) && waiting.Remove(subscription) && waiting.Count == 0)
            {
                _subscriptions.Remove(topic);
            }
        }
    }

    /// <summary>One wait for a topic.</summary>
    internal sealed class Subscription(TopicSignals signals, Topic topic) : IDisposable
    {
        private readonly TaskCompletionSource _signaled = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Signaled => _signaled.Task;

        public void Complete() => _signaled.TrySetResult();

        public void Dispose() => signals.Remove(topic, this);
    }
}
