namespace OrleansStore.Silo.Settings;

/// <summary>All settings, in the order of the help text.</summary>
internal static class SettingDefinitions
{
    public static readonly SettingDefinition Data = new(
        "Data", "DIR", "The data folder, relative to the current folder. Each datacenter uses a subfolder. Default: data.");
    public static readonly SettingDefinition HttpPort = new(
        "HttpPort", "PORT", "With three datacenters: the first of three HTTP ports on 127.0.0.1, or 0 for any free ports. Default: 5101.");
    public static readonly SettingDefinition PeerPort = new(
        "PeerPort", "PORT", "With three datacenters: the first of three peer ports on 127.0.0.1. Default: 5201.");
    public static readonly SettingDefinition Datacenter = new(
        "Datacenter", "NAME", "Run only the datacenter with this name. Needs --http, and --peers, --remotes or --seed.");
    public static readonly SettingDefinition Http = new(
        "Http", "ADDRESS:PORT", "With --datacenter: the address to listen on for HTTP. Port 0 selects any free port.");
    public static readonly SettingDefinition PublicHttp = new(
        "PublicHttp",
        "URL",
        "With --datacenter: the URL that is advertised to clients, such as https://dc1.example.com. Default: --http, unless that is a wildcard address.");
    public static readonly SettingDefinition HttpCertificate = new(
        "HttpCertificate", "FILE", "Serve HTTPS with this certificate (PEM), followed by its intermediate certificates. It is reloaded when it changes.");
    public static readonly SettingDefinition HttpKey = new("HttpKey", "FILE", "The private key of that certificate (PEM).");
    public static readonly SettingDefinition HttpClientAuthority = new(
        "HttpClientAuthority", "FILE", "The authorities (PEM) that sign client certificates. Clients may then use a certificate instead of a token.");
    public static readonly SettingDefinition HttpRequireClientCertificate = new(
        "HttpRequireClientCertificate",
        string.Empty,
        "Refuse HTTP, S3, etcd and Consul connections without a certificate from --http-client-authority. Default: true with --access off.");
    public static readonly SettingDefinition InsecureHttp = new(
        "InsecureHttp", string.Empty, "Allow access control beyond loopback without a certificate, behind a proxy that provides TLS.");
    public static readonly SettingDefinition S3 = new(
        "S3", "ADDRESS:PORT", "Serve the files over S3 at this address. With three datacenters, the first of three ports. Default: off.");
    public static readonly SettingDefinition S3Domain = new(
        "S3Domain", "NAME,…", "The host names of the S3 port. A request to BUCKET.NAME is for that bucket. BUCKET.localhost works without it.");
    public static readonly SettingDefinition S3Key = new(
        "S3Key",
        "ID:SECRET[:KEYSPACE]",
        "An S3 key with all rights in one keyspace. Other users can see flags, so prefer ORLEANSSTORE__S3KEY or a settings file. Default: none.");
    public static readonly SettingDefinition S3PublicBuckets = new(
        "S3PublicBuckets", "NAME,…", "The S3 buckets that an ACL or a policy may make readable without a key. NAME* is a prefix. Default: none.");
    public static readonly SettingDefinition Consul = new(
        "Consul", "ADDRESS:PORT", "Serve the HTTP API of Consul at this address. With three datacenters, the first of three ports. Default: off.");
    public static readonly SettingDefinition ConsulDns = new(
        "ConsulDns", "ADDRESS:PORT", "Answer DNS queries for services, as Consul does. With three datacenters, the first of three ports. Default: off.");
    public static readonly SettingDefinition Etcd = new(
        "Etcd", "ADDRESS:PORT", "Serve the etcd v3 protocol at this address. With three datacenters, the first of three ports. Default: off.");
    public static readonly SettingDefinition EtcdKeyspace = new(
        "EtcdKeyspace", "NAME", "The keyspace that etcd clients use. It is created with one bucket on first use. Default: etcd.");
    public static readonly SettingDefinition Access = new(
        "Access",
        "MODE",
        "The least strict access mode: off, audit or on. A stricter mode than the store's raises it; only `ostore access mode` lowers it. " +
        "Beyond loopback, the server starts only in mode on, or with an explicit off. Default: the mode of the store, which begins as off.");
    public static readonly SettingDefinition AllowedHosts = new(
        "AllowedHosts",
        "NAME,…",
        "The host names under which an open store serves plain HTTP, such as store.example.com or *.internal. " +
        "It always serves IP addresses, localhost and the host of --public-http.");
    public static readonly SettingDefinition AccessGrace = new(
        "AccessGrace", "TIME", "How long a datacenter that cannot confirm its users and roles still serves local requests, such as 10m or 0. Default: 1h.");
    public static readonly SettingDefinition RootTokenFile = new(
        "RootTokenFile", "FILE", "The file that `ostore access root-token` writes. Default: root-token in the data folder, and none with PostgreSQL.");
    public static readonly SettingDefinition AuditLog = new(
        "AuditLog", "FILE", "Append refusals, administrative changes and uses of the root token to this file, as lines of JSON.");
    public static readonly SettingDefinition Peer = new(
        "Peer", "HOST:PORT", "With --datacenter: the address to listen on for other datacenters. Default: its own entry in --peers.");
    public static readonly SettingDefinition Peers = new(
        "Peers", "NAME=HOST:PORT,…", "With --datacenter: the names and peer addresses of all datacenters, including this one.");
    public static readonly SettingDefinition Join = new(
        "Join",
        "TEXT",
        "With --datacenter: join an existing store, with the text that `ostore datacenter add` printed. Ignored once the data folder holds the store.");
    public static readonly SettingDefinition Buckets = new(
        "Buckets", "N|auto", "The buckets of the keyspace default in a new store. With auto, it starts with one and doubles as it grows, and a server "
        + "accepts any existing store. A fixed count is a power of two up to 65536, and stays unchanged after a split. Default: auto.");
    public static readonly SettingDefinition Primary = new(
        "Primary", "NAME", "The primary datacenter of all buckets of a new store. Cannot be changed later. Default: leaders are spread over all datacenters, "
            + "and follow a sustained load. With ring, they stay spread.");
    public static readonly SettingDefinition PeerCertificate = new(
        "PeerCertificate", "FILE", "This datacenter's certificate (PEM). It must have the datacenter's name as a DNS subject alternative name.");
    public static readonly SettingDefinition PeerKey = new("PeerKey", "FILE", "The private key of that certificate (PEM).");
    public static readonly SettingDefinition PeerAuthority = new(
        "PeerAuthority", "FILE", "The certificate authorities (PEM) that sign the peers' certificates.");
    public static readonly SettingDefinition InsecurePeers = new(
        "InsecurePeers", string.Empty, "Allow peers on other machines to connect without TLS. Anyone who can reach the peer port then has full access.");
    public static readonly SettingDefinition Engine = new(
        "Engine",
        "NAME",
        "The engine: orleans or embedded. Default: orleans, or embedded with --peer, --peers or --peer-port.");
    public static readonly SettingDefinition SiloPort = new(
        "SiloPort", "PORT", "Orleans: the port for other silos. With three datacenters, the first of three ports. Default: 5301.");
    public static readonly SettingDefinition GatewayPort = new(
        "GatewayPort", "PORT", "Orleans: the port for clients and other datacenters. With three datacenters, the first of three ports. Default: 5201.");
    public static readonly SettingDefinition Advertise = new(
        "Advertise", "ADDRESS", "Orleans, with --datacenter: the IP address that the silo listens on and advertises. Default: 127.0.0.1.");
    public static readonly SettingDefinition Remotes = new(
        "Remotes", "NAME=HOST:PORT,…", "Orleans, with --datacenter: the gateways of the other datacenters. Repeat a name to list several gateways.");
    public static readonly SettingDefinition Clustering = new(
        "Clustering",
        "NAME",
        "Orleans, with --datacenter: where the membership table is: localhost for the memory of the silos, or postgres for the database, which silos that " +
        "share their storage need. Default: localhost.");
    public static readonly SettingDefinition SiloTimeout = new(
        "SiloTimeout", "TIME", "How long a silo may be silent before its cluster evicts it. From 3s to 5m. Default: 15s, and 3s with --storage postgres.");
    public static readonly SettingDefinition Seed = new(
        "Seed", "HOST:PORT,…", "With --datacenter: join it as a further silo, through the gateways of up to 8 running ones. A restart needs no seed.");
    public static readonly SettingDefinition NewStoreFile = new(
        "NewStoreFile",
        "FILE",
        "Orleans, with --datacenter: an empty silo without --remotes or --seed founds a store only if this file exists, and then deletes it. " +
        "Otherwise it waits for a sibling. Default: it founds one unless a sibling calls within 3 s.");
    public static readonly SettingDefinition Silo = new(
        "Silo", "NAME", "With --seed: the name of this silo, unique in the store. Default: the stored name, or a free one such as dc1-2.");
    public static readonly SettingDefinition PublicGateway = new(
        "PublicGateway", "HOST:PORT", "With --datacenter: where other silos reach this gateway, such as a DNS name. Default: --advertise and --gateway-port.");
    public static readonly SettingDefinition Silos = new(
        "Silos", "N", "With three datacenters: the number of silos in each, from 1 to 4. Each range of ports is then N times as long. Default: 1.");
    public static readonly SettingDefinition Capacity = new(
        "Capacity", "SIZE", "The disk space of this silo, such as 500GB. A datacenter fills its silos in proportion to it. Default: the size of the volume.");
    public static readonly SettingDefinition SiloAbsence = new(
        "SiloAbsence", "TIME", "How long a silo may be unreachable before its copies are rebuilt on its siblings. From 5s to 30d. Default: 10m.");
    public static readonly SettingDefinition Storage = new("Storage", "NAME", "Where the data is stored: files or postgres. Default: files.");
    public static readonly SettingDefinition Postgres = new(
        "Postgres", "CONNECTION", "With --storage or --clustering postgres: the connection string. {datacenter} is replaced by the datacenter's name.");
    public static readonly SettingDefinition EncryptionKeyFile = new(
        "EncryptionKeyFile", "FILE", "Encrypt the data at rest with the master key in this file, from `ostore encryption new-key`. Cannot be undone.");
    public static readonly SettingDefinition EncryptionKeyCommand = new(
        "EncryptionKeyCommand", "COMMAND", "Like --encryption-key-file, but with a shell command that prints the master key within 30 s.");
    public static readonly SettingDefinition AllowPlaintext = new(
        "AllowPlaintext", string.Empty, "Let an empty silo without a master key join an encrypted store, in order to turn encryption off.");
    public static readonly SettingDefinition AllowTestTime = new(
        "AllowTestTime", string.Empty, "Let a request on a queue replace the time of the store, as a test with a fake clock does. Never use it in production.");
    public static readonly SettingDefinition Blocks = new(
        "Blocks",
        "DIR,…",
        "The folders that this silo uses as disks for the blocks of files, one for each device. {datacenter} is replaced by the datacenter's name. " +
        "Default: the data folder, or the database.");
    public static readonly SettingDefinition DatabaseBlocks = new(
        "DatabaseBlocks", "SIZE", "The most that the blocks of files may take in a datacenter's database; 0 keeps new blocks out of it. Default: 64GB.");
    public static readonly SettingDefinition DiskAbsence = new(
        "DiskAbsence", "TIME", "How long a disk may be unreachable before its blocks are copied to other disks. From 10s to 30d. Default: 10m.");
    public static readonly SettingDefinition SweepInterval = new(
        "SweepInterval", "TIME", "How often a disk is searched for unused blocks, which then lie aside for as long. From 1s to 30d. Default: 1d.");
    public static readonly SettingDefinition BlockScrubInterval = new(
        "BlockScrubInterval", "TIME", "How often every block of every file is read and verified. From 1s to 365d. Default: 14d.");
    public static readonly SettingDefinition CopyDeadline = new(
        "CopyDeadline", "TIME", "The time in which a block must be stored, and after which a sweep may remove unused copies. From 10s to 1h. Default: 5m.");
    public static readonly SettingDefinition DiskReserve = new(
        "DiskReserve",
        "SIZE|PERCENT",
        "The disk space to keep free, such as 2GB or 10%. Below it, all writes except deletes are refused. Default: 5%, at least 256MiB and at most 4GiB; " +
        "25% on small volumes.");
    public static readonly SettingDefinition MemoryLimit = new(
        "MemoryLimit",
        "SIZE",
        "The memory that the process may use for its heap, such as 512M or 8G. Above 70% of it, writes that grow the store are refused. Default: " +
        "three quarters of the container's limit, or the machine's memory.");
    public static readonly SettingDefinition WriteBuffer = new(
        "WriteBuffer", "SIZE", "The changes that a silo holds before it writes them to tables, from 64KiB to an eighth of its memory. Default: 1GiB.");
    public static readonly SettingDefinition CopyRate = new(
        "CopyRate",
        "SIZE",
        "The bytes per second that a silo may send to copy buckets, and may fetch to repair files, such as 20M; at least 1M. " +
        "A lower rate keeps requests fast while buckets move. Default: up to 256M on each link for buckets, and no limit for files.");
    public static readonly SettingDefinition RecordScrubInterval = new(
        "RecordScrubInterval", "TIME", "The pause between two background checks of the log and the snapshots for damage, from 1s to 30d. Default: 1d.");
    public static readonly SettingDefinition BackupTarget = new(
        "BackupTarget",
        "NAME=PLACE,…",
        "The places for backups, each as NAME=file:DIR or NAME=s3://BUCKET/PREFIX. S3 uses the credentials of the AWS SDK, such as AWS_ACCESS_KEY_ID.");
    public static readonly SettingDefinition BackupS3Endpoint = new(
        "BackupS3Endpoint", "URL", "The address of an S3-compatible service for the s3:// targets, such as https://minio.example.com. Default: Amazon S3.");
    public static readonly SettingDefinition BackupKeyFile = new(
        "BackupKeyFile", "FILE", "Encrypt backups with the first key in this file, from `ostore encryption new-key`. Its other keys read older backups.");
    public static readonly SettingDefinition BackupHold = new(
        "BackupHold",
        "TIME",
        "The longest time for which one attempt to take a backup delays writes. From 100ms to 5s. Default: 500ms, and at least five round trips.");
    public static readonly SettingDefinition CorsOrigins = new(
        "CorsOrigins", "ORIGIN,…", "The web origins that may read and write from a browser, such as https://app.example.com, or * for all. Default: none.");
    public static readonly SettingDefinition CheckNetworks = new(
        "CheckNetworks", "CIDR,…", "The networks that the HTTP and TCP checks of registered services may call, such as 10.0.0.0/8. Default: none.");
    public static readonly SettingDefinition OidcIssuer = new(
        "OidcIssuer", "URL", "Accept the tokens of this OpenID Connect issuer, such as https://login.example.com/realms/main. Needs --oidc-audience.");
    public static readonly SettingDefinition OidcAudience = new("OidcAudience", "TEXT", "The audience that an OpenID Connect token must name.");
    public static readonly SettingDefinition OidcIssuers = new(
        "OidcIssuers", "URL=AUDIENCE,…", "Further OpenID Connect issuers, each with its audience. Their credentials must name the issuer.");
    public static readonly SettingDefinition OidcAuthorities = new(
        "OidcAuthorities", "URL=FILE,…", "The authorities (PEM) that sign the TLS certificate of an issuer. Default: those of the system.");
    public static readonly SettingDefinition OidcKeyFiles = new(
        "OidcKeyFiles", "URL=FILE,…", "The public keys (JWKS or PEM) of an issuer, which is then never called. Default: fetch them from the issuer.");
    public static readonly SettingDefinition OtlpEndpoint = new(
        "OtlpEndpoint", "URL", "Export traces to this OTLP receiver, such as http://127.0.0.1:4318. Default: OTEL_EXPORTER_OTLP_ENDPOINT, or no tracing.");
    public static readonly SettingDefinition Config = new(
        "Config", "FILE", "A settings file in the format of appsettings.json. It overrides appsettings.json. In its paths, {config} is its own folder.");
    public static readonly SettingDefinition LogFormat = new(
        "LogFormat", "FORMAT", "The log format: text, or json for one JSON object per line. Default: text.");
    public static readonly SettingDefinition LogLevel = new(
        "LogLevel",
        "LEVEL",
        "The lowest level to log: trace, debug, information, warning, error, critical or none. Default: information. Orleans logs only errors, "
            + "and with debug or trace also warnings and information. The web server logs nothing below warning.");

