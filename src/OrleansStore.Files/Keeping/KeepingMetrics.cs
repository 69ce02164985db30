using System.Diagnostics.Metrics;

namespace OrleansStore.Files.Keeping;

/// <summary>The metrics of the keepers of one process. Safe for concurrent use.</summary>
internal sealed class KeepingMetrics : IDisposable
{
    private readonly Meter _meter = new("OrleansStore.Keeping");
    private readonly KeyValuePair<string, object?> _datacenter;
    private readonly Counter<long> _moves;
    private readonly Counter<long> _movedBytes;
    private readonly Counter<long> _collected;
    private readonly Counter<long> _failures;

    public KeepingMetrics(string datacenter)
    {
        _datacenter = new("datacenter", datacenter);
        _moves = _meter.CreateCounter<long>("orleansstore.keeper.moves", "{block}", "Copies that keepers have added, replaced or removed, by reason.");
        _movedBytes = _meter.CreateCounter<long>("orleansstore.keeper.copied", "By", "Bytes of files that keepers have copied to other disks.");
        _collected = _meter.CreateCounter<long>("orleansstore.keeper.collected", "{block}", "Blocks of deleted files and unused parts that were removed.");
        _failures = _meter.CreateCounter<long>("orleansstore.keeper.failures", "{step}", "Steps of keepers that failed and will be repeated.");
    }

    public void CountMove(string reason, long copiedBytes)
    {
        _moves.Add(1, _datacenter, new KeyValuePair<string, object?>("reason", reason));
        _movedBytes.Add(copiedBytes, _datacenter);
    }

    public void CountCollected(int blocks) => _collected.Add(blocks, _datacenter);

    public void CountFailure() => _failures.Add(1, _datacenter);

    public void ObserveBlocks(Func<IEnumerable<(string State, long Blocks)>> read) => _meter.CreateObservableGauge(
        "orleansstore.files.blocks",
        () => read().Select(each => new Measurement<long>(each.Blocks, _datacenter, new KeyValuePair<string, object?>("state", each.State))),
        "{block}",
        "The blocks of the whole store: healthy, degraded or damaged.");

    public void Dispose() => _meter.Dispose();
}
