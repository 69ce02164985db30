using System.Collections.Immutable;
using System.Text;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.Steps;

/// <summary>Decides the results and the changes of a plan. It changes nothing itself, so a failed step needs no rollback.</summary>
/// <param name="plan">The steps.</param>
/// <param name="bucket">The leases, the policy and the past of the bucket.</param>
/// <param name="before">The records before the transaction.</param>
/// <param name="next">The revision that the changes get.</param>
/// <param name="time">The applied time, from which expiries count.</param>
internal sealed class Evaluation(Plan plan, IEvaluatedBucket bucket, RecordsAsOf before, Revision next, WallTime time)
{
    // The content type that clients use for text. A counter is stored as text.
    private const string NumberContentType = "text/plain; charset=utf-8";

    private static readonly OrderedStepResult Created = new(StepOutcome.Created);
    private static readonly OrderedStepResult Replaced = new(StepOutcome.Replaced);

    private readonly PendingRecords _records = new(before, plan);
    private ReadBudget _pages = new(StoreLimits.MaxReadRecords, StoreLimits.MaxReadBytes);
    private List<LeaseId>? _endedLeases;
    private long _resultBytes;
    private long _visited;
    private long _keptBytes;

    /// <summary>Whether the transaction has been applied before. Required conditions, leases and the compaction mark are then not checked.</summary>
    public bool IsReplay { get; init; }

    /// <summary>Whether a step has failed, so that nothing may be applied.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>The reason and the index of the first increment that has failed; null if none has.</summary>
    public (WriteStatus Status, int Step)? FailedIncrement { get; private set; }

    public List<PendingChange> Changes => _records.Changes;

    /// <summary>The leases to end after the changes, in order. A lease may be listed twice, and need not exist.</summary>
    public ReadOnlySpan<LeaseId> EndedLeases => _endedLeases?.ToArray();

    private bool IsOverBudget => _visited > OrderedTransaction.MaxVisitedRecords || _resultBytes > OrderedTransaction.MaxResultBytes;

    /// <summary>Returns the result of each step. Call it once.</summary>
    public ImmutableArray<OrderedStepResult> Run() => Run(plan.Steps);

    private ImmutableArray<OrderedStepResult> Run(ImmutableArray<PlanStep> steps)
    {
        var results = ImmutableArray.CreateBuilder<OrderedStepResult>(steps.Length);
        foreach (var step in steps)
        {
            var result = IsOverBudget ? null
                : !IsReplay && FindFalse(step.Requires, seesChanges: true) is { } index ? new OrderedStepResult(StepOutcome.ConditionFailed) { Count = index }
                : Perform(step, results.Count);

            // A step that ran out of budget has seen only a part of its range.
            result = result is null || IsOverBudget ? new OrderedStepResult(StepOutcome.TooLarge) : result;
            HasFailed |= result.IsFailure;
            results.Add(plan.MayOverlap && Changes.Count > 0 ? result with { SeesChanges = true } : result);
        }

        return results.MoveToImmutable();
    }

    private OrderedStepResult Perform(PlanStep step, int index) => step switch
    {
        PlanStep.Put put => Put(put, index),
        PlanStep.Increment(var increment) => Increment(increment, index),
        PlanStep.Delete(var delete) => Delete(delete, index),
        PlanStep.DeleteRange deletion => Delete(deletion),
        PlanStep.DeletePage deletion => Delete(deletion),
        PlanStep.Read(var range, var query, var seesChanges) => Read(range, query, seesChanges),
        PlanStep.ReadPage(var range, var limit) => ReadPage(range, limit),
        PlanStep.TakeLock(var request) => TakeLock(request),
        PlanStep.Branch branch => FindFalse(branch.Conditions, seesChanges: false) is null
            ? new OrderedStepResult(StepOutcome.Then) { Steps = Run(branch.Then) }
            : new OrderedStepResult(StepOutcome.Otherwise) { Steps = Run(branch.Otherwise) },
        PlanStep.EndLease(var lease) => End([lease]),
        PlanStep.EndLeasesOf(var range) => End(Visit(range).Select(static record => record.Lease).OfType<LeaseId>()),
        PlanStep.Compact(var mark) when mark <= bucket.CompactionMark => new OrderedStepResult(StepOutcome.Compacted),
        PlanStep.Compact(var mark) when mark >= next => new OrderedStepResult(StepOutcome.FutureRevision),
        _ => new OrderedStepResult(StepOutcome.Done),
    };

