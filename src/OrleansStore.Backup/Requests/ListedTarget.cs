using OrleansStore.Archive.Reading;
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

    /// <summary>The reason why scheduled backups currently fail in this datacenter.</summary>
    public string? LastError { get; init; }

    /// <summary>The reason why the target could not be listed completely.</summary>
    public string? Error { get; init; }
}
