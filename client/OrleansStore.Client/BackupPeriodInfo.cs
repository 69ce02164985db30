using OrleansStore.Contract;

namespace OrleansStore.Client;

/// <summary>An unbroken series of frequent, intact backups. It ends with the <see cref="BackupInfo"/> that has it. Immutable.</summary>
public sealed class BackupPeriodInfo
{
    private readonly BackupPeriodEntry _entry;

    internal BackupPeriodInfo(BackupPeriodEntry entry) => _entry = entry;

    /// <summary>The id of the oldest backup.</summary>
    public string FirstId => _entry.First;

    /// <summary>The instant that the oldest backup shows.</summary>
    public DateTimeOffset From => DateTimeOffset.FromUnixTimeMilliseconds(_entry.From.UnixMilliseconds);

    /// <summary>The number of backups, including the newest one.</summary>
    public int Count => _entry.Count;

    /// <summary>The usual time between two backups.</summary>
    public TimeSpan Every => _entry.Every;

    /// <summary>The bytes that all of the backups added to the target.</summary>
    public long WrittenBytes => _entry.WrittenBytes;
}
