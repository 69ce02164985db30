using OrleansStore.Service.Replicas.Activation;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Snapshots;
using OrleansStore.Service.Replicas.Tables;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Splits;

/// <summary>The parts of a silo that splits use.</summary>
internal sealed record SplitServices(
    HostTable Hosts, LoadHolds Holds, SiloTopology Topology, SiloStorage Storage, SnapshotSaver Saver, TableThreads Threads, WorkGroup Work, SiloClock Clock)
{
    /// <summary>Set when a local replica reaches another stage of a split.</summary>
    public Signal StageChanged { get; } = new(Clock.Time);

    /// <summary>Estimates the disk space for a second copy of a local replica.</summary>
    public long CopyBytesOf(BucketId bucket) => Math.Max(Storage.StoredBytesOf(bucket), Hosts.StatusOf(bucket)?.RecordBytes ?? 0);

    public Task DelayAsync(TimeSpan time) => Task.Delay(time, Clock.Time, Work.Stopping);
}
