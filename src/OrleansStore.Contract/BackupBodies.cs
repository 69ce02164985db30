namespace OrleansStore.Contract;

/// <summary>The backup targets of the process that answers, and the backups in them.</summary>
/// <param name="Targets">The targets, by name.</param>
/// <param name="Backups">The backups, newest first.</param>
/// <param name="More">Whether a target has more backups than the limit.</param>
internal sealed record BackupsAnswer(IReadOnlyList<BackupTargetEntry> Targets, IReadOnlyList<BackupEntry> Backups, bool More = false);

/// <summary>A place that stores backups.</summary>
/// <param name="Name">Its name in the settings.</param>
/// <param name="Location">Its folder or bucket.</param>
/// <param name="Schedule">Its schedule.</param>
/// <param name="NextDue">When the next scheduled backup is due.</param>
/// <param name="LastError">The reason why backups currently fail in this datacenter.</param>
/// <param name="Error">The reason why the target cannot be listed now.</param>
/// <param name="Restorable">The newest backup of this store that is neither partial nor damaged.</param>
internal sealed record BackupTargetEntry(
    string Name, string Location, BackupScheduleBody? Schedule = null, WallTime? NextDue = null, string? LastError = null, string? Error = null,
    RestorableEntry? Restorable = null);

/// <summary>The newest backup in a target that is neither partial nor damaged.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Time">The instant that it shows.</param>
/// <param name="AgeSeconds">The time since then, by the clock of the server.</param>
/// <param name="ShortHistory">The keyspaces whose buckets are repeatedly copied whole. Raise their <c>historyBytes</c>.</param>
internal sealed record RestorableEntry(string Id, WallTime Time, long AgeSeconds, IReadOnlyList<string>? ShortHistory = null);

/// <summary>How recent the backups of this store are.</summary>
/// <param name="Targets">The targets of the process that answers, by name.</param>
internal sealed record BackupStatusAnswer(IReadOnlyList<BackupStatusEntry> Targets);

/// <summary>How recent the backups in a target are.</summary>
/// <param name="Name">Its name in the settings.</param>
/// <param name="Readable">False if it has failed, or has not answered within two seconds.</param>
/// <param name="Every">The interval of its schedule.</param>
/// <param name="Restorable">Its newest restorable backup.</param>
/// <param name="PruningWaits">The reason why its expired backups are not pruned yet, and how to delete them.</param>
internal sealed record BackupStatusEntry(string Name, bool Readable, TimeSpan? Every = null, RestorableEntry? Restorable = null, string? PruningWaits = null);

/// <summary>The schedule of a target.</summary>
/// <param name="Every">The time between two backups, from 10s to 30d.</param>
/// <param name="Keep">The retention, such as <c>24h,14d,8w</c>: all backups of 24 hours, daily ones of 14 days, and weekly ones of 8 weeks.</param>
/// <param name="Exclude">At most 50 keyspaces that no backup in the target gets. Without the member, the target keeps its exclusions.</param>
internal sealed record BackupScheduleBody(TimeSpan Every, string Keep, IReadOnlyList<string>? Exclude = null);

/// <summary>A backup. If its manifest cannot be read, the counts are 0.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Target">The name of its target.</param>
/// <param name="Store">The id of the store that it was taken from.</param>
/// <param name="Own">Whether that is the store that answers.</param>
/// <param name="Time">The instant that it shows.</param>
/// <param name="Consistent">False for a rescue, whose buckets show different instants.</param>
/// <param name="Encrypted">Whether it is encrypted.</param>
/// <param name="Keyspaces">The names of its keyspaces.</param>
/// <param name="Records">The number of its records, including those of files, users and roles.</param>
/// <param name="Bytes">The size of its records and files before compression.</param>
/// <param name="StoredBytes">Its size in the target, including what it shares with other backups.</param>
/// <param name="WrittenBytes">The bytes that it added to the target.</param>
/// <param name="Key">The id of the key that encrypts it.</param>
/// <param name="Verified">When it last passed verification.</param>
/// <param name="Damage">The error of its manifest or of its last verification.</param>
/// <param name="Omissions">If it is partial, the number of files and keyspaces that could not be read. Its notes name them.</param>
/// <param name="Excluded">The keyspaces that were left out on request.</param>
/// <param name="Period">In a folded list, the period that ends with this backup. Its other backups are not listed.</param>
/// <param name="PartialKeyspaces">If it is partial, the keyspaces that lack something. Without the member, any may.</param>
internal sealed record BackupEntry(
    string Id, string Target, string Store, bool Own, WallTime Time, bool Consistent, bool Encrypted, IReadOnlyList<string> Keyspaces, long Records, long Bytes,
    long StoredBytes, long WrittenBytes, string? Key = null, WallTime? Verified = null, string? Damage = null, int? Omissions = null,
    IReadOnlyList<string>? Excluded = null, BackupPeriodEntry? Period = null, IReadOnlyList<string>? PartialKeyspaces = null);

/// <summary>An unbroken series of frequent, intact backups.</summary>
/// <param name="First">The id of the oldest one.</param>
/// <param name="From">The instant that the oldest one shows.</param>
/// <param name="Count">The number of backups, including the newest one.</param>
/// <param name="Every">The usual time between two of them.</param>
/// <param name="WrittenBytes">The bytes that all of them added to the target.</param>
internal sealed record BackupPeriodEntry(string First, WallTime From, int Count, TimeSpan Every, long WrittenBytes);

/// <summary>A backup with its contents.</summary>
/// <param name="Backup">The backup.</param>
/// <param name="Keyspaces">Its keyspaces.</param>
/// <param name="Notes">Remarks of the run that wrote it.</param>
internal sealed record BackupAnswer(BackupEntry Backup, IReadOnlyList<BackupKeyspaceEntry> Keyspaces, IReadOnlyList<string> Notes);

/// <summary>A keyspace in a backup.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Buckets">The number of its buckets.</param>
/// <param name="Records">The number of its records.</param>
/// <param name="Bytes">The size of its records and files before compression.</param>
internal sealed record BackupKeyspaceEntry(string Name, int Buckets, long Records, long Bytes);

/// <summary>A page of the records in a backup. They are in key order only within each bucket.</summary>
/// <param name="Records">The records. There can be none although more pages follow.</param>
/// <param name="Next">The cursor of the next page.</param>
/// <param name="HasFiles">On the first page, true if files have the prefix too. The pages lack them.</param>
internal sealed record BackupRecordsAnswer(IReadOnlyList<BackupRecordEntry> Records, int? Next = null, bool? HasFiles = null);

/// <summary>A record in a backup or an export.</summary>
/// <param name="Key">Its key, percent-encoded.</param>
/// <param name="Revision">Its revision.</param>
/// <param name="ContentType">Its content type; empty for none.</param>
/// <param name="Value">Its value, in base64.</param>
/// <param name="Flags">Its flags.</param>
/// <param name="Expires">When it expires.</param>
/// <param name="UpperFlags">The upper 32 bits of the flags that a client of Consul has set.</param>
/// <param name="Lease">In an export, its lease.</param>
/// <param name="LeaseEnds">In an export, when it expires in a store that lacks its lease. A lock has no such time.</param>
internal sealed record BackupRecordEntry(
    StoreKey Key, Revision Revision, string ContentType, byte[] Value, uint Flags, WallTime? Expires = null, uint? UpperFlags = null, string? Lease = null,
    WallTime? LeaseEnds = null);
