using OrleansStore.Backup;
using OrleansStore.Datacenters.Access;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Links;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing;
using OrleansStore.Storage;

namespace OrleansStore.Silo.Settings;

/// <summary>The settings that all datacenters of the process share, on either engine.</summary>
/// <param name="DataDirectory">The folder that holds a folder per datacenter.</param>
/// <param name="BucketCount">How many buckets a new store gets; null if its default keyspace grows.</param>
/// <param name="Primary">The primary datacenter of all buckets of a new store; null for the ring.</param>
/// <param name="Security">Certificates.</param>
/// <param name="Postgres">The connection string of the database; null for files.</param>
/// <param name="Storage">The options of the file storage.</param>
/// <param name="Buckets">How buckets behave.</param>
internal sealed record StoreFacts(
    string DataDirectory, int? BucketCount, string? Primary, PeerSecurityOptions Security, string? Postgres, StorageOptions Storage, SiloOptions Buckets)
{
    /// <summary>The settings of access control.</summary>
    public AccessControlOptions Access { get; init; } = new();

    /// <summary>The disks for the blocks of files.</summary>
    public required BlockOptions Blocks { get; init; }

    /// <summary>The targets and keys of backups.</summary>
    public required BackupOptions Backup { get; init; }

    /// <summary>The options of the routers.</summary>
    public required RouterOptions Router { get; init; }

    /// <summary>The source of the master key.</summary>
    public required EncryptionOptions Encryption { get; init; }
}
