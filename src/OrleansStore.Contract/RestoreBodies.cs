namespace OrleansStore.Contract;

/// <summary>The backup and the options of a restore.</summary>
/// <param name="Backup">The id of the backup, which may be that of another store. Give either this or <c>at</c>.</param>
/// <param name="Target">The name of its target. By default, all targets are searched.</param>
/// <param name="Keyspace">The only keyspace to restore. By default, all keyspaces, users and roles are restored.</param>
/// <param name="As">The name that this keyspace gets.</param>
/// <param name="Replace">Whether the records and files of existing keyspaces with the same names are deleted for good, including <c>default</c>.</param>
/// <param name="WithCredentials">Whether credentials are restored, including those that were revoked after the backup.</param>
/// <param name="DefaultPlacement">Whether the settings that depend on the datacenters of the original store are left out.</param>
/// <param name="Prefix">With a keyspace, the prefix of the keys and paths to restore, as plain text.</param>
/// <param name="SkipDamaged">Whether damaged records and files are left out and named.</param>
/// <param name="At">The time whose backup is restored, as <c>GET /v1/backups/find</c> chooses it.</param>
internal sealed record RestoreBody(
    string? Backup = null, string? Target = null, string? Keyspace = null, string? As = null, bool Replace = false, bool WithCredentials = false,
    bool DefaultPlacement = false, string? Prefix = null, bool? SkipDamaged = null, WallTime? At = null);
