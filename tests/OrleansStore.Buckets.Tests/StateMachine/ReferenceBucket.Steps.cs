using System.Globalization;
using System.Text;
using OrleansStore.Buckets.History;

namespace OrleansStore.Buckets.Tests.StateMachine;

/// <content>Extended transactions, written down plainly. The answer to a repeated one is the first answer, with all that was read.</content>
internal sealed partial class ReferenceBucket
{
    private int _level = 1;

    private (WriteResult? Write, OutcomeResult? Outcome) Raise(ushort level)
    {
        _level = Math.Max(_level, level);
        return default;
    }

    private WriteResult RunExtended(Transaction transaction)
    {
        var failed = transaction.Guards.ToList().FindIndex(guard => !Holds(guard));
        if (failed >= 0 && !transaction.HasOtherwise)
        {
            return new WriteResult(WriteStatus.PreconditionFailed, new(Revision)) { FailedGuard = failed };
        }

        var before = Rows;
        var operations = failed < 0 ? transaction.Operations : transaction.Otherwise;
        if (NamesUnknownLease(operations))
        {
            return new WriteResult(WriteStatus.LeaseEnded, new(Revision));
        }

        if (operations is [{ Kind: OperationKind.DeleteRange } deletion])
        {
            return DeleteRange(deletion) with { Succeeded = failed < 0 };
        }

        foreach (var (operation, i) in operations.Select((operation, i) => (operation, i)).Where(step => step.operation.Kind == OperationKind.Increment))
        {
            if (Sum(operation, before, out var status) is null)
            {
                return new WriteResult(status, new(Revision)) { FailedStep = i };
            }
        }

        var outcomes = operations.Select(operation => operation.Kind switch
        {
            OperationKind.Get or OperationKind.GetRange => OperationOutcome.Read,
            OperationKind.Increment => Increment(operation, before),
            _ => Perform(operation),
        }).ToList();
        return new WriteResult(WriteStatus.Applied, new(Revision))
        {
            Succeeded = failed < 0,
            Operations = [.. outcomes],
            Steps = outcomes.Exists(StepResult.IsGivenWith) ? [.. operations.Select(operation => Result(operation, before))] : [],
        };
    }

    private WriteResult DeleteRange(Operation deletion)
    {
        var range = Rows.Where(row => row.Key.Namespace == deletion.Key.Namespace && row.Key.Bytes.Span.StartsWith(deletion.Key.Bytes.Span)).OrderBy(
            row => row.Key).ToList();
        var removed = range.Take(deletion.Limit).ToList();
        removed.ForEach(row => Remove(row, row.Ends <= Time ? ChangeKind.Expired : ChangeKind.Delete));
        return new WriteResult(WriteStatus.Applied, new(Revision))
        {
            Operations = [OperationOutcome.RangeDeleted],
            Steps = [new StepResult { Number = removed.Count(row => !(row.Ends <= Time)), HasMore = range.Count > removed.Count }],
        };
    }

    private static StepResult Result(Operation operation, List<Row> rows)
    {
        var range = rows.Where(row => row.Key.Namespace == operation.Key.Namespace && row.Key.Bytes.Span.StartsWith(operation.Key.Bytes.Span)).OrderBy(
            row => row.Key).ToList();
        return operation.Kind switch
        {
            OperationKind.Get => new StepResult { Records = [.. rows.Where(row => row.Key == operation.Key).Select(ToRecord)] },
            OperationKind.GetRange when operation.Limit == 0 => new StepResult { Number = range.Count },
            OperationKind.GetRange => new StepResult { Records = [.. range.Take(operation.Limit).Select(ToRecord)], HasMore = range.Count > operation.Limit },
            OperationKind.Increment => new StepResult { Number = Sum(operation, rows, out _) },
            _ => default,
        };
    }

    private static StoreRecord ToRecord(Row row) => new()
    {
        Key = row.Key,
        Value = row.Put.Value,
        ValueBytes = row.Put.Value.Length,
        CreateRevision = new(row.Create),
        ModifyRevision = new(row.Modify),
        Version = row.Version,
    };

    private OperationOutcome Increment(Operation operation, List<Row> before)
    {
        var value = Encoding.ASCII.GetBytes(Sum(operation, before, out _)!.Value.ToString(CultureInfo.InvariantCulture));
        var old = before.Find(row => row.Key == operation.Key);
        Perform(old is null
            ? Operation.Put(operation.Key, value, "text/plain; charset=utf-8", operation.Expiry)
            : Operation.Put(operation.Key, value, old.Put.ContentType, old.Ends is { } end ? Expiry.At(end) : Expiry.Never, old.Put.Owner, old.Put.Flags));
        return OperationOutcome.Incremented;
    }

    private static long? Sum(Operation operation, List<Row> rows, out WriteStatus status)
    {
        var text = rows.Find(row => row.Key == operation.Key) is { } row ? Encoding.Latin1.GetString(row.Put.Value.Span) : "0";
        status = WriteStatus.NotANumber;
        if (text.StartsWith('+') || !long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            return null;
        }

        status = WriteStatus.OutOfRange;
        var sum = (decimal)number + operation.By;
        return sum < operation.Min || sum > operation.Max ? null : (long)sum;
    }

    private bool HoldsCompare(Guard guard, Row? one)
    {
        if (guard.Kind == GuardKind.Compare)
        {
            return HoldsFor(one);
        }

        var range = Rows.Where(row => row.Key.Namespace == guard.Key.Namespace && row.Key.Bytes.Span.StartsWith(guard.Key.Bytes.Span)).ToList();
        return guard.Field == CompareField.Count ? Fits(range.Count.CompareTo((int)guard.Number)) : range.TrueForAll(HoldsFor);

        bool HoldsFor(Row? row) => guard.Field == CompareField.Lease
            ? (row?.Put.Owner is { Kind: RecordOwnerKind.Lease } owner
                ? new LeaseId(owner.Id) : (LeaseId?)null) == guard.Lease == (guard.Operator == CompareOperator.Equal)
            : guard.Field == CompareField.Value && row is null
            ? guard.Operator == CompareOperator.NotEqual
            : Fits(guard.Field switch
            {
                CompareField.CreateRevision => (row?.Create ?? 0).CompareTo(guard.Number),
                CompareField.Revision => (row?.Modify ?? 0).CompareTo(guard.Number),
                CompareField.Version => (row?.Version ?? 0).CompareTo(guard.Number),
                _ => string.CompareOrdinal(Convert.ToHexString(row!.Put.Value.Span), Convert.ToHexString(guard.Value.Span)),
            });

        bool Fits(int order) => guard.Operator switch
        {
            CompareOperator.Equal => order == 0,
            CompareOperator.NotEqual => order != 0,
            CompareOperator.Less => order < 0,
            _ => order > 0,
        };
    }
}
