using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>An atomic request for one bucket, whose steps run in order and see the changes of earlier steps. Immutable.</summary>
/// <remarks>All changes share one revision. If a step fails, nothing changes. The remaining steps are still tried, to report all failures.</remarks>
internal sealed class OrderedTransaction
{
    /// <summary>The maximum number of steps in all branches together.</summary>
    public const int MaxSteps = 1024;

    /// <summary>The maximum number of conditions in all steps together, alternatives included.</summary>
    public const int MaxConditions = 1024;

    /// <summary>The maximum number of branches that a step can be nested in.</summary>
    public const int MaxDepth = 128;

    /// <summary>The maximum size of the records that all steps return together, so that the result fits into one payload between datacenters.</summary>
    public const int MaxResultBytes = 3 * 1024 * 1024;

    /// <summary>The size that a returned record counts for in addition to its key, content type and value.</summary>
    public const int ResultRecordOverheadBytes = 96;

    /// <summary>The maximum number of records that all steps and conditions examine together. It bounds the work of one command.</summary>
    public const int MaxVisitedRecords = 10_000_000;

    private int _conditionCount;
    private long _bytes;

    /// <summary>Creates a transaction. One without steps only reports the revision and the compaction mark.</summary>
    /// <exception cref="ArgumentException">
    /// A limit is exceeded, a key belongs to files or to the store itself, or a compaction or a lift of the revision is not the only step.
    /// </exception>
    public OrderedTransaction(ImmutableArray<OrderedStep> steps)
    {
        Steps = steps.IsDefault ? [] : steps;
        AllSteps = Steps is [{ Kind: not OrderedStepKind.If }] ? Steps : Flatten(Steps);
        foreach (var step in AllSteps)
        {
            Inspect(step);
        }

        if (_bytes > StoreLimits.MaxTransactionBytes)
        {
            throw new ArgumentException($"The transaction has {_bytes} bytes; at most {StoreLimits.MaxTransactionBytes} are allowed.", nameof(steps));
        }
    }

    /// <summary>The steps, in order.</summary>
    public ImmutableArray<OrderedStep> Steps { get; }

    /// <summary>The steps of all branches, at any depth.</summary>
    public ImmutableArray<OrderedStep> AllSteps { get; }

    /// <summary>The size of its keys and values.</summary>
    public long Bytes => _bytes;

    /// <summary>Whether no branch can change anything.</summary>
    public bool IsReadOnly { get; private set; } = true;

    /// <summary>Whether a step can return records.</summary>
    public bool ReturnsRecords { get; private set; }

    /// <summary>Whether a step can end a lease.</summary>
    public bool EndsLeases { get; private set; }

    /// <summary>Returns the ranges that the steps and conditions of all branches use.</summary>
    public IEnumerable<(KeyRange Range, bool IsChanged)> ListRanges()
    {
        foreach (var step in AllSteps)
        {
            foreach (var first in step.Requires.Concat(step.Conditions))
            {
                for (var condition = first; condition is not null; condition = condition.Alternative)
                {
                    yield return (condition.Range, false);
                }
            }

            if (step.Write is { } put)
            {
                yield return (KeyRange.Of(put.Key), true);
            }
            else if (step.Kind is OrderedStepKind.Delete or OrderedStepKind.Read or OrderedStepKind.EndLeasesOf)
            {
                yield return (step.Range, step.Kind == OrderedStepKind.Delete);
            }
        }
    }

    private static ImmutableArray<OrderedStep> Flatten(ImmutableArray<OrderedStep> steps)
    {
        var all = ImmutableArray.CreateBuilder<OrderedStep>();
        Add(steps, 0);
        return all.DrainToImmutable();

        void Add(ImmutableArray<OrderedStep> branch, int depth)
        {
            foreach (var step in branch)
            {
                if (depth > MaxDepth || all.Count == MaxSteps)
                {
                    throw new ArgumentException($"A transaction can have at most {MaxSteps} steps, nested at most {MaxDepth} deep.", nameof(steps));
                }

                all.Add(step);
                Add(step.Then, depth + 1);
                Add(step.Otherwise, depth + 1);
            }
        }
    }

    private void Inspect(OrderedStep step)
    {
        if (step.Kind is OrderedStepKind.Compact or OrderedStepKind.LiftRevision && AllSteps.Length > 1)
        {
            throw new ArgumentException("A compaction or a lift of the revision must be the only step of its transaction.");
        }

        IsReadOnly &= step.Kind is OrderedStepKind.Read or OrderedStepKind.If or OrderedStepKind.Check;
        ReturnsRecords |= step is { Kind: OrderedStepKind.Read, Query.CountOnly: false } || (step.Options & PutOptions.ReturnPrevious) != 0;
        EndsLeases |= step.Kind is OrderedStepKind.EndLease or OrderedStepKind.EndLeasesOf;
        Inspect(step.Requires, areRequired: true);
        Inspect(step.Conditions, areRequired: false);
        if (step.Write is { } put)
        {
            Count(put.Key.Namespace, put.Key.Bytes.Length + put.ContentType.Length + put.Value.Length);
        }
        else
        {
            Count(step.Range.Namespace, step.Range.Start.Length + step.Range.End.Length);
        }
    }

    private void Inspect(ImmutableArray<StepCondition> conditions, bool areRequired)
    {
        foreach (var first in conditions)
        {
            for (var condition = first; condition is not null; condition = condition.Alternative)
            {
                if (++_conditionCount > MaxConditions)
                {
                    throw new ArgumentException($"A transaction can have at most {MaxConditions} conditions.", nameof(conditions));
                }

                // A step may require a system record, such as a lock delay. It must not branch on one: the history, from which a retry is answered, omits some.
                var range = condition.Range;
                var space = areRequired && range.IsOneKey && range.Namespace == NamespaceId.System ? NamespaceId.Default : range.Namespace;
                Count(space, range.Start.Length + range.End.Length + condition.Bytes.Length);
            }
        }
    }

    private void Count(NamespaceId space, int bytes) => _bytes += space != NamespaceId.System && !space.BelongsToFiles
        ? bytes
        : throw new ArgumentException("An ordered transaction cannot use the records of files or the system records of the store.", nameof(space));
}
