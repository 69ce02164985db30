using OrleansStore.Backup.Requests;
using OrleansStore.Files.Keeping.Requests;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Access;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Status;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation;

/// <summary>The states that the seeds must reach. Without them, the runs would test less than they seem to.</summary>
internal static class RareStates
{
    /// <summary>The states that the seeds of CI must reach. Any change of the product changes the runs, so each must be common to several seeds.</summary>
    public static readonly string[] Required =
    [
        .. Enum.GetValues<SimFaultKind>().Select(kind => $"fault {kind}"),
        "get Found", "get NotFound", "put Applied", "put OutcomeUnknown", "put Unavailable", "put DiskFull", "put MemoryFull", "compare-and-set Applied",
        "compare-and-set PreconditionFailed", "delete Applied",
        "delete NotFound", "transaction Applied", "transaction PreconditionFailed", "outcome Applied", "outcome NeverApplied", "expiring put Applied",
        "branching transaction Applied", "no answer at all", "leader change", "learner", "joint configuration",
        "activated again", "activation refused", "damage found", "poisoned log", "awake again in a partition", "awake again in memory",
        "quorum without the others", "disks full everywhere", "leader parked beyond a lease", "follower parked beyond a lease",
        "replaced in turn", "quorum with room", "lock held", "lock of a dead holder", "protected put Applied", "protected put LockLost", "past Found",
        "past compared", "deletion by prefix Applied",
        "lease over", "lease of a dead client", "leased put Applied", "leased put LeaseEnded", "lease described", "local lease kept", "record released",
        "abandoned under leader changes", "waiter cancelled before its turn",
        "all buckets moved", "stop approved beside a half-broken silo", "stop refused beside a half-broken silo",
        "read of all accounts Applied", "transfer Applied", "wide count Applied", "wide transaction Applied", "wide transaction PreconditionFailed",
        "wide transaction sent again", "wide outcome Applied", "wide outcome NeverApplied",
        "ordered transaction Applied", "ordered transaction PreconditionFailed", "first branch over buckets", "second branch over buckets",
        "keyspace created", "keyspace deleted", "put in a keyspace Applied", "read in a keyspace", "watch ended with its keyspace",
        "policy changed", "asynchronous datacenter", "replica without records", "transaction over keyspaces Applied",

        // The features of a whole datacenter.
        "crash during bootstrap", "damaged records copied again", "return to the older release", "upgrade finalized under faults",
        "bucket split under faults", "second split under faults", "leader change in a doubling", "child without records",
        "voters exchanged within a datacenter", "growing keyspace doubled", "thousands of overlapping operations",
        "table read", "table read failed", "tables in a joining datacenter",
        "files read back", "copy of a block damaged",
        "backup under faults", "backup failed", "backup met a prepared transaction", "backup restored", "backup with layers equals a full one",
        "encrypted disk searched", "data key rotated", "plaintext in unencrypted records", "plaintext in an unencrypted block",
        "caller allowed", "caller Forbidden", "caller Unauthenticated", "revocation obeyed",
        "HTTP answer lost", "HTTP request late", "HTTP clients cut off", "HTTP write repeated", "HTTP request Unknown", "HTTP request Failed", "watch resumed",

        // Indexes.
        "document Applied", "document DuplicateValue", "document sent twice", "unique values swapped", "absent value inserted", "write found by a query",
        "query of several pages", "index Building", "index Dropped", "indexes audited", "indexes restored from a backup",

        // Jobs.
        "job sent twice", "job merged by its id", "job run alone", "schedule fired", "late completion refused", "dead jobs retried", "running job cancelled",
        "claim repeated", "queue beside a wrong clock", "jobs audited", "planned steps sent twice", "steps audited",

        // The operator. A new administrative request is missing here until a workload issues it.
        .. ListAdministrativeRequests().Select(OperatorConsole.StateOf),
        .. Enum.GetValues<SiloChangeKind>().Select(kind => $"silo {kind}"),
        .. Enum.GetValues<DatacenterChangeKind>().Select(kind => $"datacenter {kind}"),
        "silo added under faults", "silo absent", "silo Lost refused", "silo Remove refused", "silo at a new address", "empty folder admitted",
        "former folder put back", "approval compared with the disks", "doubling cancelled", "keyspace restored into the running store",
        "keyspace restored in place", "restore in place interrupted",
        "wipe while buckets move or split", "table missing", "table damaged", "damaged table replaced", "disk full for good",
        "large values ended together", "list of several pages", "fault aimed at a change", "damage at rest",

        // Distant datacenters.
        "follower commit", "follower commit after a membership change", "follower commit after a snapshot", "follower commit after a split",
        "follower commit in a transaction over buckets", "follower commit of an expiring record", "follower commit with a witness",
        "follower commit with several silos",
        "local read", "local read after a membership change", "local read after a snapshot", "local read after a split",
        "local read in a transaction over buckets", "local read of a list", "local read of an expiring record", "local read with a witness",
        "local read with several silos", "read policy switched", "unused bucket kept awake",

        // Each of these is the setting of a bug that the simulation has found.
        "newer snapshot offered soon after an older one", // It was installed under the index of the older one.
        "crash soon after joining", // The datacenter had reported its join before the new configuration was durable.
        "activation refused under a clock that was set back", // The retry followed the wall clock.
        "lease kept without free space", // The lease lost its remaining time when its end could not be written.
        "asleep soon after a lock ended", // The replica was woken again and again.
        "list at a recent time", // It did not wait for commands in flight.
        "leader without free space while members change", // It proposed the change in every tick, so no replica could take over.
        "bucket moved back", // A datacenter with an outdated topology ignored it.
        "message for a bucket that has left", // The replica woke and campaigned forever.
        "joining while buckets move", // The datacenter reported ready while a departing bucket counted on its lost replica.
        "reply lost during a read of all accounts", // The transaction missed a record.
        "transaction over sleeping buckets", // It was aborted repeatedly before the new leaders received it.
        "keyspace deleted while a datacenter joins", // The datacenter waited for the deleted buckets.
        "former witness votes without records", // As the leader, it made itself the only voter.
        "new witness dropped its records", // The group fell asleep before it had instructed the witness.
        "departed replica dropped its records", // It tried only once.
    ];

    /// <summary>The states that only thousands of seeds must reach. <c>infra/simulate.sh</c> checks them.</summary>
    public static readonly string[] InLongRuns =
    [
        "witness leads", "transaction over keyspaces KeyspaceDeleting", "all replaced in turn", "flipped bit", "misdirected write", "outcome Expired",
        "joint configuration during a crash", "snapshot resumed", "local read with five voters",
    ];

    /// <summary>Lists the requests that describe a change for the audit log, except those with which any user begins and ends a session.</summary>
    private static IEnumerable<Type> ListAdministrativeRequests() =>
        from project in (Type[])[typeof(StatusRequest), typeof(CreateBackupRequest), typeof(ChangeDiskRequest)]
        from type in project.Assembly.GetTypes()
        where !type.IsAbstract && type != typeof(LoginRequest) && type != typeof(LogoutRequest)
        where type.GetProperty(nameof(StatusRequest.ChangeDescription))?.GetMethod is { } getter
            && getter.DeclaringType != getter.GetBaseDefinition().DeclaringType
        select type;
}
