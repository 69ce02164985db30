using OrleansStore.Contract;

namespace OrleansStore.Client;

/// <summary>The backup targets of a datacenter, and the backups in them. Immutable.</summary>
public sealed class BackupList
{
    internal BackupList(BackupsAnswer answer)
    {
        Targets = [.. answer.Targets.Select(static target => new BackupTargetInfo(target))];
        Backups = [.. answer.Backups.Select(static backup => new BackupInfo(backup))];
        HasMore = answer.More;
    }

    /// <summary>The targets, by name. One that has an <see cref="BackupTargetInfo.Error"/> may have backups that are not listed.</summary>
    public IReadOnlyList<BackupTargetInfo> Targets { get; }

    /// <summary>The backups, newest first.</summary>
    public IReadOnlyList<BackupInfo> Backups { get; }

    /// <summary>Whether a target has more backups than the limit.</summary>
    public bool HasMore { get; }
}
