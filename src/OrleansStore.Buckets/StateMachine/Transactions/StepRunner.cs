using System.Collections.Immutable;
using System.Text;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Buckets.Steps;

namespace OrleansStore.Buckets.StateMachine.Transactions;

/// <summary>Performs the steps of an extended transaction, which may read, increment, put and delete.</summary>
internal sealed class StepRunner(BucketSettings settings, ChangeJournal journal, RecordTable records, RecordWriter writer)
{
    // The content type that clients use for text. A counter is stored as text.
    private const string NumberContentType = "text/plain; charset=utf-8";

    /// <summary>Performs all steps, or none if one of them fails.</summary>
    public WriteResult Perform(ImmutableArray<Operation> operations)
    {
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

    /// <summary>Computes the result of a prepared part without performing it. The result cannot change while the keys are locked.</summary>
    public WriteResult Predict(Transaction transaction)
    {
        var steps = new StepResult[transaction.Operations.Length];
        return TakeSteps(transaction.Operations, steps) ?? Applied(steps, [.. transaction.Operations.Select(operation => operation.Kind switch
        {
            OperationKind.Put => records.Reader.TryGet(operation.Key, out _) ? OperationOutcome.Replaced : OperationOutcome.Created,
            OperationKind.Delete => records.Reader.TryGet(operation.Key, out _) ? OperationOutcome.Deleted : OperationOutcome.Missing,
            OperationKind.Increment => OperationOutcome.Incremented,
            _ => OperationOutcome.Read,
        })]);
    }

    /// <summary>Deletes the records with a prefix, up to the limits for one command.</summary>
    public WriteResult DeleteRange(Operation deletion)
    {
        var (found, bytes, hasMore) = (new List<PackedRecord>(), 0L, false);
        foreach (var record in records.Reader.Range(deletion.Key))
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
            var isDue = record.ExpiresAt <= journal.Time;
            writer.Remove(record, isDue ? ChangeKind.Expired : ChangeKind.Delete);
            deleted += isDue ? 0 : 1;
        }

        return new WriteResult(WriteStatus.Applied, journal.Revision)
        {
            Operations = [OperationOutcome.RangeDeleted],
            Steps = [new StepResult { Number = deleted, HasMore = hasMore }]
        };
    }

    /// <summary>Adds the read results to the remembered result of an earlier attempt, by reading the state as it was before that transaction.</summary>
    public WriteResult ReadAgain(Transaction transaction, WriteResult answer)
    {
        var operations = answer.Succeeded ? transaction.Operations : transaction.Otherwise;
        if (answer.Steps.IsEmpty || answer.Operations.Length != operations.Length)
        {
            return answer;
        }

        var hasChanged = answer.Operations.Any(outcome => outcome is not (OperationOutcome.Read or OperationOutcome.Missing));
        var reader = new StepReader(RecordsAsOf.Begin(records.Reader, journal.History.Current, answer.Revision, hasChanged, journal.Events.Span));
        var steps = answer.Steps.ToBuilder();
        for (var i = 0; i < steps.Count; i++)
        {
            steps[i] = operations[i].IsRead ? reader.Read(operations[i]) : steps[i];
        }

        return answer with { Steps = steps.MoveToImmutable() };
    }

    private WriteResult Applied(StepResult[] steps, ImmutableArray<OperationOutcome> outcomes) => new(WriteStatus.Applied, journal.Revision)
    {
        Steps = outcomes.Any(StepResult.IsGivenWith) ? [.. steps] : [],
        Operations = outcomes,
    };

    /// <summary>Performs the reads and computes the increments. All steps see the state before the first change.</summary>
    /// <returns>The result that rejects the transaction, or null if all steps can be performed.</returns>
    private WriteResult? TakeSteps(ImmutableArray<Operation> operations, StepResult[] steps)
    {
        var reader = new StepReader(new RecordsAsOf(records.Reader));
        for (var i = 0; i < steps.Length; i++)
        {
            if (operations[i].IsRead)
            {
                steps[i] = reader.Read(operations[i]);
            }
            else if (operations[i].Kind == OperationKind.Increment && !TryAdd(operations[i], out steps[i], out var status))
            {
                return new WriteResult(status, journal.Revision) { FailedStep = i };
            }
        }

        return null;
    }

    private bool TryAdd(Operation increment, out StepResult result, out WriteStatus status)
    {
        result = default;
        status = WriteStatus.NotANumber;
        long number = 0;
        if (records.Reader.TryGet(increment.Key, out var record) && !DecimalNumber.TryParse(record.Value.Span, out number))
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
            return operation.Kind == OperationKind.Put ? writer.Put(operation) : writer.Delete(operation.Key, operation);
        }

        var value = DecimalNumber.Format(result.Number!.Value);
        writer.Put(records.Reader.TryGet(operation.Key, out var record)
            ? Operation.Put(operation.Key, value, Encoding.ASCII.GetString(record.ContentType), KeepExpiry(record), record.Owner, record.Flags)
            : Operation.Put(operation.Key, value, NumberContentType, operation.Expiry));
        return OperationOutcome.Incremented;
    }

    // Release 0.2 gives a permanent record the default time to live, and all replicas must compute the same state.
    private Expiry KeepExpiry(PackedRecord record) =>
        record.ExpiresAt is { } end ? Expiry.At(end) : settings.FeatureLevel >= FeatureLevels.Restore ? Expiry.Permanent : Expiry.Never;
}
