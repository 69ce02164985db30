using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Replicas.LocalState;

/// <summary>The conditions of this process and the group, as the driver reported them. <see cref="BucketReplica"/> documents and sets them.</summary>
internal sealed class ReplicaConditions
{
    public IReadOnlyCollection<ReplicaId> Unreachable { get; set; } = [];

    /// <summary>The members that have a low election priority for another reason than a lack of disk space or memory.</summary>
    public ReplicaId[] SparedWithRoom { get; set; } = [];

    /// <summary>The round trip to the farthest silo, without queueing; zero if none is distant.</summary>
    public TimeSpan Distance { get; set; }

    /// <summary>The share as of the doublings that every voter has completed. A witness has no state from which it could tell.</summary>
    public BucketShare Share { get; set; }

    public bool CampaignsFirst { get; set; }

    public bool IsChangingMembers { get; set; }

    public LogIndex? LeftUpTo { get; set; }

    public WriteStatus? RefusesWritesWith { get; set; }

    public bool RefusesDeletes { get; set; }

    public bool IsSpaceShort { get; set; }

    /// <summary>Returns false if the disk would stay below its reserve even without all the records and history of this silo.</summary>
    public Func<bool> CanFreeEnoughSpace { get; set; } = static () => true;

    /// <summary>Returns the space that is left until this silo refuses puts.</summary>
    public Func<long> ReadFreeBytes { get; set; } = static () => long.MaxValue;

    /// <summary>Whether a reachable member with the records is short of disk space.</summary>
    public bool HasFullMember { get; set; }

    /// <summary>Whether this replica last proposed a shorter history to free disk space, and not memory. The command does not tell.</summary>
    public bool TrimmedForDisk { get; set; }

    /// <summary>Whether the last snapshot that failed had another cause than a full disk.</summary>
    public bool HadSaveError { get; set; }

    public bool IsMemoryShort { get; set; }

    public bool TrustsClock { get; set; } = true;

    /// <summary>Whether the storage has tables, so that the replica may move its state there without a request from the driver.</summary>
    public bool CanStoreTables { get; set; }

    public long MaxRangeBytes { get; set; } = long.MaxValue;

    /// <summary>Returns whether the changes of all buckets exceed their budget. That can change many times between two ticks.</summary>
    public Func<bool> IsBudgetExceeded { get; set; } = static () => false;

    /// <summary>Takes a write from the small allowance that its keyspace has while the silo throttles writes.</summary>
    public Func<Transaction, bool> TryTakeAllowance { get; set; } = static _ => false;

    /// <summary>The memory that the silo has for replies; null for no limit.</summary>
    public IReplyBudget? ReplyBudget { get; set; }

    /// <summary>Returns whether the locks and leases of the keyspace have used up their share of the silo.</summary>
    public Func<bool> HasTooManyLocks { get; set; } = static () => false;

    /// <summary>Returns the used part of the memory that the silo has for the sessions of the keyspace.</summary>
    public Func<double> ReadSessionUse { get; set; } = static () => 0;

    /// <summary>Returns the memory that the changes of all buckets take.</summary>
    public Func<long> ReadSiloChangeBytes { get; set; } = static () => 0;

    /// <summary>Whether the placement takes the bucket away from one of its voters. Unlike <see cref="IsChangingMembers"/>, followers know this too.</summary>
    public bool IsMoving { get; set; }

    /// <summary>The voters and learners from which the placement takes the bucket away.</summary>
    public ReplicaId[] Leaving { get; set; } = [];

    /// <summary>Whether the keyspace has local reads, so that a follower in use keeps a read lease.</summary>
    public bool ReadsLocally { get; set; }

    /// <summary>Whether the bucket counts as in use without requests, because waking it would cost a distant caller round trips.</summary>
    public bool StaysAwake { get; set; }

    /// <summary>Whether the driver can send a snapshot that is not in its storage.</summary>
    public bool SendsUnsavedState { get; set; }
}
