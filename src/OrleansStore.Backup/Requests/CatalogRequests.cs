using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Hosting;
using OrleansStore.Service;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Backup.Requests;

/// <summary>Lists the targets of this process, each with its newest backups.</summary>
/// <param name="target">The only target to list; null for all.</param>
/// <param name="limit">The largest number of backups of each target.</param>
/// <param name="isFolded">Whether a period of frequent backups is listed and counted as one.</param>
internal sealed class ListBackupsRequest(string? target, int limit, bool isFolded = false) : BackupRequest<IReadOnlyList<ListedTarget>>
{
    // A list of many backups needs a long timeout, but a target that does not answer at all must not delay the others for so long.
    private static readonly TimeSpan MaxFirstWait = TimeSpan.FromSeconds(8);

    public override string OperationName => "list-backups";

    protected override async Task<IReadOnlyList<ListedTarget>> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken)
    {
        // A target that hangs gets an error of its own, before the request as a whole times out.
        using var timeout = new CancellationTokenSource(context.Timeout > TimeSpan.Zero ? context.Timeout * 0.8 : context.Timeout, service.Time);
        return await Task.WhenAll((target is null ? service.TargetNames : [service.NameOf(target)]).Select(name => ListAsync(service, name, timeout.Token)));
    }

    private async Task<ListedTarget> ListAsync(BackupService service, string name, CancellationToken timeout)
    {
        // The backups come last, because a long folded list may use all the remaining time. A damaged schedule does not hide them.
        using var first = new CancellationTokenSource(MaxFirstWait, service.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(first.Token, timeout);
        var listed = await ListedTarget.ReadAsync(service, name, either.Token);
        if (listed.Error is not null && either.IsCancellationRequested)
        {
            return listed;
        }

        var asking = listed.TryAsync(
            async () => listed with { LastError = service.Schedules is { } schedules ? await schedules.GetErrorAsync(name).WaitAsync(timeout) : null },
            timeout);
        var found = await listed.TryAsync(
            async () =>
            {
                var (backups, hasMore) = await (isFolded
                    ? BackupCatalog.ListPeriodsAsync(service.Target(name), limit, timeout)
                    : BackupCatalog.ListAsync(service.Target(name), limit, timeout));
                return listed with { Backups = backups, HasMore = hasMore };
            },
            timeout);
        var asked = await asking;
        return found with { LastError = asked.LastError, Error = found.Error ?? asked.Error };
    }
}

/// <summary>Returns the schedule and the newest restorable backup of each target. It is part of the status, so it does not wait long for a target.</summary>
internal sealed class GetBackupStatusRequest : BackupRequest<IReadOnlyList<ListedTarget>>
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    public override string OperationName => "get-backup-status";

    public override void RequireAccess(AccessCheck access) => access.Monitor();

    protected override async Task<IReadOnlyList<ListedTarget>> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(
            context.Timeout > TimeSpan.Zero && context.Timeout * 0.8 < MaxWait ? context.Timeout * 0.8 : MaxWait, service.Time);
        return await Task.WhenAll(service.TargetNames.Select(name => ListedTarget.ReadAsync(service, name, timeout.Token)));
    }
}

/// <summary>Returns the manifest of a backup.</summary>
internal sealed class GetBackupRequest(BackupId id, string? target) : BackupRequest<(string Target, bool IsOwn, ListedBackup Backup, BackupManifest Manifest)>
{
    public override string OperationName => "get-backup";

    protected override async Task<(string Target, bool IsOwn, ListedBackup Backup, BackupManifest Manifest)> RunAsync(
        BackupService service, RequestContext context, CancellationToken cancellationToken)
    {
        var (name, folder) = await service.FindAsync(id, target, RetryTime, cancellationToken);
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
        service.ReadPageAsync(id, target, keyspace, prefix, cursor, RetryTime, cancellationToken);
}
