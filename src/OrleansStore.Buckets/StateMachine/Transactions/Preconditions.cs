using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Leases;
using OrleansStore.Buckets.Locks;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Buckets.StateMachine.Indexes;
using OrleansStore.Buckets.Steps;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.StateMachine.Transactions;

/// <summary>Checks the guards, locks and leases that a transaction depends on. Changes nothing.</summary>
internal sealed class Preconditions(
    BucketSettings settings, ChangeJournal journal, RecordTable records, LeaseReader leases, IndexTable indexes, ClaimTable claims)
{
    /// <summary>Returns the index of the first guard that does not hold, or -1 if all hold.</summary>
    public int FindFailedGuard(Transaction transaction)
    {
        for (var i = 0; i < transaction.Guards.Length; i++)
        {
            if (!Holds(transaction.Guards[i], transaction))
            {
                return i;
            }
        }

        return -1;
    }

    /// <summary>Returns the result that rejects a transaction, or null if it would be applied.</summary>
    public WriteResult? FindRejection(Transaction transaction)
    {
        // A lost lock is reported before other failed conditions, which may only follow from it.
        if (transaction.UsesLocks && HasLostLock(transaction))
        {
            return new WriteResult(WriteStatus.LockLost, journal.Revision);
        }

        if (FindFailedGuard(transaction) is >= 0 and var failed)
        {
            return new WriteResult(WriteStatus.PreconditionFailed, journal.Revision) { FailedGuard = failed };
        }

        return transaction.Operations is [{ Kind: OperationKind.Lock } request] && IsRefused(request)
            ? new WriteResult(WriteStatus.LockHeld, journal.Revision)
            : null;
    }

    private bool HasLostLock(Transaction transaction)
    {
        foreach (var guard in transaction.Guards)
        {
            if (guard.Kind == GuardKind.HoldsLock && !Holds(guard, transaction))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the reason the steps of a branch that use leases cannot be performed, or null if they can.</summary>
    public WriteResult? FindLeaseObstacle(Transaction transaction, bool succeeded) =>
        transaction.UsesLeases && settings.FeatureLevel >= FeatureLevels.Coordination && leases.FindObstacle(transaction.BranchOf(succeeded)) is { } obstacle
            ? new WriteResult(obstacle, journal.Revision)
            : null;

    private bool Holds(Guard guard, Transaction transaction)
    {
        if (guard.Field is CompareField.Schema or CompareField.Holders)
        {
            return FieldComparison.Of(guard).MatchesNumber(
                guard.Field == CompareField.Holders ? claims.CountHolders(guard.Key, ClaimTicket.Of(transaction))
                : indexes.FindCopy(CollectionName.OfDocument(guard.Key)) is { Exists: true } copy ? (Int128)copy.Version
                : long.MaxValue);
        }

        if (guard.Kind == GuardKind.HoldsLock)
        {
            return LockQueue.IsHeldFrom(records.Reader, guard.Key);
        }

        if (guard.Kind == GuardKind.Before)
        {
            return journal.Time < guard.Deadline;
        }

        if (guard.Kind == GuardKind.CompareRange)
        {
            return FieldComparison.Of(guard).Holds(records.Reader.Range(guard.Keys));
        }

        var exists = records.Reader.TryGet(guard.Key, out var record);
        return guard.Kind switch
        {
            GuardKind.Compare => FieldComparison.Of(guard).Holds(exists ? record : default),
            GuardKind.Exists => exists,
            GuardKind.NotExists => !exists,
            GuardKind.RevisionIn => exists && guard.Revisions.Contains(record.ModifyRevision),
            GuardKind.RevisionNotIn => !exists || !guard.Revisions.Contains(record.ModifyRevision),
            _ => exists && record.Value.Span.SequenceEqual(guard.Value.Span),
        };
    }

    private bool IsRefused(Operation request)
    {
        var queue = LockQueue.Of(records.Reader, request.Key);
        return !queue.HasCapacityFor(request.Permits) && (!request.Waits || queue.Count >= StoreLimits.MaxLockLine);
    }
}
