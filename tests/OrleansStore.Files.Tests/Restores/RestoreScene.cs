using OrleansStore.Archive.Targets;
using OrleansStore.Backup;
using OrleansStore.Embedded.Testing;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>Stores in virtual time that share one backup target.</summary>
internal sealed class RestoreScene(MasterKeys? keys = null) : IDisposable
{
    private readonly List<VirtualCluster> _stores = [];
    private RemoteBackupTarget? _remote;

    public MemoryBackupTarget Target { get; } = new();

    /// <summary>The same objects behind requests that can fail.</summary>
    public RemoteBackupTarget Remote => _remote ??= new RemoteBackupTarget(Target);

    /// <summary>Starts a store that uses <see cref="Remote"/>.</summary>
    public VirtualCluster StartRemote(int datacenters, string target = "only") => Start(datacenters, buckets: 2, adapt: settings => settings with
    {
        Backup = new BackupOptions { Targets = new Dictionary<string, IBackupTarget> { [target] = Remote }, Keys = keys },
    });

    /// <summary>Starts a store. Each has its own virtual clock, which is first advanced to that of the previous store unless it is to stay behind.</summary>
    public VirtualCluster Start(int datacenters = 3, int buckets = 4, bool isClockBehind = false, Func<ClusterSettings, ClusterSettings>? adapt = null)
    {
        var settings = new ClusterSettings
        {
            Datacenters = datacenters,
            BucketCount = buckets,
            Seed = (ulong)_stores.Count + 1,
            Backup = new BackupOptions { Targets = new Dictionary<string, IBackupTarget> { ["only"] = Target }, Keys = keys },
        };
        var store = new VirtualCluster(adapt?.Invoke(settings) ?? settings);
        if (_stores is [.., var previous] && previous.Now > store.Now && !isClockBehind)
        {
            store.World.RunFor(previous.Now - store.Now);
        }

        _stores.Add(store);
        return store;
    }

    /// <summary>Stops all reads of the target after the verification, until the result is completed.</summary>
    public TaskCompletionSource PauseWhileLoading(VirtualCluster store, int afterReads)
    {
        var resumed = new TaskCompletionSource();
        Target.Before = (action, _) => action == "read" && store.StepOf(1) == "loading" && afterReads-- <= 0 ? resumed.Task : Task.CompletedTask;
        return resumed;
    }

    public void Dispose() => _stores.ForEach(static store => store.Dispose());
}
