using System.Diagnostics.Metrics;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Sweeping;

/// <summary>The metrics of one disk, its sweep and its scrub.</summary>
internal sealed class UpkeepMetrics : IDisposable
{
    public const string MeterName = "OrleansStore.Disks";

    private readonly Meter _meter;
    private readonly Counter<long> _sweeps;
    private readonly Counter<long> _sweptCopies;
    private readonly Counter<long> _scrubs;
    private readonly Counter<long> _scrubbedBytes;
    private readonly Counter<long> _badCopies;

    public UpkeepMetrics(string datacenter, DiskId disk, Func<DiskReport> report)
    {
        _meter = new Meter(MeterName, version: null, tags: [new("datacenter", datacenter), new("disk", disk.ToString())]);
        _sweeps = _meter.CreateCounter<long>("orleansstore.blocks.sweeps", "{sweep}", "Sweeps of a disk, by outcome.");
        _sweptCopies = _meter.CreateCounter<long>("orleansstore.blocks.swept", "{copy}", "Copies that a sweep set aside, deleted or restored, by action.");
        _scrubs = _meter.CreateCounter<long>("orleansstore.blocks.scrubs", "{scrub}", "Complete scrubs of a disk.");
        _scrubbedBytes = _meter.CreateCounter<long>("orleansstore.blocks.scrubbed", "By", "The bytes of files whose copies a scrub has verified.");
        _badCopies = _meter.CreateCounter<long>("orleansstore.blocks.bad_copies", "{copy}", "Copies that a sweep or scrub marked for repair, by condition.");
        _meter.CreateObservableGauge("orleansstore.blocks.disk_capacity", () => report().CapacityBytes, "By", "The size of a disk.");
        _meter.CreateObservableGauge("orleansstore.blocks.disk_free", () => report().FreeBytes, "By", "The space that new blocks may use.");
        _meter.CreateObservableGauge("orleansstore.blocks.disk_busy", () => report().BusyBytes, "By", "The bytes that a disk is writing or reading.");
        _meter.CreateObservableGauge("orleansstore.blocks.disk_failed", () => report().HasFailed ? 1 : 0, null, "Whether a write or sync has failed: 1 or 0.");
    }

    public void CountSweep(bool isComplete) => _sweeps.Add(1, new KeyValuePair<string, object?>("outcome", isComplete ? "complete" : "incomplete"));

    public void CountSwept(string action, int copies) => _sweptCopies.Add(copies, new KeyValuePair<string, object?>("action", action));

    public void CountScrub() => _scrubs.Add(1);

    public void CountScrubbed(int bytes) => _scrubbedBytes.Add(bytes);

    public void CountBadCopy(string condition) => _badCopies.Add(1, new KeyValuePair<string, object?>("condition", condition));

    public void Dispose() => _meter.Dispose();
}
