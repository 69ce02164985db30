using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Schedules;

namespace OrleansStore.Backup.Requests;

/// <summary>A target with its backups.</summary>
/// <param name="Name">Its name in the settings.</param>
/// <param name="Location">Its folder or bucket.</param>
/// <param name="Store">The id of this store. The target may also have backups of others.</param>
internal sealed record ListedTarget(string Name, string Location, StoreId Store)
{
    /// <summary>The newest backups, newest first.</summary>
    public IReadOnlyList<ListedBackup> Backups { get; init; } = [];

    public bool HasMore { get; init; }

    public BackupSchedule? Schedule { get; init; }

    public DateTimeOffset? NextDue { get; init; }

    /// <summary>The newest backup of this store that is neither partial nor damaged.</summary>
    public BackupSummary? Restorable { get; init; }

    /// <summary>The time at which <see cref="Restorable"/> was found.</summary>
    public DateTimeOffset ReadAt { get; init; }

    /// <summary>The reason why scheduled backups currently fail in this datacenter.</summary>
    public string? LastError { get; init; }

    /// <summary>The reason why expired backups are not pruned yet.</summary>
    public string? PruningWaits { get; init; }

    /// <summary>The reason why the target could not be listed completely.</summary>
    public string? Error { get; init; }

    /// <summary>Reads the schedule and the newest restorable backup of a target. A failure becomes its <see cref="Error"/>.</summary>
    public static Task<ListedTarget> ReadAsync(BackupService service, string name, CancellationToken timeout)
    {
        var folder = service.Folder(name);
        var listed = new ListedTarget(name, folder.Location, folder.Store);
        return listed.TryAsync(
            async () =>
            {
                var contents = await TargetContents.ReadAsync(folder, timeout).WaitAsync(timeout);
                var now = service.Time.GetUtcNow();
                return listed with
                {
                    Schedule = contents.Schedule,
                    NextDue = contents.NextDue(now),
                    Restorable = contents.Restorable,
                    ReadAt = now,
                    PruningWaits = contents.ExplainWaitingPruning(now),
                };
            },
            timeout);
    }

    /// <summary>Returns the result of a read, or this target with the error of the read, so that the other targets are still listed.</summary>
    public async Task<ListedTarget> TryAsync(Func<Task<ListedTarget>> read, CancellationToken timeout)
    {
        try
        {
            return await read();
        }
        catch (StoreException failure)
        {
            return this with { Error = failure.Message };
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return this with { Error = $"The backup target {Location} did not answer within the timeout of the request." };
        }
    }
}
