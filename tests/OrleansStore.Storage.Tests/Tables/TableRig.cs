using OrleansStore.Consensus;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Storage.Tests.Tables;

/// <summary>A <see cref="ModelBucket"/> on a simulated disk.</summary>
internal sealed class TableRig
{
    private readonly StorageOptions? _options;

    public TableRig(bool isEncrypted = false, ulong seed = 1, StorageOptions? options = null, ulong diskSeed = 1, bool separates = false)
    {
        (Disk, Bucket, Keys, _options) = (new MemoryDisk(diskSeed), new ModelBucket(seed, separates), isEncrypted ? TestKeys.Of(1) : null, options);
        Host = StorageHost.Open(Disk, options, keys: Keys);

        // A bucket without a log would lose its snapshot at the next start.
        Host.Append(Host.OpenReplica(ModelBucket.Id).Log, new LogAppend { HardState = new HardState(new Term(1), ReplicaId.None, LogIndex.None) });
        Load();
    }

    public MemoryDisk Disk { get; }

    public ModelBucket Bucket { get; }

    public MasterKeys? Keys { get; set; }

    public StorageHost Host { get; private set; }

    /// <summary>The paths of all tables, including unfinished ones.</summary>
    public List<string> Files => [.. Disk.Files().Select(file => file.Path).Where(path => path.Contains(".table", StringComparison.Ordinal))];

    public void Run(Func<ValueTask> step) => Host.Pump.Run(step);

    public void Save(int changes) => Save(Bucket.RandomChanges(changes));

    public void Save(IEnumerable<(string Key, byte[]? Value)> changes) => Run(() => Bucket.SaveAsync(changes));

    public void Maintain() => Run(Bucket.MaintainAsync);

    public void Load() => Run(() => Bucket.LoadAsync(Host.Storage));

    /// <summary>Returns the damage that a scrub reports.</summary>
    public List<CorruptionException> Scrub()
    {
        List<CorruptionException> found = [];
        Host.Storage.Tables!.Damaged += (_, damage) => found.Add(damage);
        Run(async () => await Host.Storage.Scrub.RunAsync(_ => default));
        return [.. found];
    }

    /// <summary>Cuts the power and opens the storage again, but does not load the bucket.</summary>
    public void Restart(CrashLoss loss = CrashLoss.Random)
    {
        Disk.Crash(loss);
        Host = StorageHost.Open(Disk, _options, keys: Keys);
    }
}
