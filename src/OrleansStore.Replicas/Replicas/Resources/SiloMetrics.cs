using System.Diagnostics.Metrics;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Work;
using OrleansStore.Storage;
using OrleansStore.Storage.Tables;

namespace OrleansStore.Service.Replicas.Resources;

/// <summary>The metrics of a process's buckets and their storage. Most are read on demand; a turn only updates a few counters.</summary>
internal sealed class SiloMetrics : IDisposable
{
    public const string MeterName = "OrleansStore.Buckets";

    private readonly KeyValuePair<string, object?> _datacenter;
    private readonly Meter _meter = new(MeterName);
    private readonly Histogram<double> _wait;
    private readonly Histogram<double> _commit;
    private readonly Histogram<double> _logWait;
    private readonly Histogram<double> _logWrite;
    private long _elections;
    private long _proposed;
    private long _committed;
    private long _activations;
    private long _historyDroppedForDisk;
    private long _historyDroppedForMemory;

    /// <param name="datacenter">The name of the datacenter, a tag of every measurement.</param>
    /// <param name="storage">Reads the storage's numbers; null while none is open.</param>
    /// <param name="memory">Reads how much memory is left.</param>
    public SiloMetrics(string datacenter, Func<StorageStatistics?> storage, Func<MemoryReading> memory)
    {
        _datacenter = new KeyValuePair<string, object?>("datacenter", datacenter);
        _wait = Time("orleansstore.buckets.wait.duration", "How long requests waited in the mailbox of their bucket.");
        _commit = Time("orleansstore.buckets.commit.duration", "Time from the append of an entry on a local leader to its commit (sampled).");
        _logWait = Time("orleansstore.storage.wait.duration", "How long the first append of a batch waited for the batch before.");
        _logWrite = Time("orleansstore.storage.sync.duration", "How long it took to write a batch of the log and make it durable.");
        Count("orleansstore.buckets.elections", "{election}", "Elections won here.", () => Interlocked.Read(ref _elections));
        Count("orleansstore.buckets.proposals", "{entry}", "Entries appended by leaders here.", () => Interlocked.Read(ref _proposed));
        Count("orleansstore.buckets.commits", "{entry}", "Entries that local replicas learned to be committed.", () => Interlocked.Read(ref _committed));
        Count("orleansstore.buckets.activations", "{activation}", "Times that a replica was brought into memory.", () => Interlocked.Read(ref _activations));
        Count(
            "orleansstore.history.dropped_for_disk",
            "By",
            "History that leaders here dropped early, because disk space was short.",
            () => Interlocked.Read(ref _historyDroppedForDisk));
        Count(
            "orleansstore.history.dropped_for_memory",
            "By",
            "History that leaders here dropped early, because memory was short.",
            () => Interlocked.Read(ref _historyDroppedForMemory));
        Observe(
            "orleansstore.memory.used",
            "By",
            "Memory in use after the last full garbage collection, by all datacenters of the process.",
            () => memory().Usage.UsedBytes);
        Observe("orleansstore.memory.limit", "By", "Memory that the process may use.", () => memory().Usage.LimitBytes);
        Observe(
            "orleansstore.memory.state",
            "{state}",
            "Memory state: 1 ample, 2 short, 3 writes that grow the store are refused, 4 replicas refuse entries.",
            () => (long)memory().State);
        Count("orleansstore.storage.syncs", "{sync}", "Batches of the log made durable, with one fsync each.", () => storage()?.Batches ?? 0);
        Count("orleansstore.storage.appends", "{append}", "Appends that became durable.", () => storage()?.Appends ?? 0);
        Count("orleansstore.storage.written", "By", "Bytes written to the log.", () => storage()?.BytesWritten ?? 0);
        Count(
            "orleansstore.storage.copied",
            "By",
            "Bytes of live records copied forward so that old segments could be deleted.",
            () => storage()?.BytesCopiedForward ?? 0);
        Observe("orleansstore.storage.queued", "By", "Bytes that wait for the next batch of the log.", () => storage()?.QueuedBytes ?? 0);
        Observe("orleansstore.storage.log", "By", "Bytes used in the log files.", () => storage()?.LogBytes ?? 0);
        Observe("orleansstore.storage.live", "By", "Bytes of log records that are still needed.", () => storage()?.LiveBytes ?? 0);
        Observe(
            "orleansstore.storage.free",
            "By",
            "Bytes that the storage may still write on its volume; 0 if that cannot be measured.",
            () => storage()?.Space.AvailableBytes ?? 0);
        Observe(
            "orleansstore.storage.reserve",
            "By",
            "Bytes of free disk space below which all writes except deletes are refused.",
            () => storage()?.Space.ReserveBytes ?? 0);
        Observe("orleansstore.storage.ballast", "By", "Bytes held so that buckets can leave a full disk.", () => storage()?.AssuredBallastBytes ?? 0);
        Observe(
            "orleansstore.storage.space",
            "{state}",
            "Disk space: 1 ample, 2 below the reserve, 3 critical, 0 unknown.",
            () => (long)(storage()?.Space.State ?? 0));
        Observe("orleansstore.storage.segments", "{file}", "Log files.", () => storage()?.Segments ?? 0);
    }

