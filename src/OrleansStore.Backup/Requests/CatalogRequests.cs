using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Schedules;
using OrleansStore.Service;

namespace OrleansStore.Backup.Requests;

/// <summary>Lists the targets of this process, each with its newest backups.</summary>
/// <param name="target">The only target to list; null for all.</param>
/// <param name="limit">The largest number of backups of each target.</param>
internal sealed class ListBackupsRequest(string? target, int limit) : BackupRequest<IReadOnlyList<ListedTarget>>
{
    public override string OperationName => "list-backups";

    protected override async Task<IReadOnlyList<ListedTarget>> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken)
    {
        // A target that hangs gets an error of its own, before the request as a whole times out.
        using var timeout = new CancellationTokenSource(context.Timeout > TimeSpan.Zero ? context.Timeout * 0.8 : context.Timeout, service.Time);
        return await Task.WhenAll((target is null ? service.TargetNames : [service.NameOf(target)]).Select(name => ListAsync(service, name, timeout.Token)));
    }

    private async Task<ListedTarget> ListAsync(BackupService service, string name, CancellationToken timeout)
    {
        var folder = service.Folder(name);
        var listed = new ListedTarget(name, folder.Location, folder.Store);
        try
        {
            var (backups, hasMore) = await BackupCatalog.ListAsync(service.Target(name), limit, timeout);
            listed = listed with { Backups = backups, HasMore = hasMore };
            var contents = await TargetContents.ReadAsync(folder, timeout);
            listed = listed with { Schedule = contents.Schedule, NextDue = contents.Schedule?.NextDue(contents.Newest, service.Time.GetUtcNow()) };
            return listed with { LastError = service.Schedules is { } schedules ? await schedules.GetErrorAsync(name).WaitAsync(timeout) : null };
        }
        catch (StoreException failure)
        {
            // The other targets are still listed.
            return listed with { Error = failure.Message };
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return listed with { Error = $"The backup target {folder.Location} did not answer within the timeout of the request." };
        }
    }
}

/// <summary>Returns the manifest of a backup.</summary>
internal sealed class GetBackupRequest(BackupId id, string? target) : BackupRequest<(string Target, bool IsOwn, ListedBackup Backup, BackupManifest Manifest)>
{
    public override string OperationName => "get-backup";

    protected override async Task<(string Target, bool IsOwn, ListedBackup Backup, BackupManifest Manifest)> RunAsync(
        BackupService service, RequestContext context, CancellationToken cancellationToken)
    {
        var (name, folder) = await service.FindAsync(id, target, cancellationToken);
        var reader = await BackupReader.OpenAsync(folder, id, cancellationToken);
        return (name, folder.Store == service.StoreId, await BackupCatalog.DescribeAsync(reader, cancellationToken), reader.Manifest);
    }
}

/// <summary>Returns a page of the records in a backup. The first page is reported to the audit log.</summary>
internal sealed class ReadBackupRequest(BackupId id, string? target, string keyspace, ReadOnlyMemory<byte> prefix, int cursor) : BackupRequest<RecordPage>
{
    public override string OperationName => "read-backup";

    public override string? ChangeDescription => cursor == 0 ? $"export of backup {id}" : null;

    protected override Task<RecordPage> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken) =>
        service.ReadPageAsync(id, target, keyspace, prefix, cursor, cancellationToken);
}
