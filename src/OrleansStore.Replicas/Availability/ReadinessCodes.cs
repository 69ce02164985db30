namespace OrleansStore.Service.Availability;

/// <summary>The codes of <see cref="ReadinessReason"/>. Programs compare them: they are never renamed.</summary>
public static class ReadinessCodes
{
    /// <summary>Blocks. The process is being stopped.</summary>
    public const string Stopping = "stopping";

    /// <summary>Blocks. This datacenter was removed from the store. It never becomes ready again, and can be stopped.</summary>
    public const string Removed = "removed";

    /// <summary>Blocks. There is no store yet, or this datacenter has not found it.</summary>
    public const string NotFormed = "not-formed";

    /// <summary>Blocks. The storage is being opened.</summary>
    public const string Opening = "opening";

    /// <summary>Blocks. The storage has failed, and the process must be restarted.</summary>
    public const string StorageFailed = "storage-failed";

    /// <summary>Blocks. The storage cannot make anything durable at present.</summary>
    public const string StorageStalled = "storage-stalled";

    /// <summary>Blocks. The datacenter started with empty storage, and not all buckets have been replicated to it.</summary>
    public const string Joining = "joining";

    /// <summary>The datacenter is catching up with missed writes. Blocks after a start and after the datacenter was cut off; otherwise warns.</summary>
    public const string CatchingUp = "catching-up";

    /// <summary>Blocks. This datacenter reaches a majority of the replicas of fewer than half of the buckets.</summary>
    public const string NoMajority = "no-majority";

    /// <summary>Blocks. A reason that has no code of its own.</summary>
    public const string Unavailable = "unavailable";

    /// <summary>Warns. Some buckets have no majority that can be reached.</summary>
    public const string BucketsWithoutMajority = "buckets-without-majority";

    /// <summary>Warns. Some buckets have permanently lost the majority of their replicas.</summary>
    public const string BucketsLost = "buckets-lost";

    /// <summary>Warns. Transactions keep keys locked until another bucket has a majority again.</summary>
    public const string KeysLocked = "keys-locked";

    /// <summary>Warns. Some replicas here have stopped because of damage or a bug.</summary>
    public const string ReplicasFailed = "replicas-failed";

    /// <summary>Warns. Another datacenter cannot be reached.</summary>
    public const string DatacenterUnreachable = "datacenter-unreachable";

    /// <summary>Warns. The disk reserve is used up here: other datacenters take the writes.</summary>
    public const string DiskFull = "disk-full";

    /// <summary>Warns. The memory of this machine is short.</summary>
    public const string MemoryShort = "memory-short";

    /// <summary>Warns. The data is not upgraded to this release yet. A rollback is possible, and new features are refused.</summary>
    public const string UpgradePending = "upgrade-pending";

    /// <summary>Warns. Older data cannot be rewritten with the newest data key, or the master keys cannot be reloaded.</summary>
    public const string EncryptionStalled = "encryption-stalled";

    /// <summary>Warns. The log or a snapshot is damaged, and the datacenter waits until it can copy its records from the others.</summary>
    public const string RecordsDamaged = "records-damaged";

    /// <summary>The latest step of a background worker ended with an unexpected exception. The step is repeated.</summary>
    public const string WorkerFailing = "worker-failing";

    /// <summary>Warns. Buckets are moving to other datacenters after a topology change.</summary>
    public const string BucketsMoving = "buckets-moving";

    /// <summary>Warns. The clock disagrees with the others', so this datacenter does not lead.</summary>
    public const string ClockOff = "clock-off";

    /// <summary>Warns. HTTP is served beyond loopback, and access control is off or only audits.</summary>
    public const string AccessOff = "access-off";

    /// <summary>Warns. Access control is on, but HTTP or the links of this datacenter are served without TLS.</summary>
    public const string AccessInsecure = "access-insecure";

    /// <summary>Warns. This process obeys a stricter access mode than the store has.</summary>
    public const string AccessModeDiffers = "access-mode-differs";

    /// <summary>Warns. Access control is on, and this process cannot confirm its users and roles, so it refuses most requests.</summary>
    public const string AccessStale = "access-stale";

    /// <summary>Warns. Some users, roles or credentials cannot be read.</summary>
    public const string AccessRecordsUnreadable = "access-records-unreadable";

    /// <summary>Warns. The root token file exists.</summary>
    public const string RootToken = "root-token";

    /// <summary>Warns. A certificate, its chain or a trusted authority expires soon or has expired.</summary>
    public const string CertificateExpiring = "certificate-expiring";

    /// <summary>Warns. The certificate files cannot be used. The previous certificate, if there is one, stays in use.</summary>
    public const string CertificateUnusable = "certificate-unusable";

    /// <summary>Warns. An authority for clients is set, but clients without a certificate have full access.</summary>
    public const string ClientCertificateOptional = "client-certificate-optional";

    /// <summary>Warns. The processes of the store differ in encryption, TLS or access mode.</summary>
    public const string ProtectionDiffers = "protection-differs";

    /// <summary>Warns. The processes of the store run different releases.</summary>
    public const string ReleaseDiffers = "release-differs";

    /// <summary>Warns. The processes of the store have different memory limits.</summary>
    public const string MemoryDiffers = "memory-differs";

    /// <summary>Warns. A backup target cannot be used, or its last backup failed or is partial.</summary>
    public const string BackupFailing = "backup-failing";

    /// <summary>Warns. The audit log cannot be written.</summary>
    public const string AuditLogFailing = "audit-log-failing";

    /// <summary>Warns. A disk for the blocks of files is not mounted or cannot be used.</summary>
    public const string DiskUnavailable = "disk-unavailable";

    /// <summary>Warns. The volume of the data folder or of a disk is running out of inodes.</summary>
    public const string InodesLow = "inodes-low";

    /// <summary>Warns. Some blocks of files have fewer copies within reach than their keyspace asks for.</summary>
    public const string FilesDegraded = "files-degraded";

    /// <summary>Warns. Some blocks of files have no intact copy.</summary>
    public const string FilesDamaged = "files-damaged";

    /// <summary>Warns. An index could not be built, because documents do not fit it.</summary>
    public const string IndexFailed = "index-failed";

    /// <summary>Warns. The build or drop of an index is not making progress.</summary>
    public const string IndexStalled = "index-stalled";

    /// <summary>Warns. A schedule of jobs cannot fire here, because this machine lacks its time zone.</summary>
    public const string ZoneMissing = "zone-missing";

    /// <summary>Warns. Disk operations are overdue.</summary>
    public const string StorageSlow = "storage-slow";

    /// <summary>Warns. Another user of the database server has held a snapshot for over a minute, which makes writes slower.</summary>
    public const string DatabaseSnapshotOld = "database-snapshot-old";

    /// <summary>Warns. This silo has no link to a silo that others reach.</summary>
    public const string PartlyCutOff = "partly-cut-off";

    /// <summary>Warns. Another silo has failed repeatedly, and must stay healthy for a while before it leads again.</summary>
    public const string DatacenterUnstable = "datacenter-unstable";

    /// <summary>Warns. A message of another silo could not be decoded in the last ten minutes.</summary>
    public const string PayloadsDropped = "payloads-dropped";

    /// <summary>Warns. Calls to the grains of buckets have been failing for ten seconds or more.</summary>
    public const string GrainCallsFailing = "grain-calls-failing";
}
