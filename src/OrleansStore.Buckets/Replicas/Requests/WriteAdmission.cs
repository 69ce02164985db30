using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Members;
using OrleansStore.Buckets.Replicas.Tables;
using OrleansStore.Buckets.Restores;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.StateMachine.Deduplication;

namespace OrleansStore.Buckets.Replicas.Requests;

/// <summary>Finds the reasons for which a leader refuses a transaction before proposing it: capacity, quotas, restores and the size of ranges.</summary>
internal sealed class WriteAdmission(AppliedState applied, ReplicaConditions conditions, Leadership leadership, FlushBarrier flushes)
{
    private BucketState State => applied.State;

    /// <summary>Returns the status with which a write is refused for lack of disk space or memory, or null if it may proceed.</summary>
    public WriteStatus? FindShortage(Transaction transaction) =>
        conditions.RefusesWritesWith is { } status && (conditions.RefusesDeletes || (!IsExempt(transaction) && NeedsCapacity(transaction, status)))
            && !IsAllowed(transaction, status)
            ? ThrottleIfHandingOver(status)
            : FindFlushShortage(transaction);

    /// <summary>Returns the status with which a request is refused because there is no room for its session or its result, or null.</summary>
    public WriteStatus? FindSessionShortage(RequestIdentity identity, WallTime now) => identity.Id.Form == RequestIdForm.Session
        ? State.FindSessionShortage(identity, now, State.SessionBytes > SessionTable.FreeBytes ? conditions.ReadSessionUse() : 0)
        : null;

    /// <summary>Whether a quota refuses a request. Locks and leases have their own limit, so that their holders can clean up.</summary>
    public bool ExceedsQuota(BucketRequest request, Transaction transaction) =>
        (request.IsOverQuota && transaction.AllOperations.Any(each => CountsForQuota(each) && StateGrowth.Grows(State, each)))
        || (request.IsOverFileQuota && transaction.AllOperations.Any(each => State.Effects.GrowthOf(each).FileBytes > 0))
        || ((transaction.UsesLocks || transaction.UsesLeases) && transaction.AllOperations.Any(AddsLockOrLease) && conditions.HasTooManyLocks());

    /// <summary>Whether a transaction will delete the user's records or files while puts are refused for lack of disk space, and that can help.</summary>
    public bool MustFreeSpace(Transaction transaction) => conditions.RefusesWritesWith == WriteStatus.DiskFull
        && transaction.AllOperations.Any(static step => step.IsDeletion)
        && transaction.BranchOf(succeeded: State.FindRejection(transaction) is null).Any(DeletesUserData) && !leadership.ExpectsSuccessor()
        && conditions.CanFreeEnoughSpace();

    /// <summary>Returns the reason that a restore or the ranges of a transaction keep it from being proposed, or null if it can be.</summary>
    public WriteStatus? FindObstacle(Transaction transaction) =>
        State.IsClosedFor(transaction) ? WriteStatus.Unavailable
        : transaction.NeedsCoordination || RestoreStep.IsStep(transaction) ? FindTooLargeRange(transaction)
        : null;

    /// <summary>Returns the reason the bucket cannot vote on its part of a cross-bucket transaction, or null if it can.</summary>
    public WriteStatus? FindObstacle(PartRequest request, TransactionPart part)
    {
        if (conditions.RefusesWritesWith is { } status && (conditions.RefusesDeletes || NeedsCapacity(part.Transaction, status))
            && !IsAllowed(part.Transaction, status))
        {
            return ThrottleIfHandingOver(status);
        }

        // A retry of a request that has committed, or may commit, must learn that outcome instead of failing on the quota.
        return FindFlushShortage(part.Transaction)
            ?? FindTooLargeRange(part.Transaction)
            ?? (ExceedsQuota(request, part.Transaction) && !State.Knows(part) ? WriteStatus.QuotaExceeded : null);
    }

    private static bool IsExempt(Transaction transaction) =>
        OutboxKeys.IsDelivery(transaction) || BucketSurvey.IsSeal(transaction) || RestoreStep.Ends(transaction);

    // A leased record of a front is part of its lease, such as the description of a Consul session.
    private static bool CountsForQuota(Operation operation) =>
        operation.Key.Namespace != NamespaceId.System && !(operation.Key.Namespace == NamespaceId.Fronts && operation.Owner is not null);

    private bool DeletesUserData(Operation step) => step.IsDeletion && (step.Key.Namespace == NamespaceId.Default || step.Key.Namespace.HoldsFiles)
        && (step.Kind == OperationKind.DeleteRange ? State.Records.Range(step.Keys).Any()
            : State.Records.TryGet(step.Key, out _) || (step.Key.Namespace == NamespaceId.Versions && State.Records.TryReadVersion(step.Key, out _)));

    private bool AddsLockOrLease(Operation step) => step.Kind == OperationKind.Lock || (LeaseId.IsLease(step.Key) && State.Effects.GrowthOf(step).Records > 0);

    private bool IsAllowed(Transaction transaction, WriteStatus shortage) => shortage == WriteStatus.Throttled && conditions.TryTakeAllowance(transaction);

    private bool NeedsCapacity(Transaction transaction, WriteStatus shortage) =>
        shortage == WriteStatus.MemoryFull ? StateGrowth.Grows(State, transaction) : !StateGrowth.OnlyDeletes(State, transaction);

    // Followers that cannot flush have only a little room while the bucket moves. If new values used it up, the move could not commit.
    private WriteStatus? FindFlushShortage(Transaction transaction) =>
        flushes.IsFull ? ThrottleIfHandingOver(flushes.LacksSpace && conditions.IsSpaceShort ? WriteStatus.DiskFull : WriteStatus.Throttled)
        : conditions.IsMoving && State.HasTables && leadership.NeedsSparedVoter && !IsExempt(transaction) && !StateGrowth.OnlyDeletes(State, transaction)
            ? WriteStatus.Throttled
            : null;

    // The caller repeats a throttled write, and then reaches the successor.
    private WriteStatus ThrottleIfHandingOver(WriteStatus shortage) => leadership.ExpectsSuccessor() ? WriteStatus.Throttled : shortage;

    private WriteStatus? FindTooLargeRange(Transaction transaction) =>
        State.HasTooLargeRange(transaction) || RangeMemory.Exceeds(State, transaction, conditions.MaxRangeBytes) || RangeMemory.KeepsTooMuch(State, transaction)
            ? WriteStatus.RangeTooLarge
            : null;
}
