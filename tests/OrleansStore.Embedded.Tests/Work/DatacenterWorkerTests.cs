using OrleansStore.Archive.Targets;
using OrleansStore.Backup;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Encryption;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Work;

/// <summary>The workers of a real datacenter with files, backups and encryption.</summary>
[Trait("Category", "Simulation")]
public sealed class DatacenterWorkerTests
{
    private const string Injected = "The test injected this exception.";

    // The other workers run only at the start of a datacenter, after a fault, or after hours.
    private static readonly string[] RegularWorkers =
    [
        "block-census", "block-channel-ticks", "block-drops", "block-keeper-placement", "block-spread", "disk-records", "disk-usage", "disk-warnings",
        "free-space", "master-key", "record-encryption", "removal", "restore-markers", "silo-comparison", "topology",
    ];

    [Fact]
    public void EveryWorker_ReportsAnUnexpectedException_AndContinues()
    {
        using var key = new TestKeyFile();
        var backup = new BackupOptions { Targets = new Dictionary<string, IBackupTarget> { ["main"] = new MemoryBackupTarget() } };
        using var store = new VirtualCluster(new() { Datacenters = 1, ReplicationFactor = 1, BucketCount = 2, Encryption = key.Options, Backup = backup });
        var supervisor = store[1].Buckets.Supervisor;
        HashSet<string> failed = [];
        supervisor.BeforeStep = name =>
        {
            if (failed.Add(name))
            {
                throw new InvalidOperationException(Injected);
            }
        };

        store.PutKeyspace(new KeyspaceWish("orders") { Buckets = 1 });
        store.Put(1, "large", new byte[ClusterSettings.BlockBytes], "orders");
        store.RunUntil(() => RegularWorkers.All(failed.Contains) && !supervisor.ListDefective().Any(), TimeSpan.FromMinutes(10));

        Assert.All(supervisor.List().Where(worker => failed.Contains(worker.Name)), worker =>
        {
            Assert.Contains(Injected, worker.LastError, StringComparison.Ordinal);
            Assert.True(worker.LastSuccess >= worker.LastFailure, $"{worker.Name} has not succeeded since.");
        });
        Assert.Equal(ClusterSettings.BlockBytes, store.Read(1, "large", "orders")!.Length);
    }
}
