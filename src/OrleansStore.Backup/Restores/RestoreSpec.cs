using OrleansStore.Archive.Manifests;

namespace OrleansStore.Backup.Restores;

/// <summary>The backup and the options of a restore.</summary>
/// <param name="Backup">The backup.</param>
internal sealed record RestoreSpec(BackupId Backup)
{
    /// <summary>The target that has the backup; null to search all.</summary>
    public string? Target { get; init; }

    /// <summary>The only keyspace to restore; null for the whole store, with its users and roles.</summary>
    public string? Keyspace { get; init; }

    /// <summary>The name that <see cref="Keyspace"/> gets; null to keep its name.</summary>
    public string? As { get; init; }

    /// <summary>Whether existing keyspaces with the same names are deleted.</summary>
    public bool Replaces { get; init; }

    /// <summary>Whether tokens, S3 keys and other credentials are restored, including those that were revoked after the backup.</summary>
    public bool WithCredentials { get; init; }

    /// <summary>Whether the settings that depend on the datacenters of the original store are left out.</summary>
    public bool UsesDefaultPlacement { get; init; }

    /// <summary>The prefix of the keys and paths to restore; empty for all.</summary>
    public ReadOnlyMemory<byte> Prefix { get; init; }

    /// <summary>Whether damaged records and files are left out and named. Otherwise they make the restore fail.</summary>
    public bool SkipsDamaged { get; init; }

    /// <summary>Names the backup in the marks of the topology. It depends on the prefix, so that only the same selection resumes a restore.</summary>
    public string MarkedBackup => Prefix.IsEmpty ? $"{Backup}" : $"{Backup}~{Castagnoli.Append(0, Prefix.Span):x8}";

    /// <summary>Whether a record is restored. The records of blocks always pass, because the names decide which of them are used.</summary>
    public bool Selects(StoreKey key) =>
        Prefix.IsEmpty || key.Namespace == NamespaceId.Contents || (key.Namespace != NamespaceId.Fronts && key.Bytes.Span.StartsWith(Prefix.Span));
}
