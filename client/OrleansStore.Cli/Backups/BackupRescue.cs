using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Client.Http.Requests;

namespace OrleansStore.Cli.Backups;

/// <summary><c>ostore backup rescue</c>: says what may be lost, and then saves the survivors.</summary>
internal static class BackupRescue
{
    // A dry run ends with one such note for each bucket.
    private const string BucketNote = "Bucket ";

    public static async Task<ExitCode> RunAsync(
        CliSession session, string? target, string? fillFrom, bool isDryRun, bool allowsPlaintext, bool isNewTarget, CancellationToken cancellationToken)
    {
        if (isDryRun || session.IsJson)
        {
            return OperationProgress.Write(session, await RescueAsync(isDryRun));
        }

        var report = (await RescueAsync(reportsOnly: true)).Notes.TakeWhile(static note => !note.StartsWith(BucketNote, StringComparison.Ordinal)).ToList();
        report.ForEach(session.Notify);
        var done = await RescueAsync(reportsOnly: false);
        done.Notes.Except(report).ToList().ForEach(session.Notify);
        session.WriteLines([done.Backup!]);
        session.Flush();
        session.Notify($"The survivors are saved. Start a new store, and run there: ostore restore {done.Backup}");
        return ExitCode.Ok;

        async Task<StoreOperation> RescueAsync(bool reportsOnly) => await OperationProgress.FollowAsync(
            session,
            await session.Connection.Backups.RunAsync(BackupCalls.Rescue(target, fillFrom, reportsOnly, allowsPlaintext, isNewTarget), cancellationToken),
            cancellationToken);
    }
}
