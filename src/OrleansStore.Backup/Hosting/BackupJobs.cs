using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Archive.Reading;
using OrleansStore.Archive.Writing;
using OrleansStore.Backup.Operations;
using OrleansStore.Storage.Space;

namespace OrleansStore.Backup.Hosting;

/// <summary>The steps of operations on one folder. Requests and schedules share them.</summary>
internal sealed class BackupJobs(BackupEnvironment environment, StoreFolder folder, RunningOperation operation)
{
    public async Task<BackupId> CreateAsync(RunnerLock held, CancellationToken cancellationToken)
    {
        var id = BackupId.Create(folder.Store, environment.Time.GetUtcNow(), held.FencingToken);
        (operation.Backup, operation.Step) = (id, "copying");
        var writer = await BackupWriter.StartAsync(folder, id, cancellationToken);
        try
        {
            await held.ConfirmAsync(cancellationToken);
            operation.FollowRecords(() => writer.Records);
            await environment.CopyAsync(writer, cancellationToken);
            var manifest = await writer.CommitAsync(cancellationToken);
            var summary = manifest.Summary;
            operation.AddNote($"The backup takes {ByteText.Of(summary.StoredBytes)}, of which this run wrote {ByteText.Of(summary.WrittenBytes)}.");
            AddNotes(manifest.Notes);
            return id;
        }
        catch (StoreException)
        {
            await AbandonAsync(writer, cancellationToken);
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
            folder, id, environment.Time, (done, total) => (operation.Records, operation.TotalRecords) = (done, total), cancellationToken);
        AddNotes(warning is null ? [] : [warning]);
    }

    public async Task PruneAsync(RunnerLock held, Retention retention, bool isDryRun, CancellationToken cancellationToken)
    {
        operation.Step = "pruning";
        Report(await new Pruner(folder, held.ConfirmAsync).PruneAsync(retention, environment.Time.GetUtcNow(), isDryRun, cancellationToken), isDryRun);
    }

    public async Task DeleteAsync(RunnerLock held, BackupId id, CancellationToken cancellationToken)
    {
        operation.Step = "deleting";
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

    private async Task AbandonAsync(BackupWriter writer, CancellationToken cancellationToken)
    {
        try
        {
            await writer.AbandonAsync(cancellationToken);
        }
        catch (StoreException failure)
        {
            operation.AddNote($"The objects of this run stay until they are pruned. {failure.Message}");
        }
    }
}
