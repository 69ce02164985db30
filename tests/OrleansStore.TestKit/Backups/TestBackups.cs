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
        return (await WriteAsync(Target, datacenter, CopyAsync), await WriteAsync(new MemoryBackupTarget(), datacenter, CopyAsync));

        Task CopyAsync(BackupWriter writer) => runner.CopyAsync(cut, writer, CancellationToken.None);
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