    /// <summary>All of them.</summary>
    public static readonly IReadOnlyList<SettingDefinition> All =
    [
        Data, HttpPort, PeerPort, Datacenter, Http, PublicHttp, HttpCertificate, HttpKey, HttpClientAuthority, HttpRequireClientCertificate,
        InsecureHttp, S3, S3Domain, S3Key, S3PublicBuckets, Consul, ConsulDns, Etcd, EtcdKeyspace, Access, AllowedHosts, AccessGrace, RootTokenFile,
        AuditLog, Peer, Peers, Join, Buckets, Primary, PeerCertificate, PeerKey, PeerAuthority,
        InsecurePeers, Engine, SiloPort, GatewayPort, Seed, NewStoreFile, Silo, PublicGateway, Silos, Capacity, SiloAbsence,
        Advertise, Remotes, Clustering, SiloTimeout, Storage, Postgres, EncryptionKeyFile, EncryptionKeyCommand, AllowPlaintext,
        DatabaseBlocks, DiskAbsence, SweepInterval, BlockScrubInterval, RecordScrubInterval, CopyDeadline,
        BackupTarget, BackupS3Endpoint, BackupKeyFile, BackupHold, CheckNetworks,
        Blocks, DiskReserve, MemoryLimit, WriteBuffer, CopyRate, CorsOrigins, OidcIssuer, OidcAudience, OidcIssuers, OidcAuthorities, OidcKeyFiles,
        OtlpEndpoint, AllowTestTime, LogLevel, LogFormat, Config,
    ];
}
