using System.Collections.Immutable;
using Table = System.Collections.Immutable.ImmutableSortedDictionary<OrleansStore.StoreKey, OrleansStore.StoreRecord>;

namespace OrleansStore.Buckets.Tests.Ordered;

/// <summary>A second, plain implementation of ordered transactions, which keeps a full copy of the records for every revision.</summary>
internal sealed class OrderedReference
{
    private readonly SortedDictionary<ulong, Table> _past = new() { [0] = Table.Empty };
    private readonly List<LeaseId> _ended = [];
    private Table _work = Table.Empty;
    private bool _hasChanged;

    public Dictionary<LeaseId, LeaseEnd> Leases { get; } = [];

    public ulong Revision => _past.Keys.Last();

    public ulong Mark { get; private set; }

    public Table Current => _past[Revision];

    private Revision Next => new(Revision + 1);

    public WriteResult Run(OrderedTransaction transaction)
    {
        var before = Revision;
        (_work, _hasChanged) = (Current, false);
        _ended.Clear();
        var result = new OrderedResult(Run(transaction.Steps));
        if (result.Failures().Any())
        {
            result = new OrderedResult([.. result.Steps.Select(static step => step.WithoutRecords())]) { CompactionMark = new(Mark) };
            return new WriteResult(WriteStatus.PreconditionFailed, new(Revision)) { FailedGuard = 0, Ordered = result };
        }

        _ended.ForEach(End);
        if (_hasChanged)
        {
            _past[Next.Value] = _work;
        }

        if (transaction.Steps is [{ Kind: OrderedStepKind.Compact or OrderedStepKind.LiftRevision, Revision.Value: var operand } step])
        {
            Mark = step.Kind == OrderedStepKind.Compact ? operand : Math.Max(operand, Revision);
            _past[Math.Max(operand, Revision)] = _work;
        }

        return new WriteResult(WriteStatus.Applied, new(Revision)) { Ordered = result with { HasChanged = Revision > before, CompactionMark = new(Mark) } };
    }

    private void End(LeaseId lease)
    {
        if (!Leases.Remove(lease, out var end))
        {
            return;
        }

        foreach (var record in _work.Values.Where(record => record.Owner == lease.Owner))
        {
            _hasChanged = true;
            _work = end == LeaseEnd.Release && record.Key.Namespace == NamespaceId.Default
                ? _work.SetItem(record.Key, record with { Owner = null, ModifyRevision = Next, Version = record.Version + 1 })
                : _work.Remove(record.Key);
        }
    }

    private ImmutableArray<OrderedStepResult> Run(ImmutableArray<OrderedStep> steps) => [.. steps.Select(step =>
    {
        var failed = step.Requires.ToList().FindIndex(condition => !Holds(condition, _work));
        var result = failed >= 0 ? new OrderedStepResult(StepOutcome.ConditionFailed) { Count = failed } : Perform(step);
        return result with { SeesChanges = _hasChanged };
    })];

    private OrderedStepResult Perform(OrderedStep step)
    {
        var found = In(_work, step.Range);
        switch (step.Kind)
        {
            case OrderedStepKind.Put:
                return Put(step, step.Write!, _work.GetValueOrDefault(step.Write!.Key));
            case OrderedStepKind.Delete:
                (_work, _hasChanged) = (_work.RemoveRange(found.Select(static record => record.Key)), _hasChanged || found.Count > 0);
                return new(StepOutcome.Deleted) { Count = found.Count, Records = step.Options == PutOptions.None ? [] : [.. found] };
            case OrderedStepKind.Read:
                return step.Query.AtRevision.Value is var at && at == 0 ? Read(found, step.Query)
                    : at > Revision ? new(StepOutcome.FutureRevision)
                    : at < Mark ? new(StepOutcome.Compacted)
                    : Read(In(_past[at], step.Range), step.Query);
            case OrderedStepKind.If:
                return step.Conditions.All(condition => Holds(condition, Current))
                    ? new(StepOutcome.Then) { Steps = Run(step.Then) }
                    : new(StepOutcome.Otherwise) { Steps = Run(step.Otherwise) };
            case OrderedStepKind.EndLease:
                _ended.Add(step.Lease!.Value);
                return new(StepOutcome.Done) { Count = 1 };
            case OrderedStepKind.EndLeasesOf:
                found.RemoveAll(static record => record.Owner is null);
                _ended.AddRange(found.Select(static record => new LeaseId(record.Owner!.Value.Id)));
                return new(StepOutcome.Done) { Count = found.Count };
            case OrderedStepKind.Compact:
                var target = step.Revision.Value;
                return new(target <= Mark ? StepOutcome.Compacted : target > Revision ? StepOutcome.FutureRevision : StepOutcome.Done);
            default:
                return new(StepOutcome.Done);
        }
    }

