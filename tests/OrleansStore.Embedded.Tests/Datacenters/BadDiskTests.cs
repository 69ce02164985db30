using System.Text;
using OrleansStore.Embedded.Testing;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>One disk of three that is full, or fails.</summary>
[Trait("Category", "Simulation")]
public sealed class BadDiskTests : IDisposable
{
    private const int Bad = 3;

    private readonly VirtualCluster _store = new(new() { Seed = 12, BucketCount = 8 });

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Writes_GoOnEverywhere_WhenOneDiskIsFull()
    {
        WriteAll("before");
        var disk = _store.DiskOf(Bad);
        var capacity = disk.CapacityBytes;
        disk.Put("/data/dc3/store.json.7", new byte[100]);
        disk.Put("/data/dc3/wal.7/00000001.wal", new byte[100]);
        disk.Put("/data/dc3/snapshots.7/1/00000000000000000001.snap", new byte[100]);
        disk.CapacityBytes = disk.UsedBytes;

        // It measures once a second, and tells the others with the next heartbeat.
        _store.World.RunFor(TimeSpan.FromSeconds(2));
        WriteAll("during");
        Assert.Contains("--disk-reserve", _store[Bad].Store.Shortage, StringComparison.Ordinal);
        for (uint number = 0; number < 8; number++)
        {
            Assert.False(_store[1].Buckets.StatusOf(new BucketId(number))?.Leader.Datacenter == Bad, $"bucket {number}");
        }

        // Not even what it notes of the others from time to time finds room.
        _store.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Null(_store.Failure);

        // What was set aside long ago is the first to go.
        Assert.DoesNotContain(disk.Files(), static file => file.Path.Contains(".7", StringComparison.Ordinal));
        disk.CapacityBytes = capacity;
        _store.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.Null(_store[Bad].Store.Shortage);
        WriteAll("after");
        Assert.Null(_store.Failure);
    }

    // A process that can serve nothing any more must not be kept by its supervisor.
    [Fact]
    public void Datacenter_Ends_WhenItsDiskFails()
    {
        _store.DiskOf(Bad).Fails = operation => operation.Kind == DiskOperationKind.Sync;
        WriteAll("meanwhile");
        _store.World.RunUntil(() => _store[Bad].Completion.IsFaulted, TimeSpan.FromSeconds(2));

        Assert.Equal(ErrorCode.StorageFailed, Assert.IsType<StoreException>(_store[Bad].Completion.Exception!.InnerException).Code);
        Assert.False(_store[1].Completion.IsCompleted);
    }

    private void WriteAll(string value)
    {
        for (var i = 0; i < 40; i++)
        {
            var key = StoreKey.FromText($"key-{i}");
            var reply = _store.Run(1 + (i % 2),
                (store, context) => store.WriteAsync(Transaction.Of(Operation.Put(key, Encoding.UTF8.GetBytes(value))), default, context, default));
            Assert.Equal(WriteStatus.Applied, reply.Result.Status);
        }
    }
}
