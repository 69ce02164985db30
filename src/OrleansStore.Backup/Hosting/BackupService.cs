using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;
using OrleansStore.Archive.Targets;
using OrleansStore.Backup.Exports;
using OrleansStore.Backup.Operations;
using OrleansStore.Service;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Backup.Hosting;

/// <summary>The backup targets and long operations of one process. Safe for concurrent use.</summary>
internal sealed class BackupService(BackupOptions options, BackupEnvironment environment) : IBackupLayer, IAsyncDisposable
{
    private static readonly TimeSpan SlowTargetWait = TimeSpan.FromSeconds(1);

    // A run holds the lock and its cut while it repeats a call, and the next one continues its work. A restore would have to begin again.
    private static readonly TimeSpan WritingRetryTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ReadingRetryTime = TimeSpan.FromMinutes(10);

    // The next backup waits for the lock of a pruner.
    private static readonly TimeSpan PruningRetryTime = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<string, TargetMemory> _memories = new(StringComparer.Ordinal);
    private ImmutableSortedSet<string> _failing = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);
    private volatile StrongBox<StoreId>? _storeId;

    // The backup of the latest unfinished export. A large manifest takes much longer to read than a page.
    private volatile BackupReader? _exported;

    public BackupEnvironment Environment => environment;

    /// <summary>Limits the manifests that this process reads and writes.</summary>
    public MemoryPlan Memory { get; init; } = MemoryPlan.OfProcess(configuredBytes: null);

    public IStoreService Store => environment.Store;

    public TimeProvider Time => environment.Time;

    public IRandomSource Random => environment.Random;

    public MasterKeys? Keys => options.Keys;

    public OperationTable Operations { get; } = new(
        environment.Time, environment.Random, environment.Scheduler, environment.Logger,
        new OperationMetrics(environment.Store.Datacenter, options.Targets.Keys));

    public required ExportTable Exports { get; init; }

    public TargetGuard Guard { get; } = new(environment.Store);

    /// <summary>The error with which backups and pruning are refused while the other datacenters disagree with this one's clock; otherwise null.</summary>
    public StoreException? ClockError => Store.Readiness.Reasons.Any(static reason => reason.Code == ReadinessCodes.ClockOff)
        ? new StoreException(
            ErrorCode.Unavailable,
            $"{Store.Datacenter} neither makes nor prunes backups, because its clock differs from the others. Correct it, or use another datacenter.",
            isTransient: true)
        : null;

    public IReadOnlyList<string> TargetNames { get; } = [.. options.Targets.Keys.Order(StringComparer.Ordinal)];

    /// <summary>The targets for which a scheduler in this process has found an error.</summary>
    public IReadOnlyCollection<string> FailingTargets => Volatile.Read(ref _failing);

    /// <summary>Runs the schedules. The engine sets it before the store serves.</summary>
    public IScheduleDriver? Schedules { get; set; }

    /// <summary>Whether the datacenter has joined its store, and so knows <see cref="StoreId"/>.</summary>
    public bool IsStarted => _storeId is not null;

    /// <exception cref="StoreException">The store has not been formed yet.</exception>
    public StoreId StoreId =>
        _storeId?.Value ?? throw new StoreException(ErrorCode.Unavailable, "This datacenter has not joined its store yet.", isTransient: true);

    public static BackupService Of(KeyspaceRouter router) =>
        router.Environment.Backups as BackupService ?? throw new StoreException(ErrorCode.BadRequest, "This store runs without support for backups.");

    public void Start(StoreId store) => _storeId = new StrongBox<StoreId>(store);

    public void SetFailing(string target, bool isFailing) =>
        ImmutableInterlocked.Update(ref _failing, failing => isFailing ? failing.Add(target) : failing.Remove(target));

    /// <summary>Checks the name of a target. Null stands for the only one.</summary>
    public string NameOf(string? target) => (target, TargetNames) switch
    {
        (_, []) => throw new StoreException(
            ErrorCode.BadRequest, $"{Store.Datacenter} has no backup target. Start it with --backup-target NAME=file:DIR or NAME=s3://BUCKET/PREFIX."),
        (null, [var only]) => only,
        (null, _) => throw new StoreException(ErrorCode.BadRequest, $"Name one of the backup targets: {string.Join(", ", TargetNames)}."),
        _ => options.Targets.ContainsKey(target)
            ? target
            : throw new StoreException(ErrorCode.NotFound, $"{Store.Datacenter} has no such backup target. It has: {string.Join(", ", TargetNames)}."),
    };

    /// <summary>Returns the calls of one request to a target. Without a time, a call that fails gets only a few quick attempts.</summary>
    public TargetCalls Target(string? name, TimeSpan retryTime = default) => new(options.Targets[NameOf(name)], Time, retryTime);

    public TargetLock LockOf(string target) => new(environment, target, options.Targets[target].Location);

    public TargetMemory MemoryOf(string target) => _memories.GetOrAdd(target, _ => new TargetMemory(Time));

    /// <summary>Returns the folder of this store in a target.</summary>
    public StoreFolder Folder(string? target) => Folder(target, StoreId, retryTime: default);

    /// <summary>Returns a folder for an operation that can write lost objects again. The operation shows the calls that are repeated.</summary>
    public StoreFolder ForWriting(StoreFolder folder, RunningOperation operation) => folder.With(target =>
        operation.Follow(new TargetCalls(target, Time, WritingRetryTime) { GivesUpObjects = true }));

    /// <summary>Returns a folder for a pruner, which must not take an object for damaged because the target was failing.</summary>
    public StoreFolder ForPruning(StoreFolder folder, RunningOperation operation) =>
        folder.With(target => operation.Follow(new TargetCalls(target, Time, PruningRetryTime)));

    /// <summary>Returns a folder for an operation that is costly to begin again. The operation shows the calls that are repeated.</summary>
    public StoreFolder ForReading(StoreFolder folder, RunningOperation operation) =>
        folder.With(target => operation.Follow(new TargetCalls(target, Time, ReadingRetryTime)));

    /// <summary>Finds a backup of any store, in one target or else in all.</summary>
    public async Task<(string Target, StoreFolder Folder)> FindAsync(BackupId id, string? target, TimeSpan retryTime, CancellationToken cancellationToken)
    {
        var names = target is null && TargetNames.Count > 0 ? TargetNames : [NameOf(target)];
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var searches = names.Select(name => (Name: name, Search: StoreFolder.FindAsync(Target(name, retryTime), id, Keys, stop.Token))).ToList();
        try
        {
            // The first target by name wins, but one that fails or hangs must not hide the backups of the others.
            var all = Task.WhenAll(searches.Select(each => each.Search));
            for (var done = false; !done;)
            {
                await ((Task)all).WaitAsync(SlowTargetWait, Time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
                cancellationToken.ThrowIfCancellationRequested();
                done = all.IsCompleted;
                foreach (var (name, search) in searches)
                {
                    if (search.IsCompletedSuccessfully && await search is { } folder)
                    {
                        return (name, Folder(name, folder.Store, retryTime));
                    }
                }
            }

            await all;
            throw ManifestFiles.NotFound(id, string.Join(" or ", names.Select(name => options.Targets[name].Location)));
        }
        finally
        {
            stop.Cancel();
        }
    }

    public async Task<BackupReader> OpenAsync(BackupId id, string? target, TimeSpan retryTime, CancellationToken cancellationToken) =>
        await BackupReader.OpenAsync((await FindAsync(id, target, retryTime, cancellationToken)).Folder, id, cancellationToken);

    /// <summary>Reads a page of an export, as <see cref="RecordPage.ReadAsync"/> does.</summary>
    public async Task<RecordPage> ReadPageAsync(
        BackupId id, string? target, string keyspace, ReadOnlyMemory<byte> prefix, int cursor, TimeSpan retryTime, CancellationToken cancellationToken)
    {
        var (_, folder) = await FindAsync(id, target, retryTime, cancellationToken);
        var reader = cursor > 0 && _exported is { } open && open.Manifest.Summary.Id == id && open.Folder.Location == folder.Location
            ? open
            : await BackupReader.OpenAsync(folder, id, cancellationToken);
        var page = await RecordPage.ReadAsync(reader, keyspace, prefix, cursor, cancellationToken);
        _exported = page.Next is null ? null : reader;
        return page;
    }

    /// <summary>Checks the schedule of a target in the background. If that fails, the periodic check repeats it.</summary>
    public void CheckScheduleSoon(string target)
    {
        // The check is queued before this method returns, so that it precedes the caller's next request.
        if (!Environment.Work.IsStopping && Schedules?.CheckAsync(target, TimeSpan.Zero) is { } check)
        {
            Environment.Work.Run("backup-schedule-update", () => check.WaitAsync(Environment.Work.Stopping));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Exports.DisposeAsync();
        await Operations.DisposeAsync();
    }

    private StoreFolder Folder(string? target, StoreId store, TimeSpan retryTime) =>
        new(Target(target, retryTime), store, Keys) { MemoryBytes = Memory.LimitBytes };
}
