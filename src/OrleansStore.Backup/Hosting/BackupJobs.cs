using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Objects;
using OrleansStore.Archive.Pruning;
using OrleansStore.Archive.Reading;
using OrleansStore.Archive.Writing;
using OrleansStore.Backup.Operations;
using OrleansStore.Storage.Space;

namespace OrleansStore.Backup.Hosting;

/// <summary>The steps of operations on one folder. Requests and schedules share them.</summary>
internal sealed class BackupJobs(BackupService service, string target, StoreFolder found, RunningOperation operation)
{
    private readonly TargetMemory _memory = service.MemoryOf(target);

    /// <summary>The folder, for the calls of a backup.</summary>
    public StoreFolder Folder { get; } = service.ForWriting(found, operation);

    /// <inheritdoc cref="Pruner.OnlyAutomatic"/>
    public bool PrunesOnlyAutomatic { get; init; }

    /// <summary>Returns the error with which the run of a partial backup ends.</summary>
    public static StoreException PartialFailure(BackupSummary backup) => new(
        ErrorCode.BackupDamaged,
        $"Backup {backup.Id} is partial: {backup.Omissions} of the files or keyspaces could not be read. " +
        $"Everything else is saved, and --skip-damaged restores it. 'ostore backup show {backup.Id}' names what it lacks.");

    /// <summary>Makes a backup, which may be partial. Without the lock it is stored like a rescue, so that it shares no object with other runs.</summary>
    public async Task<BackupSummary> CreateAsync(RunnerLock held, BackupSpec spec, CancellationToken cancellationToken)
    {
        operation.Step = "checking";
        RequireRightClock();

        // A run that continues the previous one of this process knows the state of the target.
        var (folder, newest) = (Folder, _memory.TakeCommitted() is { } last && last.Summary.Id == spec.Newest && held.IsHeld ? last : null);
        await (spec.IsNewTarget || newest is not null ? Task.CompletedTask : service.Guard.CheckAsync(folder, cancellationToken));
        await (spec.AllowsPlaintext || newest is not null ? Task.CompletedTask : TargetGuard.RequireKeyAsync(folder, cancellationToken));
        var now = service.Time.GetUtcNow();
        var id = held.IsHeld ? BackupId.Create(folder.Store, now, held.FencingToken) : BackupId.ForRescue(folder.Store, now);
        var options = new RunOptions
        {
            MaxResumedObjects = service.Environment.MaxResumedObjects,
            CheckedBytes = spec.IsFrequent ? null : _memory.ChooseCheckedBytes(),
            IsFull = spec.IsFull,
            Finding = _memory.Finding,
            Unreadable = _memory.Unreadable,
            Newest = newest,
            HasLockAsync = newest is null ? null : held.IsStillHeldAsync,
            IsFrequent = spec.IsFrequent && held.IsHeld,
            IsAutomatic = spec.IsAutomatic,
            Runner = spec.Runner,
        };
        var writer = await BackupWriter.StartAsync(folder, id, options, cancellationToken);
        (operation.Backup, operation.Step, writer.Excluded) = (id, "copying", spec.Excluded);
        if (!held.IsHeld)
        {
            writer.AddNote("The store was too full to grant a lock, so this backup is stored as a rescue and is never pruned. It does show one instant.");
        }

        try
        {
            await (held.IsHeld ? held.ConfirmAsync(cancellationToken) : Task.CompletedTask);
            operation.FollowRecords(() => writer.Records);
            await service.Environment.CopyAsync(writer, cancellationToken);
            writer.Ended = service.Time.GetUtcNow();
            RequireRightClock();
            var manifest = await writer.CommitAsync(cancellationToken);
            _memory.NoteCommitted(manifest, options);
            var summary = manifest.Summary;
            operation.AddNote($"The backup takes {ByteText.Of(summary.StoredBytes)}, of which this run wrote {ByteText.Of(summary.WrittenBytes)}.");
            AddNotes(writer.ResumedBytes > 0 ? [$"It uses {ByteText.Of(writer.ResumedBytes)} that unfinished runs had saved."] : []);
            AddNotes(summary.Excluded is { } excluded ? [$"It excludes {string.Join(", ", excluded)}."] : []);
            AddNotes(manifest.Notes);
            await (held.IsHeld && newest is null ? service.Guard.CheckAsync(folder, cancellationToken) : Task.CompletedTask);
            return summary;
        }
        catch (StoreException failure)
        {
            // A layer reads the chunks of the previous backup, and the next run must not need them.
            NoteIfUnreadable(failure, id);
            await CleanUpAsync(failure.Code == ErrorCode.DiskFull || id.IsRescue ? writer.AbandonAsync : writer.SuspendAsync, cancellationToken);
            throw;
        }
        finally
        {
            operation.FollowRecords(null);
        }
    }

