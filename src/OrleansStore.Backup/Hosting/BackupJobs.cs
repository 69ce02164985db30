using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Archive.Reading;
using OrleansStore.Archive.Writing;
using OrleansStore.Backup.Operations;
using OrleansStore.Storage.Space;

namespace OrleansStore.Backup.Hosting;

/// <summary>The steps of operations on one folder. Requests and schedules share them.</summary>
internal sealed class BackupJobs(BackupService service, StoreFolder folder, RunningOperation operation)
{
    /// <summary>Returns the error with which the run of a partial backup ends.</summary>
    public static StoreException PartialFailure(BackupSummary backup) => new(
        ErrorCode.BackupDamaged,
        $"Backup {backup.Id} is partial: {backup.Omissions} of the files or keyspaces could not be read. Everything else is saved and can be restored. " +
        $"'ostore backup show {backup.Id}' names what it lacks.");

    /// <summary>Makes a backup, which may be partial. Without the lock it is stored like a rescue, so that it shares no object with other runs.</summary>
    public async Task<BackupSummary> CreateAsync(RunnerLock held, BackupSpec spec, CancellationToken cancellationToken)
    {
        operation.Step = "checking";
        await (spec.IsNewTarget ? Task.CompletedTask : service.Guard.CheckAsync(folder, cancellationToken));
        await (spec.AllowsPlaintext ? Task.CompletedTask : TargetGuard.RequireKeyAsync(folder, cancellationToken));
        var now = service.Time.GetUtcNow();
        var id = held.IsHeld ? BackupId.Create(folder.Store, now, held.FencingToken) : BackupId.ForRescue(folder.Store, now);
        var options = new RunOptions
        {
            MaxResumedObjects = service.Environment.MaxResumedObjects,
            CheckedBytes = service.Upkeep.ChooseCheckedBytes(folder, spec.IsFrequent),
            IsFrequent = spec.IsFrequent && held.IsHeld,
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
            var manifest = await writer.CommitAsync(cancellationToken);
            if (options.CheckedBytes is not null)
            {
                service.Upkeep.NoteChecked(folder);
            }

            var summary = manifest.Summary;
            operation.AddNote($"The backup takes {ByteText.Of(summary.StoredBytes)}, of which this run wrote {ByteText.Of(summary.WrittenBytes)}.");
            AddNotes(writer.ResumedBytes > 0 ? [$"It uses {ByteText.Of(writer.ResumedBytes)} that unfinished runs had saved."] : []);
            AddNotes(manifest.Notes);
            await (held.IsHeld ? service.Guard.CheckAsync(folder, cancellationToken) : Task.CompletedTask);
            return summary;
        }
        catch (StoreException failure)
        {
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
        var warning = await BackupCatalog.VerifyAsync(
            folder, id, service.Time, (done, total) => (operation.Records, operation.TotalRecords) = (done, total), cancellationToken);
        AddNotes(warning is null ? [] : [warning]);
    }

    public async Task PruneAsync(RunnerLock held, Retention retention, bool isDryRun, CancellationToken cancellationToken)
    {
        operation.Step = "pruning";
        await held.ConfirmAsync(cancellationToken);
        Report(await new Pruner(folder, held.ConfirmAsync).PruneAsync(retention, service.Time.GetUtcNow(), isDryRun, cancellationToken), isDryRun);
    }

    public async Task DeleteAsync(RunnerLock held, BackupId id, CancellationToken cancellationToken)
    {
        operation.Step = "deleting";
        await held.ConfirmAsync(cancellationToken);
        Report(await new Pruner(folder, held.ConfirmAsync).DeleteAsync(id, cancellationToken), isDryRun: false);
    }

    private void Report(PruneResult result, bool isDryRun)
    {
        var backups = result.Backups.Count == 1 ? "1 backup" : $"{result.Backups.Count} backups";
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
