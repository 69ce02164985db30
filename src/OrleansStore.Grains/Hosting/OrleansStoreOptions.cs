using OrleansStore.Backup;
using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Access;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Links;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing;
using OrleansStore.Storage;

namespace OrleansStore.Grains.Hosting;

/// <summary>The options for running the store in a silo.</summary>
public sealed class OrleansStoreOptions
{
    /// <summary>
    /// The name of the grain storage in which the schedules of backups keep their progress and last error. If the silo has no storage of this name when
    /// <c>AddOrleansStore</c> is called, that state is kept in memory.
    /// </summary>
    public const string BackupStorageName = "orleansstore-backups";

    internal const int MaxSeeds = 8;

    /// <summary>The name of this datacenter: the <c>ClusterId</c> of its silos. At most 63 of <c>a–z 0–9 -</c>.</summary>
    public string Datacenter { get; set; } = "dc1";

    /// <summary>
    /// The other datacenters by name, each the <c>ClusterId</c> of its silos, with the gateways of its silos. Empty: the store has one datacenter.
    /// </summary>
    public IDictionary<string, IReadOnlyList<PeerEndpoint>> Remotes { get; init; } = new Dictionary<string, IReadOnlyList<PeerEndpoint>>();

    /// <summary>
    /// Up to 8 gateways of running silos of this datacenter. A silo with an empty folder registers there, and others ask there for moved silos.
    /// The silo's own gateway is ignored. The founding silo can have the same list if it is the only entry, or the first in a store of several datacenters.
    /// </summary>
    public IReadOnlyList<PeerEndpoint> Seeds { get; set; } = [];

    /// <summary>
    /// A file that permits a new store. If it is set, an empty silo without <see cref="Remotes"/> or <see cref="Seeds"/> founds a store only while the file
    /// exists, and then deletes it. After the loss of its folder, it therefore waits for a sibling.
    /// </summary>
    public string? NewStoreFile { get; set; }

    /// <summary>The name of this silo, unique in the store. Null keeps the stored name, or lets the seed choose one.</summary>
    public string? Silo { get; set; }

    /// <summary>The address at which other silos reach this silo's gateway, such as a DNS name. Null means the address that Orleans advertises.</summary>
    public PeerEndpoint? PublicGateway { get; set; }

    /// <summary>The <c>ServiceId</c> that is used to connect to the other clusters. Default <c>orleansstore</c>.</summary>
    public string ServiceId { get; set; } = "orleansstore";

    /// <summary>The folder that holds a folder per datacenter. Default <c>data</c> in the current folder.</summary>
    public string DataDirectory { get; set; } = "data";

    /// <summary>
    /// The connection string of a PostgreSQL database that holds the data instead of files, or null for files. <c>{datacenter}</c> is replaced by the name of
    /// the datacenter. All silos of a cluster share one database. With files, further silos join through <see cref="Seeds"/>.
    /// </summary>
    public string? Postgres { get; set; }

    /// <summary>
    /// The fixed bucket count of the default keyspace of a new store. With null, that keyspace grows: it behaves like one of 64 buckets, starts with one, and
    /// doubles by itself. Null also accepts any existing store, whereas a count must be that of the store.
    /// </summary>
    public int? BucketCount { get; set; }

    /// <summary>The primary datacenter for all buckets of a new store. Null lets the ring decide, or keeps the setting of an existing store.</summary>
    public string? Primary { get; set; }

    /// <summary>
    /// The text printed by <c>ostore datacenter add</c>, for a datacenter that joins a running store. It is ignored once the datacenter holds the store.
    /// </summary>
    public string? Join { get; set; }

