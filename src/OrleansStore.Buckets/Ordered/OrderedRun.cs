using System.Collections.Immutable;
using System.Text;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Ordered;

/// <summary>Decides the results and the changes of an ordered transaction. It changes nothing itself, so a failed step needs no rollback.</summary>
/// <param name="bucket">The leases, the policy and the past of the bucket.</param>
/// <param name="before">The records before the transaction.</param>
/// <param name="revision">The revision before the transaction. The changes get the next one.</param>
/// <param name="time">The applied time, from which expiries count.</param>
internal sealed class OrderedRun(IOrderedBucket bucket, RecordsAsOf before, Revision revision, WallTime time)
{
    private readonly PendingRecords _records = new(before);
    private List<LeaseId>? _endedLeases;
    private long _resultBytes;
    private long _visited;

    /// <summary>Whether the transaction has been applied before. Required conditions, leases and the compaction mark are then not checked.</summary>
    public bool IsReplay { get; init; }

    /// <summary>Whether a step has failed, so that nothing may be applied.</summary>
    public bool HasFailed { get; private set; }

    public List<PendingChange> Changes => _records.Changes;

    /// <summary>The leases to end after the changes, in order. A lease may be listed twice, and need not exist.</summary>
    public ReadOnlySpan<LeaseId> EndedLeases => _endedLeases?.ToArray();

    private bool IsOverBudget => _visited > OrderedTransaction.MaxVisitedRecords || _resultBytes > OrderedTransaction.MaxResultBytes;

    public ImmutableArray<OrderedStepResult> Run(ImmutableArray<OrderedStep> steps)
    {
        var results = ImmutableArray.CreateBuilder<OrderedStepResult>(steps.Length);
        foreach (var step in steps)
        {
            var result = IsOverBudget ? null
                : !IsReplay && FindFalse(step.Requires, seesChanges: true) is { } index ? new OrderedStepResult(StepOutcome.ConditionFailed) { Count = index }
                : Perform(step);

            // A step that ran out of budget has seen only a part of its range.
            result = result is null || IsOverBudget ? new OrderedStepResult(StepOutcome.TooLarge) : result;
            HasFailed |= result.IsFailure;
            results.Add(Changes.Count > 0 ? result with { SeesChanges = true } : result);
        }

        return results.MoveToImmutable();
    }

    private OrderedStepResult Perform(OrderedStep step) => step.Kind switch
    {
        OrderedStepKind.Put => Put(step, step.Write!),
        OrderedStepKind.Delete => Delete(step),
        OrderedStepKind.Read => Read(step.Range, step.Query),
        OrderedStepKind.If => FindFalse(step.Conditions, seesChanges: false) is null
            ? new OrderedStepResult(StepOutcome.Then) { Steps = Run(step.Then) }
            : new OrderedStepResult(StepOutcome.Otherwise) { Steps = Run(step.Otherwise) },
        OrderedStepKind.EndLease => End([step.Lease!.Value]),
        OrderedStepKind.EndLeasesOf => End([.. Visit(step.Range).Select(static record => record.Lease).OfType<LeaseId>()]),
        OrderedStepKind.Compact when step.Revision <= bucket.CompactionMark => new OrderedStepResult(StepOutcome.Compacted),
        OrderedStepKind.Compact when step.Revision > revision => new OrderedStepResult(StepOutcome.FutureRevision),
        _ => new OrderedStepResult(StepOutcome.Done),
    };

    private OrderedStepResult Put(OrderedStep step, Operation put)
    {
        var previous = _records.Find(put.Key);
        if (!previous.IsValid && Has(step, PutOptions.MustExist))
        {
            return new OrderedStepResult(StepOutcome.KeyNotFound);
        }

        if (step.Lease is { } lease && !IsReplay && bucket.FindAttachObstacle(lease, put.Key) is { } obstacle)
        {
            return new OrderedStepResult(obstacle == WriteStatus.LeaseEnded ? StepOutcome.LeaseNotFound : StepOutcome.TooLarge);
        }

        var record = Pack(step, put, previous);
        var isSkipped = previous.IsValid && Has(step, PutOptions.SkipIfEqual) && AreEqual(record, previous);
        if (!isSkipped)
        {
            _records.Put(put.Key, record, previous);
        }

        return new OrderedStepResult(isSkipped ? StepOutcome.Unchanged : previous.IsValid ? StepOutcome.Replaced : StepOutcome.Created)
        {
            Records = previous.IsValid && Has(step, PutOptions.ReturnPrevious) ? Return([previous], withValues: true) : [],
        };
    }

