using System.Diagnostics.Metrics;

namespace OrleansStore.Service.Work;

/// <summary>Publishes the results of the background work.</summary>
internal static class WorkerMetrics
{
    public static void Observe(Meter meter, Supervisor supervisor, KeyValuePair<string, object?> datacenter)
    {
        meter.CreateObservableCounter(
            "orleansstore.worker.failures", () => Measure(static each => each.Failures), "{run}", "The failed runs of background work, by worker.");
        meter.CreateObservableGauge(
            "orleansstore.worker.consecutive_failures",
            () => Measure(static each => each.ConsecutiveFailures),
            "{run}",
            "The failed runs of each worker since its last success.");
        meter.CreateObservableGauge(
            "orleansstore.worker.last_success",
            () => Measure(static each => each.LastSuccess?.ToUnixTimeSeconds() ?? 0),
            "s",
            "The Unix time of the last success of each worker, or 0.");
        meter.CreateObservableGauge(
            "orleansstore.worker.last_failure",
            () => Measure(static each => each.LastFailure?.ToUnixTimeSeconds() ?? 0),
            "s",
            "The Unix time of the last failure of each worker, or 0.");

        IEnumerable<Measurement<long>> Measure(Func<WorkerStatus, long> read) =>
            supervisor.List().Select(each => new Measurement<long>(read(each), datacenter, new KeyValuePair<string, object?>("worker", each.Name)));
    }
}
