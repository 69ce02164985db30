using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Locks;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.StateMachine;

/// <content>Locks: each request creates a record, which is an entry in the lock's wait queue. Deleting the record passes the lock to the next entry.</content>
public sealed partial class BucketState
{
    /// <summary>The total number of entries in the wait queues of all locks.</summary>
    public int LockCount => _records.Own.Locks;

    /// <summary>Whether this queue entry holds the lock.</summary>
    public bool HoldsLock(StoreKey place) => LockQueue.IsHeldFrom(Records, place);

    /// <summary>Returns the record of a lock's first holder with a <see cref="LockState"/> as its value, or null if the lock is free.</summary>
    /// <param name="key">As <see cref="LockToken.KeyOf"/> gives it.</param>
    public StoreRecord? DescribeLock(StoreKey key)
    {
        var line = LockQueue.Of(Records, key);
        return line.Count == 0
            ? null
            : line.First.ToRecord() with { Value = LockState.WithCounts(line.First.Value.Span, line.Holders, line.Count - line.Holders) };
    }

    /// <summary>Returns the result that rejects a transaction, or null if it would be applied. Does not change the state.</summary>
    /// <remarks>As for <see cref="FindFailedGuard"/>.</remarks>
    internal WriteResult? FindRejection(Transaction transaction)
    {
        // A lost lock is reported before other failed conditions, which may only follow from it.
        if (transaction.UsesLocks && HasLostLock(transaction))
        {
            return new WriteResult(WriteStatus.LockLost, Revision);
        }

        if (FindFailedGuard(transaction) is >= 0 and var failed)
        {
            return new WriteResult(WriteStatus.PreconditionFailed, Revision) { FailedGuard = failed };
        }

        return transaction.Operations is [{ Kind: OperationKind.Lock } request] && IsRefused(request) ? new WriteResult(WriteStatus.LockHeld, Revision) : null;
    }

    private bool HasLostLock(Transaction transaction)
    {
        foreach (var guard in transaction.Guards)
        {
            if (guard.Kind == GuardKind.HoldsLock && !Holds(guard))
            {
                return true;
            }
        }

        return false;
    }

    private bool IsRefused(Operation request)
    {
        var line = LockQueue.Of(Records, request.Key);
        return !line.HasCapacityFor(request.Permits) && (!request.Waits || line.Count >= StoreLimits.MaxLockLine);
    }

    private WriteResult TakeLock(Operation request)
    {
        var isFree = LockQueue.Of(Records, request.Key).HasCapacityFor(request.Permits);
        var revision = BeginChange();
        var requested = LockToken.OfKey(request.Key);
        var place = new LockToken(requested.Name, revision, requested.Nonce).Key;
        var value = LockState.Encode(AppliedTime, TimeSpan.FromMilliseconds(request.Expiry.Milliseconds), request.Value.Span);
        var record = PackedRecord.Pack(
            Operation.Put(place, value, flags: (uint)request.Permits), create: revision, modify: revision, version: 1, expiresAt: null);
        _records.Put(record);
        AddEvent(ChangeKind.Put, record);
        return new WriteResult(WriteStatus.Applied, revision) { Operations = [isFree ? OperationOutcome.Created : OperationOutcome.Waiting] };
    }
}
