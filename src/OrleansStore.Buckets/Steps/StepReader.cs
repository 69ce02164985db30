using System.Collections.Immutable;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Steps;

/// <summary>Performs the reads of a transaction, within the size limits of one response.</summary>
internal struct StepReader(RecordsAsOf? records)
{
    private int _recordsLeft = StoreLimits.MaxReadRecords;
    private long _bytesLeft = StoreLimits.MaxReadBytes;

    /// <summary>Performs one read step.</summary>
    /// <param name="step">A step that only reads.</param>
    public StepResult Read(Operation step)
    {
        if (records is null)
        {
            return new StepResult { IsCompacted = true };
        }

        if (step.Kind == OperationKind.Get)
        {
            return !records.TryGet(step.Key, out var record) ? new StepResult { IsCompacted = true }
                : !record.IsValid ? new StepResult()
                : TryTake(record) ? new StepResult { Records = [record.ToRecord()] }
                : new StepResult { HasMore = true };
        }

        return records.Range(KeyRange.Of(step.Key.Namespace, step.Key.Bytes)) is not { } range ? new StepResult { IsCompacted = true }
            : step.Limit == 0 ? new StepResult { Number = range.Count() }
            : ReadRange(range, step.Limit);
    }

    private StepResult ReadRange(IEnumerable<PackedRecord> range, int limit)
    {
        var page = ImmutableArray.CreateBuilder<StoreRecord>();
        foreach (var record in range)
        {
            if (page.Count == limit || !TryTake(record))
            {
                return new StepResult { Records = page.DrainToImmutable(), HasMore = true };
            }

            page.Add(record.ToRecord());
        }

        return new StepResult { Records = page.DrainToImmutable() };
    }

    private bool TryTake(PackedRecord record)
    {
        var bytes = record.Key.Length + record.ContentType.Length + record.ValueBytes;
        if (_recordsLeft == 0 || (bytes > _bytesLeft && _recordsLeft < StoreLimits.MaxReadRecords))
        {
            return false;
        }

        _recordsLeft--;
        _bytesLeft -= bytes;
        return true;
    }
}
