using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;
using OrleansStore.Archive.Targets;
using OrleansStore.Archive.Writing;
using OrleansStore.Backup.Cuts;
using OrleansStore.Datacenters;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Testing;

namespace OrleansStore.TestKit.Backups;

/// <summary>Takes backups of datacenters in virtual time into memory, without the lock and the operations of the backup service.</summary>
internal sealed class TestBackups(MasterKeys? keys = null)
{
    private static readonly StoreId Store = new(1);

    private readonly Dictionary<StoreDatacenter, BackupRunner> _runners = [];
    private ulong _sequence;

    public MemoryBackupTarget Target { get; } = new();

    public TimeSpan? Hold { get; init; }

    public RunOptions Options { get; init; } = new();

    /// <summary>Takes a backup and reads it back. Call it in the process of the datacenter.</summary>
    public Task<TakenBackup> TakeAsync(StoreDatacenter datacenter) =>
        WriteAsync(Target, datacenter, writer => RunnerOf(datacenter).RunAsync(writer, CancellationToken.None));

    /// <summary>Takes a backup, and a full one of the same cut into an empty target.</summary>
    /// <exception cref="CutLostException">The replicas did not keep the cut.</exception>
    public async Task<(TakenBackup Backup, TakenBackup Full)> TakeWithFullAsync(StoreDatacenter datacenter)
    {
        var runner = RunnerOf(datacenter);
        await using var cut = await new CutFinder(datacenter.Files.Router, datacenter.Buckets, new SplitMix64(~++_sequence), Hold).FindAsync(default);
        var (backup, full) = (await WriteAsync(Target, datacenter, CopyAsync), await WriteAsync(new MemoryBackupTarget(), datacenter, CopyAsync));
        await ForgetRecordsOfEndedLeasesAsync(backup, full, cut, new CutReader(cut, datacenter.Files.Router, datacenter.Buckets));
        return (backup, full);

        Task CopyAsync(BackupWriter writer) => runner.CopyAsync(cut, writer, CancellationToken.None);
    }

    // A record outlives its lease until its bucket learns of the end. Meanwhile a full backup leaves it out, and one that reuses an earlier one still has it.
    private static async Task ForgetRecordsOfEndedLeasesAsync(TakenBackup backup, TakenBackup full, Cut cut, CutReader reader)
    {
        var differing = backup.Records.Where(each => each.Value.ExpiresAt is { } end && full.Records.GetValueOrDefault(each.Key)?.ExpiresAt != end);
        foreach (var ((name, key), _) in differing.ToList())
        {
            var keyspace = new KeyspaceId(backup.Manifest.Keyspaces.Single(each => each.Name == name).Id);
            if (await FindAsync(keyspace, key) is { Owner: { Kind: RecordOwnerKind.Lease } owner }
                && await FindAsync(keyspace, new LeaseId(owner.Id).Key) is null)
            {
                backup.Records.Remove((name, key));
                full.Records.Remove((name, key));
            }
        }

        ValueTask<StoreRecord?> FindAsync(KeyspaceId keyspace, StoreKey key) =>
            cut.HalvesOf(cut.Placement.In(keyspace)!.BucketOf(key.Namespace, key.Bytes.Span)).ToAsyncEnumerable()
                .Select((BucketId half, CancellationToken stop) => new ValueTask<DecidedBucket>(reader.DecideAsync(half, stop)))
                .SelectMany(bucket => reader.ListAsync(bucket, after: null, CancellationToken.None))
                .FirstOrDefaultAsync(record => record.Key == key);
    }

    private BackupRunner RunnerOf(StoreDatacenter datacenter) => _runners.TryGetValue(datacenter, out var runner)
        ? runner
        : _runners[datacenter] = new BackupRunner(datacenter.Files.Router, datacenter.Buckets, new SplitMix64(_sequence), Hold);

    private async Task<TakenBackup> WriteAsync(MemoryBackupTarget target, StoreDatacenter datacenter, Func<BackupWriter, Task> copy)
    {
        var time = datacenter.Files.Router.Time;
        var (folder, id) = (new StoreFolder(new TargetCalls(target, time, TimeSpan.Zero), Store, keys), BackupId.Create(Store, time.GetUtcNow(), ++_sequence));
        var writer = await BackupWriter.StartAsync(folder, id, Options, CancellationToken.None);
        await copy(writer);
        await writer.CommitAsync(CancellationToken.None);
        return await TakenBackup.ReadAsync(await BackupReader.OpenAsync(folder, id, CancellationToken.None));
    }
}
