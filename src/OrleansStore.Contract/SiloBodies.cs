namespace OrleansStore.Contract;

/// <summary>The silos of the store that have responded.</summary>
/// <param name="Datacenter">The datacenter that collected the reports.</param>
/// <param name="BoundsMs">The longest duration of each element of <c>reads</c> and <c>writes</c>. The last element also counts all longer requests.</param>
/// <param name="Silos">The silos, by datacenter and name.</param>
internal sealed record SilosAnswer(string Datacenter, IReadOnlyList<double> BoundsMs, IReadOnlyList<SiloEntry> Silos);

/// <summary>The health and the traffic of one process, as it reports them itself.</summary>
/// <param name="Datacenter">Its datacenter.</param>
/// <param name="Silo">Its name in that datacenter.</param>
/// <param name="UptimeMs">The time since its start, which its counts cover.</param>
/// <param name="Ready">Whether it is ready for requests.</param>
/// <param name="Reasons">Warnings, and the reasons why it is not ready.</param>
/// <param name="Links">The links of its datacenter.</param>
/// <param name="Reads">How many reads and scans of records and files it has served, by duration.</param>
/// <param name="Writes">How many writes of records and files it has served, by duration.</param>
/// <param name="Failed">How many of those requests failed because of the store. A missing key or a failed condition does not count.</param>
/// <param name="Protection">Its protection, release and memory, once it has started.</param>
/// <param name="Workers">Its background work, once it has started.</param>
/// <param name="Tables">Its records on disk, unless its release or its storage keeps all of them in memory.</param>
/// <param name="Flows">Its 32 heaviest callers of the last 30 seconds.</param>
internal sealed record SiloEntry(
    string Datacenter, string Silo, long UptimeMs, bool Ready, IReadOnlyList<ReasonEntry> Reasons, IReadOnlyList<SiloLinkEntry> Links,
    IReadOnlyList<long> Reads, IReadOnlyList<long> Writes, long Failed, ProtectionEntry? Protection = null, IReadOnlyList<WorkerEntry>? Workers = null,
    TablesEntry? Tables = null, IReadOnlyList<FlowEntry>? Flows = null);

/// <summary>The requests of one user in one keyspace.</summary>
/// <param name="Keyspace">The keyspace.</param>
/// <param name="User">The user, or <c>(store)</c> for background work.</param>
/// <param name="Running">How many are in progress.</param>
/// <param name="Waiting">How many wait for their turn.</param>
/// <param name="CompletedPerSecond">How many ended in the last second, apart from the refused ones.</param>
/// <param name="RefusedPerSecond">How many were throttled in the last second.</param>
internal sealed record FlowEntry(string Keyspace, string User, int Running, int Waiting, int CompletedPerSecond, int RefusedPerSecond);

/// <summary>The sorted tables of one process.</summary>
/// <param name="Count">The number of tables.</param>
/// <param name="DiskBytes">Their size on disk.</param>
/// <param name="PendingMerges">The number of buckets whose merge is due or running.</param>
/// <param name="CacheBytes">The memory of the cached blocks.</param>
/// <param name="CacheHitRate">The share of blocks that reads have found in the cache since the start, from 0 to 1, if there was a read.</param>
internal sealed record TablesEntry(int Count, long DiskBytes, int PendingMerges, long CacheBytes, double? CacheHitRate = null);

/// <summary>The results of one kind of background work since the start of a process.</summary>
/// <param name="Name">Its name, which may change between releases.</param>
/// <param name="Running">How many runs are active now.</param>
/// <param name="Failures">How many runs have failed.</param>
/// <param name="ConsecutiveFailures">How many runs have failed since the last success. Always 0 for tasks that run once, such as a transfer.</param>
/// <param name="LastSuccess">The end of the last run without an error.</param>
/// <param name="LastFailure">The end of the last failed run.</param>
/// <param name="LastError">The error of that run, cut to 500 characters.</param>
internal sealed record WorkerEntry(
    string Name, int Running, long Failures, int ConsecutiveFailures, WallTime? LastSuccess = null, WallTime? LastFailure = null, string? LastError = null);

/// <summary>The protection, release and memory of one process.</summary>
/// <param name="Encryption">The state of its encryption at rest, as in <c>/v1/encryption</c>.</param>
/// <param name="Access">The access mode that it obeys.</param>
/// <param name="Tls">Whether it serves clients over TLS.</param>
/// <param name="RequiresClientCertificate">Whether it refuses connections without a client certificate.</param>
/// <param name="Release">The version of its program.</param>
/// <param name="MemoryUsedBytes">The memory that it uses.</param>
/// <param name="MemoryLimitBytes">The memory that it may use, once that is measured.</param>
/// <param name="EncryptsBackups">Whether it has a key for backups, if it has a backup target.</param>
/// <param name="CertificateExpiry">The earliest expiry of its certificates and authorities, if it has any.</param>
internal sealed record ProtectionEntry(
    string Encryption, string Access, bool Tls, bool RequiresClientCertificate, string Release, long MemoryUsedBytes, long? MemoryLimitBytes = null,
    bool? EncryptsBackups = null, WallTime? CertificateExpiry = null);

/// <summary>A link to another silo, as a silo sees it.</summary>
/// <param name="Peer">The name of the other silo. The founding silo of a datacenter has the datacenter's name.</param>
/// <param name="State"><c>up</c>, <c>down</c> or <c>refused</c>.</param>
/// <param name="Reason">Why the link is not up, or null if it is up.</param>
/// <param name="RoundTripMs">The round-trip time, or null if it was not measured.</param>
internal sealed record SiloLinkEntry(string Peer, string State, string? Reason, double? RoundTripMs);