    /// <summary>Adds the gauges that read the buckets. The buckets need the counters, so they are created after this object.</summary>
    /// <param name="countReplicas">Counts the local replicas by state.</param>
    /// <param name="countQueued">Counts the requests that wait in mailboxes.</param>
    /// <param name="countWatches">Counts the watches.</param>
    public void ObserveBuckets(Func<IReadOnlyDictionary<string, int>> countReplicas, Func<long> countQueued, Func<long> countWatches)
    {
        _meter.CreateObservableGauge(
            "orleansstore.buckets.replicas",
            () => countReplicas().Select(state => new Measurement<int>(state.Value, _datacenter, new KeyValuePair<string, object?>("state", state.Key))),
            "{replica}",
            "Local replicas by state.");
        Observe("orleansstore.buckets.queued_requests", "{request}", "Requests that wait in mailboxes.", countQueued);
        Observe("orleansstore.watches", "{watch}", "Open watches.", countWatches);
    }

    public void ObserveTables(Func<TableStatistics> tables, Func<long> unflushedBytes)
    {
        Observe("orleansstore.tables.files", "{table}", "Sorted tables.", () => tables().Tables);
        Observe("orleansstore.tables.disk", "By", "Bytes that the tables take on disk.", () => tables().DiskBytes);
        Observe("orleansstore.tables.unflushed", "By", "Memory of the records, history and idempotency keys that are not in tables.", unflushedBytes);
        Observe("orleansstore.tables.pending_merges", "{bucket}", "Buckets whose tables wait for a merge or are being merged.", () => tables().PendingMerges);
        Observe("orleansstore.tables.cache", "By", "Memory of the cached blocks of tables.", () => tables().CachedBytes);
        Count("orleansstore.tables.cache_hits", "{block}", "Blocks of tables that were found in the cache.", () => tables().CacheHits);
        Count("orleansstore.tables.reads", "{read}", "Reads of tables that missed the cache, without merges and scrubs.", () => tables().BlockReads);
        Count("orleansstore.tables.written", "By", "Bytes that flushes and merges have written.", () => tables().WrittenBytes);
    }

    public void ObserveGrowth(ProgressGauge splits, ProgressGauge moves)
    {
        Observe("orleansstore.splits.left", "{bucket}", "Buckets that the ordered splits have yet to complete.", () => splits.Left);
        Observe("orleansstore.splits.stalled", "s", "Time since the ordered splits last created a bucket.", () => (long)splits.StalledFor.TotalSeconds);
        Observe("orleansstore.balancer.moves_left", "{replica}", "Replicas that must move, on the silo that balances the datacenter.", () => moves.Left);
        Observe("orleansstore.balancer.stalled", "s", "Time since those moves last copied or completed anything.", () => (long)moves.StalledFor.TotalSeconds);
    }

    public void CountElection() => Interlocked.Increment(ref _elections);

    public void CountProposed(ulong entries) => Interlocked.Add(ref _proposed, (long)entries);

    public void CountCommitted(ulong entries) => Interlocked.Add(ref _committed, (long)entries);

    public void CountActivation() => Interlocked.Increment(ref _activations);

    public void CountDroppedHistory(long forDisk, long forMemory)
    {
        Interlocked.Add(ref _historyDroppedForDisk, forDisk);
        Interlocked.Add(ref _historyDroppedForMemory, forMemory);
    }

    public void ObservePayloads(Func<long> countDropped) =>
        Count("orleansstore.links.invalid_payloads", "{payload}", "Messages of other silos that were dropped as invalid.", countDropped);

    public void ObserveActors(Func<long> countActive, Func<long> countCalls, Func<long> countFailed)
    {
        Observe("orleansstore.grains.active", "{grain}", "Active bucket grains; 0 on the embedded engine.", countActive);
        Count("orleansstore.grains.calls", "{call}", "Calls that carried requests to the bucket grains of this silo.", countCalls);
        Count("orleansstore.grains.failed_calls", "{call}", "Calls to bucket grains that failed or did not arrive within a second.", countFailed);
    }

    public void ObserveWork(Supervisor supervisor) => WorkerMetrics.Observe(_meter, supervisor, _datacenter);

    /// <summary>Notes how long a request waited for its turn.</summary>
    public void RecordWait(TimeSpan duration) => _wait.Record(duration.TotalSeconds, _datacenter);

    /// <summary>Notes how long an entry took to be committed.</summary>
    public void RecordCommit(TimeSpan duration) => _commit.Record(duration.TotalSeconds, _datacenter);

    /// <summary>Notes a batch of the log.</summary>
    public void RecordLogWrite(TimeSpan waited, TimeSpan took)
    {
        _logWait.Record(waited.TotalSeconds, _datacenter);
        _logWrite.Record(took.TotalSeconds, _datacenter);
    }

    public void Dispose() => _meter.Dispose();

    private Histogram<double> Time(string name, string description) => _meter.CreateHistogram<double>(name, "s", description);

    private void Count(string name, string unit, string description, Func<long> read) =>
        _meter.CreateObservableCounter(name, () => new Measurement<long>(read(), _datacenter), unit, description);

    private void Observe(string name, string unit, string description, Func<long> read) =>
        _meter.CreateObservableGauge(name, () => new Measurement<long>(read(), _datacenter), unit, description);
}
