using System.Diagnostics.Metrics;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Datacenters.Encryption;

/// <summary>The metrics of a datacenter that encrypts its data. They report the latest count, so a scrape does not read the storage.</summary>
internal sealed class EncryptionMetrics : IDisposable
{
    private readonly Meter _meter = new("OrleansStore.Encryption");
    private readonly KeyValuePair<string, object?> _datacenter;
    private readonly RewriteJob _job;

    public EncryptionMetrics(string datacenter, RewriteJob job, Func<BlockEncryption> blocks, Func<bool> hasProblem, TimeProvider time)
    {
        (_datacenter, _job) = (new("datacenter", datacenter), job);
        Observe(
            "orleansstore.encryption.plaintext", "By", "Stored bytes that are not encrypted yet.", usage => usage.PlaintextBytes + blocks().Plaintext.Bytes);
        Observe("orleansstore.encryption.plaintext_blocks", "{block}", "Copies of blocks that are not encrypted yet.", _ => blocks().Plaintext.Copies);
        Observe(
            "orleansstore.encryption.pending",
            "By",
            "Stored bytes in plaintext or under an older data key.",
            usage => usage.PendingBytes + blocks().Plaintext.Bytes);
        Observe("orleansstore.encryption.keys", "{key}", "Data keys in the keyring.", static usage => usage.Keys.Count);
        Observe(
            "orleansstore.encryption.key_age", "s", "The age of the current data key.",
            usage => (long)(time.GetUtcNow() - usage.Keys[^1].CreatedAt).TotalSeconds);
        _meter.CreateObservableGauge(
            "orleansstore.encryption.stalled",
            () => new Measurement<long>(hasProblem() ? 1 : 0, _datacenter),
            "{state}",
            "1 while older data cannot be rewritten or the master keys cannot be reloaded.");
        _meter.CreateObservableCounter(
            "orleansstore.encryption.rewritten",
            () => new Measurement<long>(job.RewrittenBytes, _datacenter),
            "By",
            "Bytes that this process has rewritten with a newer data key.");
    }

    public void Dispose() => _meter.Dispose();

    private void Observe(string name, string unit, string description, Func<KeyUsage, long> read) => _meter.CreateObservableGauge(
        name, IEnumerable<Measurement<long>> () => _job.Usage is { } usage ? [new(read(usage), _datacenter)] : [], unit, description);
}