    private PackedRecord Pack(OrderedStep step, Operation put, PackedRecord previous)
    {
        var next = revision.Next;
        var newHolders = Has(step, PutOptions.CountNewLease) && step.Lease is not null && step.Lease != previous.Lease ? 1UL : 0;
        if (!previous.IsValid)
        {
            return PackedRecord.Pack(put, next, next, version: 1, bucket.ExpiryOf(put).EndsAt(time), new RecordExtension(step.UpperFlags, newHolders));
        }

        var (owner, upperFlags) = (Has(step, PutOptions.KeepLease) ? previous.Owner : put.Owner, step.UpperFlags);
        if (Has(step, PutOptions.KeepValue))
        {
            put = Operation.Put(put.Key, previous.Value, Encoding.ASCII.GetString(previous.ContentType), put.Expiry, owner, previous.Flags);
            upperFlags = previous.Extension.UpperFlags;
        }
        else if (owner != put.Owner)
        {
            put = Operation.Put(put.Key, put.Value, put.ContentType, put.Expiry, owner, put.Flags);
        }

        // Several puts of a key make one event, and so one version.
        var version = previous.ModifyRevision == next ? previous.Version : previous.Version + 1;
        var extension = new RecordExtension(upperFlags, previous.Extension.LockIndex + newHolders);
        return PackedRecord.Pack(put, previous.CreateRevision, next, version, bucket.ExpiryOf(put).EndsAt(time), extension);
    }

    private OrderedStepResult Delete(OrderedStep step)
    {
        var found = Visit(step.Range).ToList();
        found.ForEach(_records.Delete);
        return new OrderedStepResult(StepOutcome.Deleted)
        {
            Count = found.Count,
            Records = Has(step, PutOptions.ReturnPrevious) ? Return(found, withValues: true) : [],
        };
    }

    private OrderedStepResult Read(KeyRange range, RangeQuery query)
    {
        var at = query.AtRevision;
        if (at > revision)
        {
            return new OrderedStepResult(StepOutcome.FutureRevision);
        }

        var records = at == Revision.None ? Visit(range)
            : (IsReplay || at >= bucket.CompactionMark) && bucket.ReadPast(at, range) is { } past ? Visit(past, range)
            : null;
        if (records is null)
        {
            return new OrderedStepResult(StepOutcome.Compacted);
        }

        var selection = RangeSelection.Of(records, query);
        return new OrderedStepResult(StepOutcome.Read)
        {
            Count = selection.Count,
            HasMore = selection.HasMore,
            Records = Return(selection.Records, withValues: !query.KeysOnly),
        };
    }

    private OrderedStepResult End(List<LeaseId> leases)
    {
        (_endedLeases ??= []).AddRange(leases);
        return new OrderedStepResult(StepOutcome.Done) { Count = leases.Count };
    }

    /// <summary>Returns the index of the first condition that is false, or null if all hold.</summary>
    private int? FindFalse(ImmutableArray<StepCondition> conditions, bool seesChanges)
    {
        for (var i = 0; i < conditions.Length; i++)
        {
            var condition = conditions[i];
            while (condition is not null && !ConditionRules.Holds(condition, seesChanges ? Visit(condition.Range) : Visit(before, condition.Range)))
            {
                condition = condition.Alternative;
            }

            if (condition is null)
            {
                return i;
            }
        }

        return null;
    }

    private IEnumerable<PackedRecord> Visit(KeyRange range)
    {
        // A range is merged with all pending changes.
        _visited += range.IsOneKey ? 0 : Changes.Count;
        return Count(_records.Range(range));
    }

    private IEnumerable<PackedRecord> Visit(RecordsAsOf records, KeyRange range)
    {
        // A replay has other costs than the first run, and must not fail because of them.
        _visited += IsReplay ? 0 : records.SearchedChanges;
        return Count(records.Of(range));
    }

    private IEnumerable<PackedRecord> Count(IEnumerable<PackedRecord> records) =>
        IsOverBudget ? [] : records.TakeWhile(_ => ++_visited <= OrderedTransaction.MaxVisitedRecords);

    private ImmutableArray<StoreRecord> Return(List<PackedRecord> records, bool withValues)
    {
        foreach (var record in records)
        {
            _resultBytes += OrderedTransaction.ResultRecordOverheadBytes + record.Key.Length + record.ContentType.Length + (withValues ? record.ValueBytes : 0);
        }

        return IsOverBudget ? [] : [.. records.Select(record => record.ToRecord(withValues))];
    }

    private static bool Has(OrderedStep step, PutOptions option) => (step.Options & option) != 0;

    private static bool AreEqual(PackedRecord left, PackedRecord right) =>
        left.ExpiresAt is null && right.ExpiresAt is null && left.Flags == right.Flags && left.Extension == right.Extension && left.Owner == right.Owner
        && left.ContentType.SequenceEqual(right.ContentType) && left.Value.Span.SequenceEqual(right.Value.Span);
}
