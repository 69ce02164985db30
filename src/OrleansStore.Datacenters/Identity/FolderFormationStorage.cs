using OrleansStore.Storage;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Folders;

namespace OrleansStore.Datacenters.Identity;

/// <summary>Stores the cluster bootstrap (formation) state in a data folder, as <c>formation.bin</c> next to the storage's <c>store.json</c>.</summary>
internal sealed class FolderFormationStorage(IFileSystem files, DataFolder folder) : IFormationStorage
{
    private readonly FormationFile _file = new(files, folder);
    private readonly HistoryFile _history = new(files, folder);
    private readonly Lock _gate = new();
    private Task _writing = Task.CompletedTask;
    private bool _isClosed;
    private bool _isParentSynced;
    private ulong _outdated;

    /// <summary>Whether writes block their thread. Each then gets its own, because the caller runs on the only scheduler of the links.</summary>
    public bool WritesBlock { get; init; }

    public string RecordPath => _file.Path;

    public string HowToStartAnew => "move the whole folder aside";

    public StoreIdentity? Identity => folder.Identity;

    public ValueTask<FormationRecord?> ReadAsync() => _file.ReadAsync();

    public ValueTask WriteAsync(FormationRecord record) => RunAsync(async () =>
    {
        await _file.WriteAsync(record);
        if (!_isParentSynced && FilePath.Parent(folder.Path) is { Length: > 0 })
        {
            // The folder itself may have been created a moment ago.
            await files.TrySyncParentAsync(folder.Path);
        }

        _isParentSynced = true;
    });

    public ValueTask InitializeAsync(StoreIdentity identity) => RunAsync(() => folder.InitializeAsync(identity));

    // There is no way to detect that a folder is a copy.
    public ValueTask<string?> FindSuspicionAsync() => new((string?)null);

    public void ClearSuspicion()
    {
        // A folder is never in doubt.
    }

    public ValueTask<RestoreHistory?> ReadHistoryAsync() => _history.ReadAsync();

    public ValueTask WriteHistoryAsync(RestoreHistory history) => RunAsync(() => _history.WriteAsync(history));

    public async ValueTask<string> StartAnewAsync(FormationRecord next, bool mayBeNeeded = false)
    {
        // If there is no identity, an earlier call completed this step before it failed, and the record that it wrote remains valid.
        if (folder.Identity is { } identity)
        {
            _outdated = identity.Incarnation;
            await RunAsync(() => folder.SetAsideAsync(_outdated, next.Encode()));
        }

        // The peers will send about the same amount of data again, and a new snapshot needs space next to the one that it replaces.
        if (!mayBeNeeded && (await files.GetSpaceAsync(folder.Path)).AvailableBytes < 2 * await folder.MeasureAsideAsync())
        {
            await folder.RemoveAsideAsync();
            return $"that data was deleted from {folder.Path}, because the disk has no space for a second copy and the other datacenters have a complete and " +
                $"newer one";
        }

        return $"that data stays in {folder.Path} with the suffix .{_outdated} until disk space runs low, and can be removed once the store is healthy";
    }

    /// <summary>Waits for the running write and refuses further ones, so that the folder can be unlocked. The caller of that write reports its error.</summary>
    public Task CloseAsync()
    {
        lock (_gate)
        {
            _isClosed = true;
            return Task.WhenAny(_writing);
        }
    }

    // The formation writes one step at a time.
    private ValueTask RunAsync(Func<ValueTask> write)
    {
        if (!WritesBlock)
        {
            return write();
        }

        lock (_gate)
        {
            _writing = _isClosed
                ? throw new OperationCanceledException("The data folder is closed.")
                : Task.Factory.StartNew(() => write().AsTask(), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();
            return new ValueTask(_writing);
        }
    }
}