    /// <summary>How long a graceful stop waits for requests in flight. Default 2 s.</summary>
    public TimeSpan StopPatience { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>The certificates for connections to other clusters. They also secure the silo itself if <see cref="OrleansDatacenter"/> builds it.</summary>
    public PeerSecurityOptions Security { get; set; } = new();

    /// <summary>
    /// The clocks of the store, or null for a default that includes time spent suspended. It is not resolved from the service container, because Orleans may
    /// use a different clock.
    /// </summary>
    public TimeProvider? Time { get; set; }

    /// <summary>The settings of access control.</summary>
    public AccessControlOptions Access { get; set; } = new();

    /// <summary>The timeouts and limits of the links.</summary>
    public LinkOptions Links { get; set; } = new();

    /// <summary>The timeouts and limits of the storage.</summary>
    public StorageOptions Storage { get; set; } = new();

    /// <summary>The folders for the blocks of files. By default, a datacenter on files keeps them in its data folder.</summary>
    public BlockOptions Blocks { get; set; } = new();

    /// <summary>The source of the master key for encryption at rest. By default, the data is not encrypted.</summary>
    public EncryptionOptions Encryption { get; set; } = new();

    /// <summary>The targets and keys of backups. By default, there is no target.</summary>
    public BackupOptions Backup { get; set; } = new();

    /// <summary>The timeouts and limits of the buckets.</summary>
    public SiloOptions Buckets { get; set; } = new();

    /// <summary>The timeouts and limits of the router.</summary>
    public RouterOptions Router { get; set; } = new();

    /// <summary>Whether the silo is known to be the only one in its cluster. If so, it claims its database exclusively.</summary>
    internal bool IsOnlySilo { get; set; }

    /// <summary>A running sibling reconnects within a second, and calls twice a second.</summary>
    internal static TimeSpan DefaultSiblingWait { get; } = TimeSpan.FromSeconds(3);

    /// <summary>How long an empty silo listens for former siblings before it founds a store on its own. Null chooses by its address.</summary>
    internal TimeSpan? SiblingWait { get; set; }

    internal bool IsShared => Postgres is not null && !IsOnlySilo;

    /// <summary>Returns all errors, each with the offending values. The list is empty if the options are valid.</summary>
    public IReadOnlyList<string> Validate()
    {
        List<string> mistakes = [];
        if (Remotes.ContainsKey(Datacenter))
        {
            mistakes.Add($"The remote datacenters ({string.Join(", ", Remotes.Keys.Order(StringComparer.Ordinal))}) must not name this one, {Datacenter}.");
        }

        foreach (var (name, gateways) in Remotes)
        {
            if (gateways.Count == 0)
            {
                mistakes.Add($"The remote datacenter {name} needs at least one gateway.");
            }
        }

        if (StopPatience <= TimeSpan.Zero)
        {
            mistakes.Add($"StopPatience = {StopPatience} must be above 0.");
        }

        if (Seeds.Count > MaxSeeds)
        {
            mistakes.Add($"There are {Seeds.Count} seeds, but at most {MaxSeeds} are allowed.");
        }

        if (Postgres is not null && (Seeds.Count > 0 || Silo is not null))
        {
            mistakes.Add("--seed and --silo apply only to silos with their own disks. Silos that share a PostgreSQL database use --clustering postgres.");
        }

        var peers = Remotes.Values.SelectMany(static gateways => gateways).Concat(Seeds).Concat(PublicGateway is { } own ? [own] : []);
        return [.. mistakes, .. ToDatacenter(Silo, Join).Validate(), .. Security.FindErrors(peers)];
    }

    internal DatacenterOptions ToDatacenter(string? silo, string? join) => new()
    {
        Datacenter = Datacenter,
        Datacenters = [.. Remotes.Keys, Datacenter],
        Addresses = Remotes.ToDictionary(),
        DataDirectory = DataDirectory,
        Postgres = Postgres,
        BucketCount = BucketCount,
        Primary = Primary,
        Silo = silo,
        Join = join,
        Security = Security,
        Access = Access,
        Links = Links,
        Storage = Storage,
        Blocks = Blocks,
        Encryption = Encryption,
        Backup = Backup,
        Buckets = Buckets,
        Router = Router with { CountsQueues = true },
    };
}
