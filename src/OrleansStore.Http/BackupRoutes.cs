using Microsoft.AspNetCore.Builder;
using OrleansStore.Contract;
using OrleansStore.Http.Backups;
using OrleansStore.Http.OpenApi;
using OrleansStore.Http.Routing;
using static OrleansStore.Http.Problems.ProblemTypes;

namespace OrleansStore.Http;

/// <summary>The routes of backups, schedules and long operations, with the metadata of the OpenAPI document.</summary>
internal static class BackupRoutes
{
    private static readonly ApiParameter Id = new("id", "The id of the backup.", ApiLocation.Path);
    private static readonly ApiParameter Target = new("target", "The name of the target. It can be left out if there is only one.") { Problems = [NotFound] };
    private static readonly ApiParameter AnyTarget = Target with { Description = "The name of a target. By default, all targets are read." };
    private static readonly ApiParameter AllowPlaintext = ApiParameter.Flag("allow-plaintext", "Writes without a key among encrypted backups.");
    private static readonly ApiParameter NewTarget = ApiParameter.Flag("new-target", "Accepts that the earlier backups have vanished from the target.");

    public static void Map(RouteGroup api)
    {
        api.Get("/v1/backups", "listBackups", BackupHandler.ListAsync, "Lists the backup targets and the backups in them.")
            .With(AnyTarget, ApiParameter.Number("limit", $"The most backups of each target, up to {BackupHandler.MaxLimit}. Default: 100.", minimum: 1))
            .With(ApiParameter.Flag("fold", "Lists only the newest backup of each period of frequent ones, with the member `period`."))
            .Returns<BackupsAnswer>();
        api.Get("/v1/backups/status", "getBackupStatus", BackupHandler.GetStatusAsync, "Shows the age of the newest restorable backup of each target.")
            .Returns<BackupStatusAnswer>();
        api.Get("/v1/backups/find", "findBackup", BackupHandler.FindAsync, "Shows the backup that a restore to a time would use.")
            .With(new("at", "The time, such as `2027-01-05T14:31:00Z`.") { IsRequired = true }, AnyTarget)
            .With(new ApiParameter("keyspace", "The keyspace that the backup must have. By default, it must have the whole store."))
            .Returns<BackupEntry>().Fails(PreconditionFailed, BackupDamaged);
        api.Post("/v1/backups", "createBackup", BackupHandler.CreateAsync, "Starts a backup of all keyspaces.")
            .With(Target, new("exclude", "At most 50 keyspaces to leave out, separated by commas."), AllowPlaintext)
            .With(NewTarget, ApiParameter.Flag("full", "Writes everything again, and uses no object of an earlier backup."))
            .StartsOperation();
        api.Get("/v1/backups/{id}", "getBackup", BackupHandler.GetAsync, "Shows a backup and its keyspaces.")
            .With(Id, AnyTarget).Returns<BackupAnswer>().Fails(BackupDamaged);
        api.Delete("/v1/backups/{id}", "deleteBackup", BackupHandler.DeleteAsync, "Starts to delete a backup. The newest one cannot be deleted.")
            .With(Id, AnyTarget).StartsOperation().Fails(Unsafe);
        api.Post("/v1/backups/{id}/verify", "verifyBackup", BackupHandler.VerifyAsync, "Starts to read and check all of a backup.")
            .With(Id, AnyTarget).StartsOperation();
        api.Get("/v1/backups/{id}/records", "readBackup", BackupHandler.ReadRecordsAsync, "Reads a page of the records in a backup.")
            .With(Id, AnyTarget, new("keyspace", "The keyspace. Default: `default`."), new("prefix", "The prefix of the keys, percent-encoded."))
            .With(ApiParameter.Number("cursor", "The member `next` of the previous page.", minimum: 0))
            .Returns<BackupRecordsAnswer>().Fails(BackupDamaged);
        api.Post("/v1/backups/prune", "pruneBackups", BackupHandler.PruneAsync, "Starts to delete the backups that the retention does not keep.")
            .With(Target, new("keep", "The retention, such as `24h,14d,8w`. Default: that of the schedule."))
            .With(ApiParameter.Flag("dry-run", "Only reports what would be deleted."))
            .With(ApiParameter.Flag("trust-clock", "Also counts the long gaps between backups towards their age."))
            .StartsOperation().Fails(BackupDamaged);

        var target = Target with { Description = "The name of the target.", In = ApiLocation.Path, IsRequired = true };
        api.Put("/v1/backup-schedules/{target}", "putBackupSchedule", BackupHandler.PutScheduleAsync, "Sets the schedule of a target.")
            .With(target).Body(typeof(BackupScheduleBody)).Returns<BackupScheduleBody>().Fails(Unsafe);
        api.Delete("/v1/backup-schedules/{target}", "deleteBackupSchedule", BackupHandler.DeleteScheduleAsync, "Turns the schedule of a target off.")
            .With(target).Returns(204, "The target has no schedule.").Fails(Unsafe);

        api.Post("/v1/restores", "restoreBackup", RestoreHandler.RestoreAsync, "Starts a restore, or continues one that was interrupted.")
            .Body(typeof(RestoreBody)).StartsOperation().Fails(NotFound, PreconditionFailed, BackupDamaged);
        api.Delete("/v1/restores", "abortRestores", RestoreHandler.AbortAsync, "Starts to give up all unfinished restores.").StartsOperation();
        api.Post("/v1/backups/rescue", "rescueSurvivors", RestoreHandler.RescueAsync, "Starts to save what is left of a store that has lost its majority.")
            .With(Target, new("fill-from", "The id of a backup for the buckets that have no survivor."), AllowPlaintext, NewTarget)
            .With(ApiParameter.Flag("dry-run", "Only reports what would be saved and what may be lost."))
            .StartsOperation().Fails(BackupDamaged);

        api.Get("/v1/backup-operations", "listBackupOperations", OperationAnswers.ListAsync, "Lists the running and recent operations of this process.")
            .Returns<OperationsAnswer>();
        api.Get("/v1/backup-operations/{id}", "getBackupOperation", OperationAnswers.GetAsync, "Shows an operation that this process has started.")
            .With(new("id", "The id of the operation.", ApiLocation.Path), new("wait", "How long to wait for its end, such as `2s`; at most half the timeout."))
            .Returns<OperationAnswer>().Fails(NotFound);
        api.Delete("/v1/backup-operations/{id}", "cancelBackupOperation", OperationAnswers.CancelAsync, "Cancels an operation that this process runs.")
            .With(new ApiParameter("id", "The id of the operation.", ApiLocation.Path)).Returns<OperationAnswer>().Fails(NotFound);
    }