    private OrderedStepResult Put(PlanStep.Put step, int index)
    {
        var put = step.Write;
        var previous = _records.Find(put.Key);
        if (!previous.IsValid && Has(step, PutOptions.MustExist))
        {
            return new OrderedStepResult(StepOutcome.KeyNotFound);
        }

        if (step.Lease is { } lease && !IsReplay && bucket.FindAttachObstacle(lease, put.Key) is { } obstacle)
        {
            return new OrderedStepResult(obstacle == WriteStatus.LeaseEnded ? StepOutcome.LeaseNotFound : StepOutcome.TooLarge);
        }

        if (previous.IsValid && Has(step, PutOptions.KeepValue) && (_keptBytes += previous.ValueBytes) > bucket.MaxKeptBytes)
        {
            return new OrderedStepResult(StepOutcome.TooLarge);
        }

        var record = Pack(step, put, previous);
        var isSkipped = previous.IsValid && Has(step, PutOptions.SkipIfEqual) && AreEqual(record, previous);
        if (!isSkipped)
        {
            _records.Put(new PendingChange(put.Key, record) { Source = put, Step = index }, replaces: previous.IsValid);
        }

        var result = isSkipped ? new OrderedStepResult(StepOutcome.Unchanged) : previous.IsValid ? Replaced : Created;
        return previous.IsValid && Has(step, PutOptions.ReturnPrevious) ? result with { Records = Return([previous.ToRecord()]) } : result;
    }

    private PackedRecord Pack(PlanStep.Put step, Operation put, PackedRecord previous)
    {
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
        var extension = new RecordExtension(upperFlags, plan.MayOverlap ? previous.Extension.LockIndex + newHolders : 0);
        return PackedRecord.Pack(put, previous.CreateRevision, next, version, bucket.ExpiryOf(put).EndsAt(time), extension);
    }

    private OrderedStepResult Increment(Operation increment, int index)
    {
        var (record, number) = (_records.Find(increment.Key), 0L);
        var isNumber = !record.IsValid || DecimalNumber.TryParse(record.Value.Span, out number);
        var sum = (Int128)number + increment.By;
        if (!isNumber || sum < increment.Min || sum > increment.Max)
        {
            FailedIncrement ??= (isNumber ? WriteStatus.OutOfRange : WriteStatus.NotANumber, index);
            return new OrderedStepResult(StepOutcome.ConditionFailed);
        }

        var value = DecimalNumber.Format((long)sum);
        var put = record.IsValid
            ? Operation.Put(increment.Key, value, Encoding.ASCII.GetString(record.ContentType), bucket.KeepExpiry(record), record.Owner, record.Flags)
            : Operation.Put(increment.Key, value, NumberContentType, increment.Expiry);
        return Put(new PlanStep.Put(put, UpperFlags: 0), index) with { Count = (long)sum };
    }

    /// <returns><see cref="StepOutcome.Created"/> if the lock is granted, or <see cref="StepOutcome.Done"/> if the request waits.</returns>
    private OrderedStepResult TakeLock(Operation request)
    {
        var requested = LockToken.OfKey(request.Key);
        var value = LockState.Encode(time, TimeSpan.FromMilliseconds(request.Expiry.Milliseconds), request.Value.Span);
        var entry = Operation.Put(new LockToken(requested.Name, next, requested.Nonce).Key, value, flags: (uint)request.Permits);
        _records.Put(new PendingChange(entry.Key, PackedRecord.Pack(entry, create: next, modify: next, version: 1, expiresAt: null)), replaces: false);
        return new OrderedStepResult(bucket.IsLockFree(request) ? StepOutcome.Created : StepOutcome.Done);
    }

    private OrderedStepResult Delete(Operation delete, int index)
    {
        // A side effect of an earlier step may still create the record.
        var record = _records.Find(delete.Key);
        if (record.IsValid || plan.HasSideEffects)
        {
            _records.Delete(new PendingChange(delete.Key) { Source = delete, Step = index });
        }

        return new OrderedStepResult(StepOutcome.Deleted) { Count = record.IsValid ? 1 : 0 };
    }

    private OrderedStepResult Delete(PlanStep.DeleteRange step)
    {
        // Side effects can add records to the store's own ranges, so their keys are fixed here.
        var namesKeys = step.Range.IsOneKey || !plan.MayOverlap || step.Range.Namespace == NamespaceId.System || step.Range.Namespace.BelongsToFiles;
        var (count, keys, returned) = (0, new List<StoreKey>(), ImmutableArray.CreateBuilder<StoreRecord>(0));
        foreach (var record in Visit(step.Range))
        {
            count++;
            if (namesKeys)
            {
                keys.Add(record.DetachedKey);
            }

            if (step.ReturnsPrevious && !IsOverBudget)
            {
                returned.AddRange(Return([record.ToRecord()]));
            }
        }

        keys.ForEach(key => _records.Delete(new PendingChange(key)));
        if (count > keys.Count)
        {
            _records.Delete(step.Range, count);
        }

        return new OrderedStepResult(StepOutcome.Deleted) { Count = count, Records = returned.DrainToImmutable() };
    }