    public async Task VerifyAsync(BackupId id, CancellationToken cancellationToken)
    {
        (operation.Step, operation.Records) = ("verifying", 0);
        try
        {
            var warning = await BackupCatalog.VerifyAsync(
                service.ForReading(found, operation), id, service.Time, (done, total) => (operation.Records, operation.TotalRecords) = (done, total),
                cancellationToken);
            AddNotes(warning is null ? [] : [warning]);
        }
        catch (StoreException failure)
        {
            NoteIfUnreadable(failure, id);
            throw;
        }
    }

    /// <summary>Looks for lost objects of a backup, while other backups go on. The next one writes them again.</summary>
    /// <returns>Whether none is lost.</returns>
    public async Task<bool> CheckAsync(BackupId id, CancellationToken cancellationToken)
    {
        operation.Step = "checking";
        var manifest = await Folder.ReadManifestAsync(id, cancellationToken);
        var codec = ObjectCodec.ForReading(manifest.Summary, Folder.Keys);
        var check = await ParentCheck.RunAsync(Folder, manifest, codec, RunOptions.MaxCheckedBytes, cancellationToken);

        // The objects of a backup that was deleted meanwhile are not lost.
        if (check.Lost.Count > 0 && await Folder.ExistsAsync($"{Area.Manifests}/{id}", cancellationToken))
        {
            _memory.Finding = check;
            operation.AddNote(check.Describe());
        }

        return check.Lost.Count == 0;
    }

    /// <param name="retention">The backups to keep.</param>
    /// <param name="every">The interval of the schedule, if there is one.</param>
    /// <param name="isDryRun">Whether to report only what would be deleted.</param>
    /// <param name="trustsClock">Whether gaps between the backups count towards their age.</param>
    /// <param name="cancellationToken">Ends the work.</param>
    public async Task<PruneResult> PruneAsync(Retention retention, TimeSpan? every, bool isDryRun, bool trustsClock, CancellationToken cancellationToken)
    {
        operation.Step = "pruning";
        RequireRightClock();
        var result = await CreatePruner(every, trustsClock).PruneAsync(retention, service.Time.GetUtcNow(), isDryRun, cancellationToken);
        Report(result, isDryRun);
        return result;
    }

    public async Task DeleteAsync(BackupId id, CancellationToken cancellationToken)
    {
        operation.Step = "deleting";
        Report(await CreatePruner(every: null, trustsClock: false).DeleteAsync(id, cancellationToken), isDryRun: false);
    }

    private void NoteIfUnreadable(StoreException failure, BackupId backup)
    {
        if (failure.InnerException is UnreadableObjectException && found.Store == service.StoreId)
        {
            _memory.NoteUnreadable(backup);
        }
    }

    private void RequireRightClock()
    {
        if (service.ClockError is { } error)
        {
            throw error;
        }
    }

    private Pruner CreatePruner(TimeSpan? every, bool trustsClock) => new(service.ForPruning(found, operation), RunLockedAsync)
    {
        Summaries = _memory.Summaries,
        Every = every,
        OnlyAutomatic = PrunesOnlyAutomatic,
        TrustsClock = trustsClock,
        IsPinHeldAsync = (pin, token) => BackupPin.IsHeldAsync(service, pin, token),

        // The mark of a restore by prefix has a suffix after the id.
        IsBeingRestored = id => service.Environment.ReadTopology().Restores.Any(mark => mark.Backup.Split('~')[0] == id.ToString()),
    };

    private Task RunLockedAsync(Func<CancellationToken, Task> step, CancellationToken cancellationToken) => service.LockOf(target).RunAsync(
        async (held, token) =>
        {
            await (held.IsHeld ? Task.CompletedTask : held.ConfirmAsync(token));
            await step(token);
            await held.ConfirmAsync(token);
        },
        cancellationToken);

    private void Report(PruneResult result, bool isDryRun)
    {
        var backups = result.Backups.Count == 1 ? "1 backup" : $"{result.Backups.Count} backups";
        AddNotes(result.Doubt is null ? [] : [result.Doubt]);
        operation.AddNote(isDryRun ? $"Pruning would delete {backups}." : $"Deleted {backups}, and {result.Objects} objects that no backup needs.");
        AddNotes([.. result.Notes, .. result.Backups.Select(id => isDryRun ? $"Would delete {id}." : $"Deleted {id}.")]);
    }

    private void AddNotes(IEnumerable<string> notes)
    {
        foreach (var note in notes)
        {
            operation.AddNote(note);
        }
    }

    private async Task CleanUpAsync(Func<CancellationToken, Task> cleanUp, CancellationToken cancellationToken)
    {
        try
        {
            await cleanUp(cancellationToken);
        }
        catch (StoreException failure)
        {
            operation.AddNote($"The objects of this run stay until they are reused or pruned. {failure.Message}");
        }
    }
}