    public static void MapExports(RouteGroup each)
    {
        var id = new ApiParameter("id", "The id of the export.", ApiLocation.Path);
        ApiParameter[] range =
        [
            new("prefix", "The prefix of the keys, percent-encoded."), new("start", "The first key, percent-encoded."),
            new("end", "The key after the last one, percent-encoded."),
        ];
        each.Post("/v1/exports", "openExport", ExportHandler.OpenAsync, "Fixes an instant at which all keyspaces can be read through this server.")
            .With(range).Returns<ExportAnswer>().Fails(Throttled);
        each.Get("/v1/exports/{id}", "summarizeExport", ExportHandler.SummarizeAsync, "Shows what a range of keys had at that instant.")
            .With([id, .. range]).Returns<ExportSummaryAnswer>().Fails(NotFound);
        each.Get("/v1/exports/{id}/records", "readExport", ExportHandler.ReadAsync, "Reads a page of one bucket at that instant.")
            .With([id, .. range, ApiParameter.Number("bucket", "A number below `buckets`. Without it, the request only keeps the export open.", minimum: 0)])
            .With(ApiParameter.Flag("fronts", "Reads the records that the Consul front keeps for itself."))
            .Returns<ExportRecordsAnswer>().Fails(NotFound);
        each.Delete("/v1/exports/{id}", "closeExport", ExportHandler.CloseAsync, "Ends an export. It also ends after two minutes without a request.")
            .With([id, .. range]).Returns(204, "It has ended.").Fails(NotFound);
    }

    /// <summary>Declares the answer of a route that starts a long operation.</summary>
    public static IEndpointConventionBuilder StartsOperation(this IEndpointConventionBuilder endpoint) => endpoint
        .With(new ApiParameter("Location", "The path of the operation.", ApiLocation.ResponseHeader))
        .Returns<OperationAnswer>(202, "The operation has started.").Fails(Throttled);
}
