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
}
