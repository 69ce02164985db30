using System.Collections.Immutable;
using System.Text;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Steps;

namespace OrleansStore.Buckets.StateMachine;

/// <content>Extended transactions: two branches, and steps that read and compute.</content>
public sealed partial class BucketState
{
    // The content type that clients use for text. A counter is stored as text.
    private const string NumberContentType = "text/plain; charset=utf-8";

    /// <summary>Whether a range that a transaction compares or counts has more records than it may. Changes nothing.</summary>
    /// <remarks>
    /// The leader checks this before it proposes, and the check is not repeated at apply time. The limit only bounds the replicas' work, so a few extra records
    /// do no harm.
    /// </remarks>
    internal bool HasTooLargeRange(Transaction transaction)
    {
        var records = Records;
        return transaction.IsExtended && (
            transaction.Guards.Any(guard => guard.Kind == GuardKind.CompareRange && guard.Field != CompareField.Count && IsTooLarge(guard.Key))
            || transaction.AllOperations.Any(step => step.Kind == OperationKind.GetRange && step.Limit == 0 && IsTooLarge(step.Key)));

        bool IsTooLarge(StoreKey prefix) => records.Range(prefix).Skip(StoreLimits.MaxRangeRecords).Any();
    }

    private WriteResult RunExtended(Transaction transaction)
    {
        if (transaction.UsesLocks && HasLostLock(transaction))
        {
            return new WriteResult(WriteStatus.LockLost, Revision);
        }

        var failed = FindFailedGuard(transaction);
        if (failed >= 0 && !transaction.HasOtherwise)
        {
            return new WriteResult(WriteStatus.PreconditionFailed, Revision) { FailedGuard = failed };
        }

        var operations = failed < 0 ? transaction.Operations : transaction.Otherwise;
        if (FindLeaseObstacle(transaction, operations) is { } obstacle)
        {
            return new WriteResult(obstacle, Revision);
        }

        if (operations is [{ Kind: OperationKind.DeleteRange } deletion])
        {
            return DeleteRange(deletion) with { Succeeded = failed < 0 };
        }

        var answer = Perform(operations);
        return answer with { Succeeded = failed < 0 || answer.Status != WriteStatus.Applied };
    }

    private WriteResult Perform(ImmutableArray<Operation> operations)
    {
        // Nothing changes before it is known that all steps can be performed.
        var steps = new StepResult[operations.Length];
        if (TakeSteps(operations, steps) is { } refusal)
        {
            return refusal;
        }

        var outcomes = ImmutableArray.CreateBuilder<OperationOutcome>(operations.Length);
        for (var i = 0; i < steps.Length; i++)
        {
            outcomes.Add(operations[i].IsRead ? OperationOutcome.Read : Change(operations[i], steps[i]));
        }

        return Applied(steps, outcomes.MoveToImmutable());
    }

    private WriteResult Applied(StepResult[] steps, ImmutableArray<OperationOutcome> outcomes) => new(WriteStatus.Applied, Revision)
    {
        Steps = outcomes.Any(StepResult.IsGivenWith) ? [.. steps] : [],
        Operations = outcomes,
    };

    /// <summary>Reads and computes. All steps see the state before the first change.</summary>
    /// <returns>The result that rejects the transaction, or null if all steps can be performed.</returns>
    private WriteResult? TakeSteps(ImmutableArray<Operation> operations, StepResult[] steps)
    {
        var reader = new StepReader(new RecordsAsOf(Records));
        for (var i = 0; i < steps.Length; i++)
        {
            if (operations[i].IsRead)
            {
                steps[i] = reader.Read(operations[i]);
            }
            else if (operations[i].Kind == OperationKind.Increment && !TryAdd(operations[i], out steps[i], out var status))
            {
                return new WriteResult(status, Revision) { FailedStep = i };
            }
        }

        return null;
    }

    private WriteResult DeleteRange(Operation deletion)
    {
        var (found, bytes, hasMore) = (new List<PackedRecord>(), 0L, false);
        foreach (var record in Records.Range(deletion.Key))
        {
            if (found.Count == deletion.Limit || bytes >= StoreLimits.MaxRangeDeletionBytes)
            {
                hasMore = true;
                break;
            }

            found.Add(record);
            bytes += record.Bytes.Length;
        }

        var deleted = 0;
        foreach (var record in found)
        {
            // Records can be overdue if more expired than one command removes. Report them as expired, not as deleted.
            var isDue = record.ExpiresAt <= AppliedTime;
            RemoveRecord(record, isDue ? ChangeKind.Expired : ChangeKind.Delete);
            deleted += isDue ? 0 : 1;
        }

        return new WriteResult(WriteStatus.Applied, Revision)
        {
            Operations = [OperationOutcome.RangeDeleted],
            Steps = [new StepResult { Number = deleted, HasMore = hasMore }]
        };
    }

    /// <summary>Adds the read results to the remembered result of an earlier attempt, by reading the state as it was before that transaction.</summary>
    private WriteResult ReadAgain(Transaction transaction, WriteResult answer)
    {
        if (transaction.Ordered is { } ordered && answer.Ordered is { } remembered)
        {
            return ReplayOrdered(ordered, answer, remembered);
        }

        var operations = answer.Succeeded ? transaction.Operations : transaction.Otherwise;
        if (answer.Steps.IsEmpty || answer.Operations.Length != operations.Length)
        {
            return answer;
        }

        var hasChanged = answer.Operations.Any(outcome => outcome is not (OperationOutcome.Read or OperationOutcome.Missing));
        var reader = new StepReader(RecordsAsOf.Begin(Records, _history.Current, answer.Revision, hasChanged, _events.AsSpan(0, _eventCount)));
        var steps = answer.Steps.ToBuilder();
        for (var i = 0; i < steps.Count; i++)
        {
            steps[i] = operations[i].IsRead ? reader.Read(operations[i]) : steps[i];
        }

        return answer with { Steps = steps.MoveToImmutable() };
    }

    private bool TryAdd(Operation increment, out StepResult result, out WriteStatus status)
    {
        result = default;
        status = WriteStatus.NotANumber;
        long number = 0;
        if (Records.TryGet(increment.Key, out var record) && !DecimalNumber.TryParse(record.Value.Span, out number))
        {
            return false;
        }

        status = WriteStatus.OutOfRange;
        var sum = (Int128)number + increment.By;
        if (sum < increment.Min || sum > increment.Max)
        {
            return false;
        }

        result = new StepResult { Number = (long)sum };
        return true;
    }

    private OperationOutcome Change(Operation operation, StepResult result)
    {
        if (operation.Kind != OperationKind.Increment)
        {
            return operation.Kind == OperationKind.Put ? PutRecord(operation) : DeleteRecord(operation.Key, operation);
        }

        var value = DecimalNumber.Format(result.Number!.Value);
        PutRecord(Records.TryGet(operation.Key, out var record)
            ? Operation.Put(operation.Key, value, Encoding.ASCII.GetString(record.ContentType), KeepExpiry(record), record.Owner, record.Flags)
            : Operation.Put(operation.Key, value, NumberContentType, operation.Expiry));
        return OperationOutcome.Incremented;
    }

    // Release 0.2 gives a permanent record the default time to live, and all replicas must compute the same state.
    private Expiry KeepExpiry(PackedRecord record) =>
        record.ExpiresAt is { } end ? Expiry.At(end) : FeatureLevel >= FeatureLevels.Restore ? Expiry.Permanent : Expiry.Never;
}
