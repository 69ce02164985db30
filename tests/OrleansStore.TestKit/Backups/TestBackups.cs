using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;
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

    /// <summary>Takes a backup and reads it back. Call it in the process of the datacenter.</summary>
    public async Task<TakenBackup> TakeAsync(StoreDatacenter datacenter)
    {
        var (router, folder) = (datacenter.Files.Router, new StoreFolder(Target, Store, keys));
        var id = BackupId.Create(Store, router.Time.GetUtcNow(), ++_sequence);
        _runners.TryAdd(datacenter, new BackupRunner(router, datacenter.Buckets, new SplitMix64(_sequence), Hold));
        var writer = await BackupWriter.StartAsync(folder, id, CancellationToken.None);
        await _runners[datacenter].RunAsync(writer, CancellationToken.None);
        await writer.CommitAsync(CancellationToken.None);
        return await TakenBackup.ReadAsync(await BackupReader.OpenAsync(folder, id, CancellationToken.None));
    }
}