    private OrderedStepResult Put(OrderedStep step, Operation put, StoreRecord? old)
    {
        if (old is null && step.Options.HasFlag(PutOptions.MustExist))
        {
            return new(StepOutcome.KeyNotFound);
        }

        if (step.Lease is { } lease && !Leases.ContainsKey(lease))
        {
            return new(StepOutcome.LeaseNotFound);
        }

        var record = old ?? new StoreRecord { Key = put.Key, ValueBytes = 0, CreateRevision = Next, ModifyRevision = Next, Version = 1 };
        if (old is null || !step.Options.HasFlag(PutOptions.KeepValue))
        {
            record = record with { Value = put.Value, ValueBytes = put.Value.Length, ContentType = put.ContentType };
            record = record with { Flags = put.Flags, UpperFlags = step.UpperFlags };
        }

        if (!step.Options.HasFlag(PutOptions.KeepLease))
        {
            var counts = step.Options.HasFlag(PutOptions.CountNewLease) && put.Owner is not null && put.Owner != record.Owner;
            record = record with { Owner = put.Owner, LockIndex = record.LockIndex + (counts ? 1UL : 0) };
        }

        ImmutableArray<StoreRecord> previous = old is not null && step.Options.HasFlag(PutOptions.ReturnPrevious) ? [old] : [];
        if (old is not null && step.Options.HasFlag(PutOptions.SkipIfEqual) && OrderedText.Of(record) == OrderedText.Of(old))
        {
            return new(StepOutcome.Unchanged) { Records = previous };
        }

        record = record.ModifyRevision == Next ? record : record with { ModifyRevision = Next, Version = record.Version + 1 };
        (_work, _hasChanged) = (_work.SetItem(put.Key, record), true);
        return new(old is null ? StepOutcome.Created : StepOutcome.Replaced) { Records = previous };
    }

    private static OrderedStepResult Read(List<StoreRecord> found, RangeQuery query)
    {
        var kept = found.Where(record => !query.CountOnly
            && (query.MinCreateRevision == 0 || (long)record.CreateRevision.Value >= query.MinCreateRevision)
            && (query.MaxCreateRevision == 0 || (long)record.CreateRevision.Value <= query.MaxCreateRevision)
            && (query.MinModifyRevision == 0 || (long)record.ModifyRevision.Value >= query.MinModifyRevision)
            && (query.MaxModifyRevision == 0 || (long)record.ModifyRevision.Value <= query.MaxModifyRevision)).ToList();
        var sorted = query.Descending ? kept.OrderByDescending(SortKey, StringComparer.Ordinal) : kept.OrderBy(SortKey, StringComparer.Ordinal);
        var limit = query.Limit == 0 ? kept.Count : (int)query.Limit;
        return new(StepOutcome.Read)
        {
            Count = found.Count,
            HasMore = kept.Count > limit,
            Records = [.. sorted.Take(limit).Select(record => query.KeysOnly ? record with { Value = default } : record)],
        };

        string SortKey(StoreRecord record) => query.OrderBy switch
        {
            RangeOrder.Key => record.Key.GetText(),
            RangeOrder.Value => record.GetText(),
            RangeOrder.Version => $"{record.Version:D20}",
            RangeOrder.CreateRevision => $"{record.CreateRevision.Value:D20}",
            _ => $"{record.ModifyRevision.Value:D20}",
        };
    }

    private static List<StoreRecord> In(Table records, KeyRange range) => [.. records.Values.Where(record => range.Contains(record.Key))];

    private static bool Holds(StepCondition condition, Table records)
    {
        var found = In(records, condition.Range);
        var holds = condition.Field == ConditionField.Count ? Matches(found.Count.CompareTo((int)condition.Number))
            : found.Count > 0 ? found.TrueForAll(record => Matches(Order(record)))
            : condition.Field != ConditionField.Value && Matches(Order(null));
        return holds || (condition.Alternative is { } other && Holds(other, records));

        int Order(StoreRecord? record) => condition.Field switch
        {
            ConditionField.Value => record!.Value.Span.SequenceCompareTo(condition.Bytes.Span),
            ConditionField.Lease => record?.Owner == condition.Lease?.Owner ? 0 : 1,
            ConditionField.LeaseNumber => unchecked((long)(ulong)(record?.Owner?.Id ?? 0)).CompareTo(condition.Number),
            ConditionField.Version => ((long)(record?.Version ?? 0)).CompareTo(condition.Number),
            ConditionField.CreateRevision => ((long)(record?.CreateRevision.Value ?? 0)).CompareTo(condition.Number),
            _ => ((long)(record?.ModifyRevision.Value ?? 0)).CompareTo(condition.Number),
        };

        bool Matches(int order) => (condition.Operator, Math.Sign(order))
            is (CompareOperator.Equal, 0) or (CompareOperator.NotEqual, not 0) or (CompareOperator.Less, -1) or (CompareOperator.Greater, 1);
    }
}
