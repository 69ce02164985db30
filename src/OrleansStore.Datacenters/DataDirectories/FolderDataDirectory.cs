using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Storage;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Folders;
using OrleansStore.Storage.Log;
using OrleansStore.Storage.Space;

namespace OrleansStore.Datacenters.DataDirectories;

/// <summary>A locked data folder on this machine.</summary>
internal sealed partial class FolderDataDirectory : IDataDirectory
{
    private readonly DatacenterOptions _options;
    private readonly DatacenterEnvironment _environment;
    private readonly ILogger _logger;
    private readonly DataFolder _folder;
    private readonly FolderFormationStorage _formation;
    private DedicatedThreadScheduler? _logThread;
    private FileReplicaStorage? _storage;

    private FolderDataDirectory(DatacenterOptions options, DatacenterEnvironment environment, DataFolder folder)
    {
        _options = options;
        _environment = environment;
        _logger = environment.Logger;
        _folder = folder;
        _formation = new FolderFormationStorage(folder.Files, folder) { WritesBlock = environment.Scheduler is null };
    }

    public IFormationStorage Formation => _formation;

    public StorageEncryption? Encryption => _storage?.Encryption;

    /// <summary>Locks the folder.</summary>
    public static async ValueTask<FolderDataDirectory> OpenAsync(DatacenterOptions options, DatacenterEnvironment environment)
    {
        var path = FilePath.Join(Path.GetFullPath(options.DataDirectory), options.Datacenter);
        var folder = await DataFolder.OpenAsync(environment.Files, path, environment.FolderActivity);
        return new FolderDataDirectory(options, environment, folder);
    }

    public ValueTask<bool> IsEncryptedAsync() => _folder.IsEncryptedAsync();

    public ValueTask UnlockAsync(MasterKeys? keys) => _folder.UnlockAsync(keys, _environment.Time);

    public async ValueTask<IReplicaStorage> OpenStorageAsync(ILogCompletions completions)
    {
        var scheduler = _environment.Scheduler
            ?? (_logThread = new DedicatedThreadScheduler($"log of {_options.Datacenter}") { Wakeups = DatacenterEnvironment.PoolWakeups });
        var opened = await _environment.InterceptStorage(
            completions, async target => _storage = await FileReplicaStorage.OpenAsync(_folder, _options.Storage, scheduler, _environment.Time, target));
        if (_storage!.TornTail is { } torn)
        {
            LogTornTail(_options.Datacenter, torn.ToString());
        }

        var space = _storage.Statistics.Space;
        LogReserve(_options.Datacenter, ByteText.Of(space.ReserveBytes), ByteText.Of(space.VolumeBytes), _folder.Path, ByteText.Of(space.AvailableBytes));
        if (_folder.Ballast?.Warning is { } warning)
        {
            LogWeakBallast(_folder.Path, warning);
        }

        return opened;
    }

    public Task ScrubAsync(Predicate<BucketId> isOwn, ScrubPace pace, CancellationToken cancellationToken) => _storage!.Scrub.RunAsync(pace);

    public async ValueTask FreeSpaceAsync()
    {
        if (await _folder.RemoveAsideAsync())
        {
            LogOutdatedRemoved(_options.Datacenter, _folder.Path);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_storage is { } storage)
        {
            await storage.DisposeAsync();
        }

        await _formation.CloseAsync();
        await _folder.DisposeAsync();
        _logThread?.Dispose();
    }

    [LoggerMessage(9, LogLevel.Information, "{Datacenter} keeps {Reserve} free on its disk of {Volume} (--disk-reserve); {Folder} has {Free} free")]
    private partial void LogReserve(string datacenter, string reserve, string volume, string folder, string free);

    [LoggerMessage(7, LogLevel.Warning, "{Datacenter} deleted its outdated data in {Folder}, because the disk is nearly full")]
    private partial void LogOutdatedRemoved(string datacenter, string folder);

    [LoggerMessage(2, LogLevel.Warning,
        "{Datacenter} removed an incomplete write that a crash had left at the end of its log. The write had not been acknowledged: {Torn}")]
    private partial void LogTornTail(string datacenter, string torn);

    [LoggerMessage(11, LogLevel.Warning, "The ballast in {Folder} may not let buckets leave a disk that another program has filled: {Reason}")]
    private partial void LogWeakBallast(string folder, string reason);
}
