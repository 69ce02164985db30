using OrleansStore.Backup;
using OrleansStore.Datacenters.Access;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Diagnostics;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Status;
using OrleansStore.Storage;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Datacenters;

/// <summary>The engine-independent options of one datacenter.</summary>
public sealed class DatacenterOptions
{
    /// <summary>The name of this datacenter; one of <see cref="Datacenters"/>.</summary>
    public required string Datacenter { get; init; }

    /// <summary>The names of all datacenters, including this one. The first in ordinal order generates the store's id.</summary>
    public required IReadOnlyCollection<string> Datacenters { get; init; }

    /// <summary>The folder that holds a folder per datacenter.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>
    /// The connection string of the PostgreSQL database that holds the data instead of a folder, with <c>{datacenter}</c> for the name of the datacenter; null
    /// for files.
    /// </summary>
    public string? Postgres { get; init; }

    /// <summary>
    /// The fixed bucket count of the default keyspace of a new store. With null, that keyspace grows: it behaves like one of 64 buckets, starts with one, and
    /// doubles by itself. Null also accepts any existing store, whereas a count must be that of the store.
    /// </summary>
    public int? BucketCount { get; init; }

    /// <summary>
    /// The primary datacenter for all buckets of a new store. Null lets the ring decide, or keeps the setting of an existing store. An existing store with a
    /// different primary is refused. Without a primary, the leaders follow a sustained load, unless this is <c>ring</c>.
    /// </summary>
    public string? Primary { get; init; }

    /// <summary>
    /// The join text that a store issued when this datacenter was added or lost its data. With it, an empty folder or database joins that store instead of
    /// founding one. Null for a datacenter that founds the store or already holds it.
    /// </summary>
    public string? Join { get; init; }

    /// <summary>The security settings for connections to other datacenters. They also apply to datacenters that join later.</summary>
    public PeerSecurityOptions Security { get; init; } = new();

    /// <summary>The settings of access control.</summary>
    public AccessControlOptions Access { get; init; } = new();

    /// <summary>The timeouts and limits of the links.</summary>
    public LinkOptions Links { get; init; } = new();

    /// <summary>The timeouts and limits of the storage.</summary>
    public StorageOptions Storage { get; init; } = new();

    /// <summary>The folders for the blocks of files. By default, a datacenter on files keeps them in its data folder.</summary>
    public BlockOptions Blocks { get; init; } = new();

    /// <summary>The source of the master key for encryption at rest. By default, the data is not encrypted.</summary>
    public EncryptionOptions Encryption { get; init; } = new();

    /// <summary>The targets and keys of backups. By default, there is no target.</summary>
    public BackupOptions Backup { get; init; } = new();

    /// <summary>The timeouts and limits of the buckets.</summary>
    public SiloOptions Buckets { get; init; } = new();

    /// <summary>The timeouts and limits of the router.</summary>
    public RouterOptions Router { get; init; } = new();

    /// <summary>The name of this silo. Null means the one in the data folder, or else the founding silo of the datacenter.</summary>
    internal string? Silo { get; set; }

    /// <summary>The number of replicas of each bucket in a new store. Only simulated runs change it.</summary>
    internal int ReplicationFactor { get; init; } = 3;

    /// <summary>The addresses that the settings give for datacenters, by name. They are only reported and compared; the transport has its own.</summary>
    internal IReadOnlyDictionary<string, IReadOnlyList<PeerEndpoint>> Addresses { get; set; } = new Dictionary<string, IReadOnlyList<PeerEndpoint>>();

    /// <summary>Returns all errors, each with the offending values. The list is empty if the options are valid.</summary>
    public IReadOnlyList<string> Validate()
    {
        List<string> errors = [];
        var names = string.Join(", ", Datacenters.Order(StringComparer.Ordinal));
        errors.Require(Datacenters.Contains(Datacenter), $"The peers ({names}) must include this datacenter, {Datacenter}.");
        errors.Require(
            Primary is null or KeyspaceWish.Ring || Datacenters.Contains(Primary), $"The primary datacenter {Primary} must be one of the peers ({names}).");
        errors.Require(
            BucketCount is not { } count || Placement.BucketCount.TryCreate(count, out _),
            $"The bucket count {BucketCount} must be a power of two in [{Placement.BucketCount.Min}, {Placement.BucketCount.Max}].");
        errors.Require(Join is null || TopologyText.Read(Join) is not null,
            $"The join text is invalid or incomplete. Copy all of the text that `ostore datacenter add` printed.");

        if (Postgres is { } text && PostgresConnectionText.FindMistake(PostgresConnectionText.For(text, Datacenter)) is { } error)
        {
            errors.Add($"The PostgreSQL connection string is not valid: {error}.");
        }

        errors.AddRange(Access.FindErrors(Security));
        errors.AddRange(Blocks.Validate());
        errors.AddRange(Encryption.Validate());
        errors.AddRange(Backup.Validate());
        errors.Require(
            !Encryption.IsOn || Backup.Targets.Count == 0 || Backup.Keys is not null,
            $"This datacenter encrypts its data, so its backups must be encrypted too. Set --backup-key-file to a file from `ostore encryption new-key`.");
        errors.AddRange(Buckets.Validate());
        errors.AddRange(Router.Validate());
        return errors;
    }
}
