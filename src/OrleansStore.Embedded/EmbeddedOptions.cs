using OrleansStore.Backup;
using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Access;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Links;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing;
using OrleansStore.Storage;

namespace OrleansStore.Embedded;

/// <summary>The options of one datacenter on the embedded engine.</summary>
public sealed class EmbeddedOptions
{
    /// <summary>The name of this datacenter; one of <see cref="Peers"/>.</summary>
    public required string Datacenter { get; init; }

    /// <summary>
    /// All datacenters by name, including this one, with their peer endpoints. The datacenter whose name is first in ordinal order generates the store's id.
    /// </summary>
    public required IReadOnlyDictionary<string, PeerEndpoint> Peers { get; init; }

    /// <summary>The endpoint on which this datacenter listens for peers, or null to use its own entry in <see cref="Peers"/>.</summary>
    public PeerEndpoint? Listen { get; init; }

    /// <summary>The folder that holds a folder per datacenter.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>
    /// The connection string of a PostgreSQL database to use instead of the folder, or null for files. <c>{datacenter}</c> is replaced by
    /// <see cref="Datacenter"/>, so one string can name a separate database for each datacenter. The login must be a member of <c>orleansstore_runtime</c>, and
    /// the schema must already be applied.
    /// </summary>
    public string? Postgres { get; init; }

    /// <summary>
    /// The fixed bucket count of the default keyspace of a new store. With null, that keyspace grows: it behaves like one of 64 buckets, starts with one, and
    /// doubles by itself. Null also accepts any existing store, whereas a count must be that of the store.
    /// </summary>
    public int? BucketCount { get; init; }

    /// <summary>
    /// The primary datacenter for all buckets of a new store. Null lets the ring decide, or keeps the setting of an existing store. An existing store with a
    /// different primary is refused.
    /// </summary>
    public string? Primary { get; init; }

    /// <summary>
    /// The text printed by <c>ostore datacenter add</c>, for a datacenter that joins a running store (see <see cref="DatacenterOptions.Join"/>). It is ignored
    /// once the datacenter holds the store.
    /// </summary>
    public string? Join { get; init; }

    /// <summary>Certificates for the peer connections.</summary>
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

    /// <summary>Lets a test replace parts of the environment, such as the file system.</summary>
    internal Func<DatacenterEnvironment, DatacenterEnvironment> AdaptEnvironment { get; set; } = static environment => environment;

    /// <summary>Returns all errors, each with the offending values. The list is empty if the options are valid.</summary>
    public IReadOnlyList<string> Validate() =>
        [.. ToDatacenter().Validate(), .. Security.FindErrors(Listen is { } listen ? Peers.Values.Append(listen) : Peers.Values)];

    internal DatacenterOptions ToDatacenter() => new()
    {
        Datacenter = Datacenter,
        Datacenters = [.. Peers.Keys],
        Addresses = Peers.ToDictionary(static peer => peer.Key, static peer => (IReadOnlyList<PeerEndpoint>)[peer.Value]),
        DataDirectory = DataDirectory,
        Postgres = Postgres,
        BucketCount = BucketCount,
        Primary = Primary,
        Join = Join,
        Security = Security,
        Access = Access.ListeningOn(Listen is { } listen ? [listen] : Peers.Where(peer => peer.Key == Datacenter).Select(static peer => peer.Value)),
        Links = Links,
        Storage = Storage,
        Blocks = Blocks,
        Encryption = Encryption,
        Backup = Backup,
        Buckets = Buckets,
        Router = Router,
    };
}
