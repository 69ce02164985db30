using OrleansStore.Buckets.Replicas;
using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>A store in virtual time with a keyspace of two buckets and some records, whose splits a test can hold up.</summary>
internal sealed class SplittingStore : IDisposable
{
    public const string Name = "orders";
    public const int Records = 24;

    public SplittingStore(int datacenters = 3, bool usesTables = true, KeyspacePolicy? policy = null, int spares = 0, long? reserveBytes = null)
    {
        Cluster = new VirtualCluster(new()
        {
            Datacenters = datacenters,
            Spares = spares,
            BucketCount = 1,
            Storage = reserveBytes is { } bytes ? new() { MinReserveBytes = bytes, MaxReserveBytes = bytes, ZeroAheadBytes = 4_096 } : new(),
            Buckets = new() { Tables = usesTables ? new() { ChangeBytes = 2_048 } : new(), MinSnapshotLogBytes = 1_024, TrailingLogBytes = 0 },
        });
        Cluster.PutKeyspace(new KeyspaceWish(Name) { Buckets = 2, Primary = "dc1", Policy = policy ?? new() });
        Parent = Map.Buckets.First();
        WriteAll("old");
    }

    public VirtualCluster Cluster { get; }

    public BucketId Parent { get; }

    public BucketId Child => Parent with { Number = 2 };

    public PlacementMap Map => Cluster[Through].Buckets.Placement.In(Cluster[Through].Buckets.Placement.Topology.FindKeyspace(Name)!.Id)!;

    private int Through => Cluster.Running.First();

    public ReplicaStatus? StatusOf(int number, BucketId bucket) => Cluster[number].Buckets.StatusOf(bucket);

    public SplitStatus Order(int buckets, string name = Name) => Cluster.Run(1, () => Cluster[1].Splits.SplitAsync(name, buckets, false, default));

    public void AwaitCount(int buckets) => Cluster.RunUntil(() => Cluster.Running.All(number => Cluster[number].Splits.Describe(Name).Buckets == buckets));

    public void WriteAll(string value)
    {
        for (var key = 0; key < Records; key++)
        {
            Write(Cluster, Through, Name, $"key{key}", value);
        }
    }

    public void AssertAll(string value) => Assert.All(Enumerable.Range(0, Records), key => Assert.Equal(value, Read(Cluster, Through, Name, $"key{key}")));

    /// <summary>Lets other files take all but some bytes of a disk, and waits until its silo has noticed.</summary>
    public void LeaveFree(int number, long bytes)
    {
        Cluster.DiskOf(number).ForeignBytes = Cluster.DiskOf(number).CapacityBytes - Cluster.DiskOf(number).UsedBytes - bytes;
        Cluster.World.RunFor(TimeSpan.FromSeconds(2));
    }

    /// <summary>Keeps the snapshots of a bucket from being written in some datacenters, until the result is completed.</summary>
    public TaskCompletionSource HoldSnapshots(BucketId bucket, params int[] numbers)
    {
        var (release, folder) = (new TaskCompletionSource(), $"snapshots/{bucket.Keyspace}-{bucket.Number}/");
        foreach (var number in numbers)
        {
            Cluster.DiskOf(number).Latency = operation => IsSnapshot(operation.Path) ? new ValueTask(release.Task) : default;
        }

        return release;

        // A snapshot has a further suffix until it is complete.
        bool IsSnapshot(string path) => path.Contains(folder, StringComparison.Ordinal) && path.Contains(".snap.", StringComparison.Ordinal);
    }

    public void Dispose() => Cluster.Dispose();
}