    private OrderedStepResult Delete(PlanStep.DeletePage step)
    {
        var (found, bytes, work, hasMore) = (new List<PackedRecord>(), 0L, 0L, false);
        foreach (var record in Visit(step.Range).Where(each => !bucket.Stays(each)))
        {
            hasMore = found.Count == step.Limit || bytes >= StoreLimits.MaxRangeDeletionBytes || work >= IndexLimits.MaxStepWork;
            if (hasMore)
            {
                break;
            }

            found.Add(record);
            bytes += record.Bytes.Length;
            work += bucket.WorkOfRemoval(record);
        }

        var deleted = 0;
        foreach (var record in found)
        {
            // Records can be overdue if more expired than one command removes.
            var isDue = step.ExpiresOverdue && record.ExpiresAt <= time;
            _records.Delete(new PendingChange(record.DetachedKey) { IsExpiration = isDue });
            deleted += isDue ? 0 : 1;
        }

        return new OrderedStepResult(StepOutcome.Deleted) { Count = deleted, HasMore = hasMore };
    }

    private OrderedStepResult ReadPage(KeyRange range, int limit)
    {
        if (!before.Covers(range))
        {
            return new OrderedStepResult(StepOutcome.Compacted);
        }

        if (limit == 0)
        {
            return new OrderedStepResult(StepOutcome.Read) { Count = before.Of(range).Count() };
        }

        var page = ImmutableArray.CreateBuilder<StoreRecord>(1);
        foreach (var record in before.Of(range))
        {
            if (page.Count == limit || !_pages.TryTake(record.Key.Length + record.ContentType.Length + record.ValueBytes))
            {
                return new OrderedStepResult(StepOutcome.Read) { Records = page.DrainToImmutable(), HasMore = true };
            }

            page.Add(record.ToRecord());
        }

        return new OrderedStepResult(StepOutcome.Read) { Records = page.DrainToImmutable() };
    }

    private OrderedStepResult Read(KeyRange range, RangeQuery query, bool seesChanges)
    {
        var at = query.AtRevision;
        if (at >= next)
        {
            return new OrderedStepResult(StepOutcome.FutureRevision);
        }

        var source = !before.Covers(range) ? null
            : at == Revision.None ? before
            : IsReplay || at >= bucket.CompactionMark ? bucket.ReadPast(at, range)
            : null;
        if (source is null)
        {
            return new OrderedStepResult(StepOutcome.Compacted);
        }

        var selection = at == Revision.None && seesChanges
            ? RangeSelection.Of(Visit(range), query, _records.Find)
            : RangeSelection.Of(Visit(source, range), query, source.Find);
        return new OrderedStepResult(StepOutcome.Read)
        {
            Count = selection.Count,
            HasMore = selection.HasMore,
            Records = Return(selection.Records),
        };
    }

    private OrderedStepResult End(IEnumerable<LeaseId> leases)
    {
        var count = 0;
        HashSet<LeaseId> listed = [];
        foreach (var lease in leases)
        {
            count++;
            if (listed.Add(lease))
            {
                (_endedLeases ??= []).Add(lease);
            }
        }

        return new OrderedStepResult(StepOutcome.Done) { Count = count };
    }

    /// <summary>Returns the index of the first condition that is false, or null if all hold.</summary>
    private int? FindFalse(ImmutableArray<StepCondition> conditions, bool seesChanges)
    {
        for (var i = 0; i < conditions.Length; i++)
        {
            var condition = conditions[i];
            while (condition is not null && !FieldComparison.Of(condition).Holds(Visit(condition.Range, seesChanges)))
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

    private IEnumerable<PackedRecord> Visit(KeyRange range, bool seesChanges) => seesChanges ? Visit(range) : Visit(before, range);

    private IEnumerable<PackedRecord> Visit(KeyRange range)
    {
        // A range is merged with all pending changes.
        _visited += range.IsOneKey ? 0 : _records.Count;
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

    private ImmutableArray<StoreRecord> Return(ImmutableArray<StoreRecord> records)
    {
        foreach (var record in records)
        {
            _resultBytes += RangeSelection.ResultBytesOf(record);
        }

        return IsOverBudget ? [] : records;
    }

    private static bool Has(PlanStep.Put step, PutOptions option) => (step.Options & option) != 0;

    private static bool AreEqual(PackedRecord left, PackedRecord right) =>
        left.ExpiresAt is null && right.ExpiresAt is null && left.Flags == right.Flags && left.Extension == right.Extension && left.Owner == right.Owner
        && left.ContentType.SequenceEqual(right.ContentType) && left.Value.Span.SequenceEqual(right.Value.Span);
}
