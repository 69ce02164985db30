using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Requests;
using OrleansStore.Service;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Backup.Restores;

/// <summary>Starts or resumes a restore. The refusals that need only the manifest are thrown at once; all others fail the operation.</summary>
internal sealed class RestoreRequest(RestoreSpec spec) : BackupRequest<OperationStatus>
{
    /// <summary>The time for which the backup was chosen, if the caller named no id.</summary>
    public WallTime? At { get; init; }

    public override string OperationName => "restore";

    public override string ChangeDescription =>
        $"restore of {(spec.Keyspace is null ? "all keyspaces" : $"keyspace {spec.Keyspace}")} from backup {spec.Backup}"
        + (spec.As is null ? string.Empty : $" as {spec.As}")
        + (spec.Prefix.IsEmpty ? string.Empty : ", only a prefix")
        + (spec.SkipsDamaged ? ", skipping damage" : string.Empty)
        + (spec.Replaces ? ", replacing" : string.Empty)
        + (spec.WithCredentials ? ", with credentials" : string.Empty);

    public override void RequireEntry(AccessCheck access) => access.Admin();

    public override ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        RestorePlan.Validate(spec);
        return default;
    }

    public override void RequireAccess(AccessCheck access)
    {
        access.Admin();
        if (spec.WithCredentials)
        {
            // Otherwise any caller could bring a revoked administrator's token back while the mode is off.
            access.Administer();
        }
    }

    protected override async Task<OperationStatus> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken)
    {
        var (target, folder) = await service.FindAsync(spec.Backup, spec.Target, RetryTime, cancellationToken);
        var reader = await BackupReader.OpenAsync(folder, spec.Backup, cancellationToken);
        await new RestoreRun(Router, reader, spec).PlanAsync(cancellationToken);
        return service.Operations.Start("restore", target, spec.Backup, (operation, stopping) =>
        {
            if (At is { } time)
            {
                operation.AddNote($"The backup for {time} is {spec.Backup}, taken at {new WallTime(reader.Manifest.Summary.Time.ToUnixTimeMilliseconds())}.");
            }

            if (!reader.Manifest.Summary.HasCut)
            {
                operation.AddNote($"This backup is a rescue, so it may not show one instant. 'ostore backup show {spec.Backup}' says what it may lack.");
            }

            if (reader.Manifest.Summary is { IsPartial: true } or { Excluded: not null })
            {
                operation.AddNote($"This backup does not have the whole store. 'ostore backup show {spec.Backup}' says what it lacks.");
            }

            // Only this store could prune the backup while it is read.
            operation.Step = "waiting";
            var run = new RestoreRun(Router, reader.Through(service.ForReading(folder, operation)), spec);
            return reader.Manifest.Summary.Store == service.StoreId
                ? BackupPin.RunAsync(
                    service, target, service.ForWriting(folder, operation), spec.Backup, operation, token => run.RunAsync(operation, token), stopping)
                : run.RunAsync(operation, stopping);
        });
    }
}

/// <summary>Starts to give up all unfinished restores. One that is still running then fails.</summary>
internal sealed class AbortRestoresRequest : BackupRequest<OperationStatus>
{
    public override string OperationName => "abort-restores";

    public override string ChangeDescription => "abort of all restores";

    protected override Task<OperationStatus> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken) =>
        Task.FromResult(service.Operations.Start(
            "restore-abort", target: null, backup: null, (operation, stopping) => new RestoreAbort(Router).RunAsync(operation.AddNote, stopping)));
}
