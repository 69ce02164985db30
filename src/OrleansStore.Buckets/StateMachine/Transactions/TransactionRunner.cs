using System.Collections.Immutable;
using OrleansStore.Buckets.Locks;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Changes;

namespace OrleansStore.Buckets.StateMachine.Transactions;

/// <summary>Runs a transaction of any form on the records. It does not look at request ids or at the locks of prepared parts.</summary>
internal sealed class TransactionRunner(
    ChangeJournal journal, RecordTable records, RecordWriter writer, Preconditions preconditions, StepRunner steps, OrderedRunner ordered)
{
    public WriteResult Run(Transaction transaction)
    {
        if (transaction.IsExtended)
        {
            return transaction.Ordered is { } inOrder ? ordered.Run(inOrder) : RunExtended(transaction);
        }

        if (preconditions.FindRejection(transaction) is { } rejection)
        {
            return rejection;
        }

        if (transaction.Operations is [{ Kind: OperationKind.Lock } request])
        {
            return TakeLock(request);
        }

        if (preconditions.FindLeaseObstacle(transaction, transaction.Operations) is { } obstacle)
        {
            return new WriteResult(obstacle, journal.Revision);
        }

        var outcomes = ImmutableArray.CreateBuilder<OperationOutcome>(transaction.Operations.Length);
        var missing = 0;
        foreach (var operation in transaction.Operations)
        {
            var outcome = operation.Kind == OperationKind.Put ? writer.Put(operation) : writer.Delete(operation.Key, operation);
            missing += outcome == OperationOutcome.Missing ? 1 : 0;
            outcomes.Add(outcome);
        }

        // NotFound means that every operation found its key missing. A transaction with only guards counts as applied.
        var status = missing > 0 && missing == outcomes.Count ? WriteStatus.NotFound : WriteStatus.Applied;
        return new WriteResult(status, journal.Revision) { Operations = outcomes.MoveToImmutable() };
    }

    /// <summary>Adds the results of its reads, which are not stored, to the remembered result of a transaction.</summary>
    public WriteResult ReadAgain(Transaction transaction, WriteResult answer) => transaction.Ordered is { } original && answer.Ordered is { } remembered
        ? ordered.Replay(original, answer, remembered)
        : steps.ReadAgain(transaction, answer);

    private WriteResult RunExtended(Transaction transaction)
    {
        if (transaction.UsesLocks && preconditions.HasLostLock(transaction))
        {
            return new WriteResult(WriteStatus.LockLost, journal.Revision);
        }

        var failed = preconditions.FindFailedGuard(transaction);
        if (failed >= 0 && !transaction.HasOtherwise)
        {
            return new WriteResult(WriteStatus.PreconditionFailed, journal.Revision) { FailedGuard = failed };
        }

        var operations = failed < 0 ? transaction.Operations : transaction.Otherwise;
        if (preconditions.FindLeaseObstacle(transaction, operations) is { } obstacle)
        {
            return new WriteResult(obstacle, journal.Revision);
        }

        if (operations is [{ Kind: OperationKind.DeleteRange } deletion])
        {
            return steps.DeleteRange(deletion) with { Succeeded = failed < 0 };
        }

        var answer = steps.Perform(operations);
        return answer with { Succeeded = failed < 0 || answer.Status != WriteStatus.Applied };
    }

    /// <summary>Adds an entry to the wait queue of a lock. The entry is a record, and deleting it passes the lock to the next entry.</summary>
    private WriteResult TakeLock(Operation request)
    {
        var isFree = LockQueue.Of(records.Reader, request.Key).HasCapacityFor(request.Permits);
        var revision = journal.BeginChange();
        var requested = LockToken.OfKey(request.Key);
        var entry = new LockToken(requested.Name, revision, requested.Nonce).Key;
        var value = LockState.Encode(journal.Time, TimeSpan.FromMilliseconds(request.Expiry.Milliseconds), request.Value.Span);
        var record = PackedRecord.Pack(
            Operation.Put(entry, value, flags: (uint)request.Permits), create: revision, modify: revision, version: 1, expiresAt: null);
        writer.Store(record);
        return new WriteResult(WriteStatus.Applied, revision) { Operations = [isFree ? OperationOutcome.Created : OperationOutcome.Waiting] };
    }
}
