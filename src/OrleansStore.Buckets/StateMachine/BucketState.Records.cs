using System.Collections.Immutable;
using OrleansStore.Buckets.Files;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Locks;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Steps;

namespace OrleansStore.Buckets.StateMachine;

/// <content>Transactions on records.</content>
public sealed partial class BucketState
{
    /// <summary>Evaluates the guards of a transaction against the current records. Does not change the state.</summary>
    /// <returns>The index of the first guard that does not hold; -1 if all hold.</returns>
    /// <remarks>
    /// A leader may use this to answer without the log only if it could serve a linearizable read and no pending proposal touches one of the keys. Such an
    /// answer is not remembered.
    /// </remarks>
    public int FindFailedGuard(Transaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        for (var i = 0; i < transaction.Guards.Length; i++)
        {
            if (!Holds(transaction.Guards[i]))
            {
                return i;
            }
        }

        return -1;
    }

    private WriteResult Run(Transaction transaction)
    {
        if (transaction.IsExtended)
        {
            return transaction.Ordered is { } ordered ? RunOrdered(ordered) : RunExtended(transaction);
        }

        if (FindRejection(transaction) is { } rejection)
        {
            return rejection;
        }

        if (transaction.Operations is [{ Kind: OperationKind.Lock } request])
        {
            return TakeLock(request);
        }

        if (FindLeaseObstacle(transaction, transaction.Operations) is { } obstacle)
        {
            return new WriteResult(obstacle, Revision);
        }

        var outcomes = ImmutableArray.CreateBuilder<OperationOutcome>(transaction.Operations.Length);
        var missing = 0;
        foreach (var operation in transaction.Operations)
        {
            var outcome = operation.Kind == OperationKind.Put ? PutRecord(operation) : DeleteRecord(operation.Key, operation);
            missing += outcome == OperationOutcome.Missing ? 1 : 0;
            outcomes.Add(outcome);
        }

        // NotFound means that every operation found its key missing. A transaction with only guards counts as applied.
        var status = missing > 0 && missing == outcomes.Count ? WriteStatus.NotFound : WriteStatus.Applied;
        return new WriteResult(status, Revision) { Operations = outcomes.MoveToImmutable() };
    }

    private bool Holds(Guard guard)
    {
        if (guard.Kind == GuardKind.HoldsLock)
        {
            return LockQueue.IsHeldFrom(Records, guard.Key);
        }

        if (guard.Kind == GuardKind.Before)
        {
            return AppliedTime < guard.Deadline;
        }

        if (guard.Kind is GuardKind.Compare or GuardKind.CompareRange)
        {
            return Compares.Hold(Records, guard);
        }

        var exists = Records.TryGet(guard.Key, out var record);
        return guard.Kind switch
        {
            GuardKind.Exists => exists,
            GuardKind.NotExists => !exists,
            GuardKind.RevisionIn => exists && guard.Revisions.Contains(record.ModifyRevision),
            GuardKind.RevisionNotIn => !exists || !guard.Revisions.Contains(record.ModifyRevision),
            _ => exists && record.Value.Span.SequenceEqual(guard.Value.Span),
        };
    }

    private OperationOutcome PutRecord(Operation put)
    {
        var replaces = Records.TryGet(put.Key, out var previous);
        var isSilent = IsSilent(put.Key, put.Value.Span);
        var revision = isSilent ? Revision : BeginChange();
        if (FeatureLevel >= FeatureLevels.Restore && RevisionAdvance.IsAdvance(put.Key))
        {
            // Records that expired with this command keep the revision before the gap.
            revision = Revision = RevisionAdvance.Choose(revision, AppliedTime);
        }

        var record = PackedRecord.Pack(
            put,
            create: replaces ? previous.CreateRevision : revision,
            modify: revision,
            version: replaces && !isSilent ? previous.Version + 1 : 1,
            ExpiryOf(put).EndsAt(AppliedTime));
        _records.Put(record);
        AddEvent(ChangeKind.Put, record, previous, isSilent);
        FollowPut(put.Key, replaces);
        MoveToTrash(previous, put);
        return replaces ? OperationOutcome.Replaced : OperationOutcome.Created;
    }

    private OperationOutcome DeleteRecord(StoreKey key, Operation? step = null)
    {
        if (!Records.TryGet(key, out var record))
        {
            return OperationOutcome.Missing;
        }

        RemoveRecord(record, ChangeKind.Delete, step);
        return OperationOutcome.Deleted;
    }

    private void RemoveRecord(PackedRecord record, ChangeKind kind, Operation? step = null)
    {
        var mapKey = ByKey.Of(record.Item);
        _records.Remove(mapKey);
        var isSilent = IsSilent(new StoreKey(record.Namespace, record.Key), record.Value.Span);
        AddEvent(kind, PackedRecord.PackTombstone(mapKey, isSilent ? Revision : BeginChange()), record, isSilent);
        FollowRemoval(record);
        MoveToTrash(record, step);
    }

    private void MoveToTrash(PackedRecord ended, Operation? step)
    {
        if (ended.IsValid && ended.Namespace.BelongsToFiles && TrashRule.EntryOf(ended, step, AppliedTime) is { } entry)
        {
            PutRecord(entry);
        }
    }

    // A record needs a revision of at least 1, so the first change of a bucket is never silent.
    private bool IsSilent(StoreKey key, ReadOnlySpan<byte> value) =>
        FeatureLevel >= FeatureLevels.Restore && Revision != Revision.None && SilentRecords.Include(key, value);

    /// <summary>Raises the revision for the first change. Expirations and operations of a command share it, until <see cref="CloseRevision"/>.</summary>
    private Revision BeginChange()
    {
        if (!_isRevisionOpen)
        {
            Revision = Revision.Next;
            _isRevisionOpen = true;
        }

        return Revision;
    }

    /// <summary>Makes the next change take a new revision.</summary>
    private void CloseRevision() => _isRevisionOpen = false;
}
