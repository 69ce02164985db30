using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Writing;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Schedules;
using OrleansStore.Service;

namespace OrleansStore.Backup.Rescues;

/// <summary>Starts to save what the surviving datacenters have.</summary>
/// <param name="target">The target to write to; null for the only one. A dry run needs none.</param>
/// <param name="fillFrom">A backup of this store for the buckets without a survivor; null for none.</param>
/// <param name="isDryRun">Whether to report only.</param>
internal sealed class RescueRequest(string? target, BackupId? fillFrom, bool isDryRun) : BackupRequest<OperationStatus>
{
    /// <inheritdoc cref="BackupSpec.AllowsPlaintext"/>
    public bool AllowsPlaintext { get; init; }

    /// <inheritdoc cref="BackupSpec.IsNewTarget"/>
    public bool IsNewTarget { get; init; }

    public override string OperationName => "rescue";

    public override string? ChangeDescription => isDryRun ? null : $"rescue of the surviving buckets{(fillFrom is null ? null : $", filled from {fillFrom}")}";

    protected override async Task<OperationStatus> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken)
    {
        var (store, name) = (service.StoreId, isDryRun && target is null ? null : service.NameOf(target));
        var filling = fillFrom is { } id ? await service.OpenAsync(id, target: null, RetryTime, cancellationToken) : null;
        if (filling is not null && filling.Manifest.Summary.Store != store)
        {
            throw new StoreException(ErrorCode.BadRequest, $"The backup {fillFrom} belongs to another store, so it cannot fill in buckets of this one.");
        }

        return service.Operations.Start("rescue", name, backup: null, (operation, stopping) =>
            new RescueRun(Router, filling?.Through(service.ForReading(filling.Folder, operation)))
                .RunAsync(operation, isDryRun ? null : token => StartAsync(service.ForReading(service.Folder(name), operation), token), stopping));

        async Task<BackupWriter> StartAsync(StoreFolder folder, CancellationToken token)
        {
            await (IsNewTarget ? Task.CompletedTask : service.Guard.CheckForRescueAsync(folder, token));
            await (AllowsPlaintext ? Task.CompletedTask : TargetGuard.RequireKeyAsync(folder, token));
            var excluded = await BackupSchedule.ReadExcludedAsync(folder, token);
            var writer = await BackupWriter.StartAsync(folder, BackupId.ForRescue(store, service.Time.GetUtcNow()), token);
            writer.Excluded = excluded;
            return writer;
        }
    }
}
