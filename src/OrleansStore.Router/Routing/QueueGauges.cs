using System.Collections.Immutable;
using System.Diagnostics.Metrics;

namespace OrleansStore.Service.Routing;

/// <summary>The sum of the queues with one name in all namespaces of a keyspace.</summary>
internal sealed record QueueFigures(string Keyspace, string Queue, long Due, long Delayed, long Running, long Dead, TimeSpan OldestAge, TimeSpan ScheduleDelay);

/// <summary>The metrics of the queues that this process has counted. Safe for concurrent use.</summary>
internal sealed class QueueGauges
{
    public ImmutableArray<QueueFigures> Figures { get; set; } = [];

    public void AddTo(Meter meter, KeyValuePair<string, object?> datacenter)
    {
        meter.CreateObservableGauge(
            "orleansstore.queues.jobs",
            () => from each in Figures
                  from state in new (string Name, long Count)[] { ("due", each.Due), ("delayed", each.Delayed), ("running", each.Running), ("dead", each.Dead) }
                  select new Measurement<long>(state.Count, [.. TagsOf(each), new("state", state.Name)]),
            "{job}",
            "The jobs of a queue, by state.");
        meter.CreateObservableGauge(
            "orleansstore.queues.oldest_age", () => Figures.Select(each => new Measurement<double>(each.OldestAge.TotalSeconds, TagsOf(each))), "s",
            "How long the first due job of a queue has been due.");
        meter.CreateObservableGauge(
            "orleansstore.queues.schedule_delay", () => Figures.Select(each => new Measurement<double>(each.ScheduleDelay.TotalSeconds, TagsOf(each))), "s",
            "How long the most overdue schedule of a queue has been due.");

        KeyValuePair<string, object?>[] TagsOf(QueueFigures each) => [datacenter, new("keyspace", each.Keyspace), new("queue", each.Queue)];
    }
}
