using OrleansStore.Contract;

namespace OrleansStore.Client;

/// <summary>Describes a backup. If its manifest cannot be read, the counts are 0 and <see cref="Damage"/> says why. Immutable.</summary>
public sealed class BackupInfo
{
    private readonly BackupEntry _entry;

    internal BackupInfo(BackupEntry entry) => _entry = entry;

    /// <summary>The id, for example <c>20261227T054600Z-3f9a1c2e-17</c>.</summary>
    public string Id => _entry.Id;

    /// <summary>The name of the target that has it.</summary>
    public string Target => _entry.Target;

    /// <summary>Whether it was taken from this store. A target can also have the backups of other stores.</summary>
    public bool IsOwn => _entry.Own;

    /// <summary>The instant that it shows.</summary>
    public DateTimeOffset Time => DateTimeOffset.FromUnixTimeMilliseconds(_entry.Time.UnixMilliseconds);

    /// <summary>False for a rescue, whose buckets show different instants.</summary>
    public bool IsConsistent => _entry.Consistent;

    /// <summary>Whether it lacks files or keyspaces that could not be read.</summary>
    public bool IsPartial => _entry.Omissions > 0;

    /// <summary>Whether it is encrypted.</summary>
    public bool IsEncrypted => _entry.Encrypted;

    /// <summary>The names of its keyspaces.</summary>
    public IReadOnlyList<string> Keyspaces => _entry.Keyspaces;

    /// <summary>The number of its records, including those of files, users and roles.</summary>
    public long Records => _entry.Records;

    /// <summary>Its size in the target, including what it shares with other backups.</summary>
    public long StoredBytes => _entry.StoredBytes;

    /// <summary>The bytes that it added to the target.</summary>
    public long WrittenBytes => _entry.WrittenBytes;

    /// <summary>The time at which it last passed verification; null if it never did.</summary>
    public DateTimeOffset? Verified => _entry.Verified is { } time ? DateTimeOffset.FromUnixTimeMilliseconds(time.UnixMilliseconds) : null;

    /// <summary>The error of its manifest or of its last verification; null if no damage is known.</summary>
    public string? Damage => _entry.Damage;

    /// <summary>In the result of <see cref="StoreBackups.ListPeriodsAsync"/>, the period that ends with this backup; null if it stands alone.</summary>
    public BackupPeriodInfo? Period => _entry.Period is { } period ? new BackupPeriodInfo(period) : null;
}
