using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams.Receiving;

/// <summary>The metrics of the queues that a silo receives for one provider. Safe for concurrent use.</summary>
internal sealed class QueueMetrics : IDisposable
{
    public const string MeterName = "OrleansStore.Orleans";

    private readonly Meter _meter = new(MeterName);
    private readonly ConcurrentDictionary<int, long?> _oldestPending = new();
    private readonly Counter<long> _deadLetters;
    private readonly string _provider;
    private readonly TimeProvider _clock;

    public QueueMetrics(string provider, TimeProvider clock)
    {
        (_provider, _clock) = (provider, clock);
        _deadLetters = _meter.CreateCounter<long>("orleansstore.streams.dead_letters", "{event}", "Events that a subscriber kept refusing.");
        _meter.CreateObservableGauge(
            "orleansstore.streams.lag", () => _oldestPending.Select(queue => new Measurement<double>(AgeOf(queue.Value).TotalSeconds, TagsOf(queue.Key))),
            "s", "The age of the oldest event of a queue that has not reached all its subscribers.");
    }

    /// <summary>Records the number of a queue's oldest undelivered event, or null for none, and returns its age.</summary>
    public TimeSpan RecordLag(int queue, long? oldestPending) => AgeOf(_oldestPending[queue] = oldestPending);

    public void CountDeadLetter(int queue) => _deadLetters.Add(1, TagsOf(queue));

    public void Remove(int queue) => _oldestPending.TryRemove(queue, out _);

    public void Dispose() => _meter.Dispose();

    private TimeSpan AgeOf(long? number) => TimeSpan.FromMicroseconds(Math.Max(0, (QueueKeys.NumberAt(_clock.GetUtcNow()) - number) ?? 0));

    private KeyValuePair<string, object?>[] TagsOf(int queue) => [new("provider", _provider), new("queue", queue)];
}
