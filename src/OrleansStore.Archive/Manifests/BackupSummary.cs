using System.Text.Json.Serialization;

namespace OrleansStore.Archive.Manifests;

/// <summary>The part of a manifest that is never encrypted, so that backups can be listed and pruned without their keys.</summary>
internal sealed record BackupSummary
{
    public required BackupId Id { get; init; }

    public required StoreId Store { get; init; }

    /// <summary>The last full backup at or before this one. All objects of this backup belong to the runs from that one to this one.</summary>
    public required BackupId Base { get; init; }

    /// <summary>The time of the cut.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The id of the master key; null if the backup is not encrypted.</summary>
    public string? KeyId { get; init; }

    public required IReadOnlyList<string> Keyspaces { get; init; }

    public required long Records { get; init; }

    /// <summary>The size of all records and blobs before compression.</summary>
    public required long Bytes { get; init; }

    /// <summary>The size of all chunks and blobs in the target, including those that earlier runs wrote.</summary>
    public required long StoredBytes { get; init; }

    /// <summary>The size of the chunks and blobs that this run wrote.</summary>
    public required long WrittenBytes { get; init; }

    /// <summary>The number of files, keyspaces and transactions that the run could not read; null unless the backup is partial.</summary>
    public int? Omissions { get; init; }

    /// <summary>The keyspaces that have omissions. It is null unless the backup is partial, and in the backups of release 0.7 and earlier.</summary>
    public IReadOnlyList<string>? PartialKeyspaces { get; init; }

    /// <summary>The keyspaces that were left out on request; null for none.</summary>
    public IReadOnlyList<string>? Excluded { get; init; }

    /// <summary>True if the default schedule took the backup; otherwise null.</summary>
    public bool? IsAutomatic { get; init; }

    /// <summary>True if the store had access control on; otherwise null, as in all backups of release 0.8 and earlier.</summary>
    public bool? EnforcesRights { get; init; }

    /// <summary>True if an early expiry is a <see cref="Chunks.RelativeExpiry"/>; null in the backups of release 0.8 and earlier.</summary>
    public bool? UsesRelativeExpiries { get; init; }

    /// <summary>Under a frequent schedule, the backup that this one builds on. All its other objects belong to later runs.</summary>
    public BackupId? Parent { get; init; }

    /// <summary>Under a frequent schedule, the datacenter that runs it.</summary>
    public string? Runner { get; init; }

    /// <summary>Under a frequent schedule, the time at which the run had copied everything.</summary>
    public DateTimeOffset? Ended { get; init; }

    /// <summary>The keyspaces with a bucket that this run and the previous one copied whole because its history was too short; null for none.</summary>
    public IReadOnlyList<string>? ShortHistory { get; init; }

    [JsonIgnore]
    public bool IsPartial => Omissions > 0;

    /// <summary>Whether the backup shows all buckets at one instant. A rescue does not.</summary>
    [JsonIgnore]
    public bool HasCut => !Id.IsRescue;
}
