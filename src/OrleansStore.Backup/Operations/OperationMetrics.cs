using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace OrleansStore.Backup.Operations;

/// <summary>Counts the failed operations of one process. Each series starts at 0, so that an alert sees its first increase. Safe for concurrent use.</summary>
internal sealed class OperationMetrics : IDisposable
{
    private readonly Meter _meter = new("OrleansStore.Backup");
    private readonly ConcurrentDictionary<string, long> _failures;

    public OperationMetrics(string datacenter, IEnumerable<string> targets)
    {
        _failures = new(targets.Select(static target => KeyValuePair.Create(target, 0L)), StringComparer.Ordinal);
        _meter.CreateObservableCounter(
            "orleansstore.backup.failures",
            () => _failures.Select(each => new Measurement<long>(each.Value, new("datacenter", datacenter), new("target", each.Key))),
            "{operation}",
            "Backups, verifications, prunings, deletions, restores and rescues that failed, were partial or were cancelled.");
    }

    public void CountFailure(string target) => _failures.AddOrUpdate(target, 1, static (_, count) => count + 1);

    public void Dispose() => _meter.Dispose();
}
