namespace OrleansStore.Client;

/// <summary>The options of <see cref="StoreBackups.RestoreAsync"/>.</summary>
public sealed record RestoreOptions
{
    /// <summary>The name of the target that has the backup; null to search all.</summary>
    public string? Target { get; init; }

    /// <summary>The only keyspace to restore; null for all keyspaces, users and roles.</summary>
    public string? Keyspace { get; init; }

    /// <summary>The name that <see cref="Keyspace"/> gets; null to keep its name.</summary>
    public string? NewName { get; init; }

    /// <summary>Whether the records and files of existing keyspaces with the same names are deleted for good, including the default one.</summary>
    public bool Replace { get; init; }

    /// <summary>Whether credentials are restored, including those that were revoked after the backup. Only an encrypted backup has them.</summary>
    public bool WithCredentials { get; init; }

    /// <summary>Whether the datacenters and the number of file copies that the policies name are left out.</summary>
    public bool DefaultPlacement { get; init; }

    /// <summary>With <see cref="Keyspace"/>, the prefix of the keys and file paths to restore; null for all.</summary>
    public string? Prefix { get; init; }

    /// <summary>Whether damaged records and files are left out. The notes of the operation name them.</summary>
    public bool SkipDamaged { get; init; }
}
