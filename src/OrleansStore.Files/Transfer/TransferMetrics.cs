using System.Diagnostics.Metrics;
using OrleansStore.Files.Blocks;

namespace OrleansStore.Files.Transfer;

/// <summary>The meter <c>OrleansStore.Transfer</c>. All instruments are observable, so a transfer only adds to a number. Safe for concurrent use.</summary>
internal sealed class TransferMetrics : IDisposable
{
    public const string MeterName = "OrleansStore.Transfer";

    private readonly Meter _meter = new(MeterName);
    private readonly KeyValuePair<string, object?> _datacenter;

    public TransferMetrics(TransferEnvironment environment)
    {
        _datacenter = new("datacenter", environment.NameOf(environment.Local.Datacenter));
        Written = Count("written", "By", "Bytes of blocks that this silo stored for its callers.");
        Read = Count("read", "By", "Bytes of blocks that this silo read for its callers.");
        Received = Count("received", "By", "Encoded bytes that other silos sent to be stored or passed on.");
        Served = Count("served", "By", "Encoded bytes that other silos read through this one.");
        Repaired = Count("repaired", "By", "Encoded bytes that this silo fetched for repairs.");
        Failovers = Count("failovers", "{failover}", "The times that a read left a copy that was damaged, missing, unreachable or silent.");
        Resent = Count("resent", "{copy}", "Copies that were sent directly, because the pipeline had failed or stalled.");
        Incomplete = Count("incomplete", "{block}", "Blocks that got fewer copies than their policy wants, and are left to the keeper.");
        _meter.CreateObservableGauge("orleansstore.blocks.memory_used", () => Observe(environment.Pool.UsedBytesOf), "By", "Memory that transfers hold.");
        _meter.CreateObservableGauge(
            "orleansstore.blocks.memory_limit", () => Observe(environment.Pool.CapacityBytesOf), "By", "Memory that transfers may hold.");
    }

    public Total Written { get; }

    public Total Read { get; }

    public Total Received { get; }

    public Total Served { get; }

    public Total Repaired { get; }

    public Total Failovers { get; }

    public Total Resent { get; }

    public Total Incomplete { get; }

    public void Dispose() => _meter.Dispose();

    private Total Count(string noun, string unit, string description)
    {
        var total = new Total();
        _meter.CreateObservableCounter($"orleansstore.blocks.{noun}", () => new Measurement<long>(total.Value, _datacenter), unit, description);
        return total;
    }

    private Measurement<long>[] Observe(Func<PoolShare, long> read) =>
    [
        new(read(PoolShare.Upload), _datacenter, new("share", "upload")),
        new(read(PoolShare.Read), _datacenter, new("share", "read")),
        new(read(PoolShare.Hop), _datacenter, new("share", "replication")),
    ];

    /// <summary>A number that only grows.</summary>
    internal sealed class Total
    {
        private long _value;

        public long Value => Volatile.Read(ref _value);

        public void Add(long amount) => Interlocked.Add(ref _value, amount);
    }
}
