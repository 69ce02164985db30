using System.Diagnostics.Metrics;
using OrleansStore.Archive.Manifests;

namespace OrleansStore.Backup.Schedules;

/// <summary>The metrics of one target. They report the last check, so a scrape does not read the target.</summary>
internal sealed class ScheduleMetrics : IDisposable
{
    private readonly Meter _meter = new("OrleansStore.Backup");
    private readonly KeyValuePair<string, object?>[] _tags;

    public ScheduleMetrics(string datacenter, string target, TimeProvider time)
    {
        _tags = [new("datacenter", datacenter), new("target", target)];
        var started = time.GetUtcNow();
        Observe("age", "s", "The age of the newest backup. Without one, the time since the target was first checked.", () => AgeOf(Contents?.Newest));
        Observe("exists", "{state}", "1 if the target has a backup of this store.", () => Contents is null ? null : Contents.Newest is null ? 0 : 1);
        Observe("restorable_age", "s", "The age of the newest backup that is neither partial nor damaged.", () => AgeOf(Contents?.Restorable?.Id));
        Observe("verified_age", "s", "The age of the newest backup that passed verification, counted likewise.", () => AgeOf(Contents?.NewestVerified));
        Observe("interval", "s", "The interval of the schedule. It is absent if the schedule is off.", () => (long?)Contents?.Schedule?.Every.TotalSeconds);
        Observe("damaged", "{backup}", "Backups that failed verification and still exist.", () => Contents?.Damaged);
        Observe("failing", "{state}", "1 while the target cannot be used, or the last backup failed or is partial.", () => HasFailed ? 1 : 0);

        long? AgeOf(BackupId? backup) => Contents is null ? null : Math.Max(0, (long)(time.GetUtcNow() - (backup?.Time ?? started)).TotalSeconds);
    }

    /// <summary>The result of the last check that could read the target.</summary>
    public TargetContents? Contents { get; set; }

    public bool HasFailed { get; set; }

    public void Dispose() => _meter.Dispose();

    private void Observe(string name, string unit, string description, Func<long?> read) => _meter.CreateObservableGauge(
        $"orleansstore.backup.{name}", IEnumerable<Measurement<long>> () => read() is { } value ? [new(value, _tags)] : [], unit, description);
}
