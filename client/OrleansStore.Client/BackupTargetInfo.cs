using OrleansStore.Contract;

namespace OrleansStore.Client;

/// <summary>Describes a place that stores backups. Immutable.</summary>
public sealed class BackupTargetInfo
{
    private readonly BackupTargetEntry _entry;

    internal BackupTargetInfo(BackupTargetEntry entry) => _entry = entry;

    /// <summary>Its name in the server's settings.</summary>
    public string Name => _entry.Name;

    /// <summary>Its folder or bucket.</summary>
    public string Location => _entry.Location;

    /// <summary>The time between two scheduled backups; null without a schedule.</summary>
    public TimeSpan? Every => _entry.Schedule?.Every;

    /// <summary>The retention of the schedule, such as <c>24h,14d,8w</c>; null without a schedule.</summary>
    public string? Keep => _entry.Schedule?.Keep;

    /// <summary>The age of this store's newest backup that is neither partial nor damaged, when the list was made; null if there is none.</summary>
    public TimeSpan? RestorableAge => _entry.Restorable is { } backup ? TimeSpan.FromSeconds(backup.AgeSeconds) : null;

    /// <summary>The keyspaces whose buckets are repeatedly copied whole, because their history is too short for the schedule.</summary>
    public IReadOnlyList<string> ShortHistory => _entry.Restorable?.ShortHistory ?? [];

    /// <summary>The reason why the target cannot be listed, or why its scheduled backups fail; null if all is well.</summary>
    public string? Error => _entry.Error ?? _entry.LastError;
}
