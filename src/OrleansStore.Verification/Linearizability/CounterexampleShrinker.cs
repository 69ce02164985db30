using OrleansStore.Verification.Histories;

namespace OrleansStore.Verification.Linearizability;

/// <summary>Shrinks a non-linearizable history by removing facts for as long as the remainder stays non-linearizable.</summary>
/// <remarks>
/// Each reduction only allows more executions: it removes an observation, turns an acknowledged write into one with an unknown outcome, or makes a revision
/// unknown. A write with an unknown outcome is removed only at the end, and only if no remaining operation could have observed it.
/// </remarks>
/// <param name="options">The search limits.</param>
/// <param name="confirms">Whether a plain search confirms each intermediate violation.</param>
internal sealed class CounterexampleShrinker(LinearizabilityOptions options, bool confirms)
{
    private int _searchesLeft = options.MaxShrinkSearches;
    private long _stepsLeft = options.MaxStepsPerComponent;

    public IReadOnlyList<ClientOperation> Shrink(IReadOnlyList<ClientOperation> history)
    {
        var small = CutAtFirstContradiction(history);
        small = Forget(small, LeaveOutObservation);
        small = Forget(small, DoubtWrite);
        small = Forget(small, LeaveOutObservation);
        small = Forget(small, ForgetOutcomes);
        small = Forget(small, ForgetRevisions);
        small = Forget(small, DoubtWrite);
        return [.. LeaveOutUnseen(small).OrderBy(operation => operation.Begin)];
    }

    /// <summary>
    /// Cuts the history at the first response that contradicts the earlier ones. A binary search works because every prefix of a linearizable history is
    /// linearizable.
    /// </summary>
    private IReadOnlyList<ClientOperation> CutAtFirstContradiction(IReadOnlyList<ClientOperation> history)
    {
        var ends = history.Where(operation => operation.Fate == OperationFate.Decided).Select(operation => operation.End!.Value).Distinct().Order().ToList();
        var (low, high) = (0, ends.Count - 1);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (IsContradiction(CutAt(history, ends[middle])))
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        var cut = CutAt(history, ends[low]);
        return IsContradiction(cut) ? cut : history;
    }

    private static List<ClientOperation> CutAt(IReadOnlyList<ClientOperation> history, TimeSpan end) =>
        [
            .. history
                .Where(operation => operation.Begin <= end)
                .Select(operation => operation.End <= end ? operation : Doubt(operation))
                .OfType<ClientOperation>()
        ];

    /// <summary>Applies one kind of reduction to as many operations as possible, first in large runs and then in smaller ones.</summary>
    private IReadOnlyList<ClientOperation> Forget(IReadOnlyList<ClientOperation> history, Func<ClientOperation, ClientOperation?> weaken)
    {
        for (var size = Math.Max(1, history.Count / 2); size > 0; size /= 2)
        {
            for (var start = 0; start < history.Count;)
            {
                var candidate = new List<ClientOperation>(history.Count);
                for (var i = 0; i < history.Count; i++)
                {
                    if ((i < start || i >= start + size ? history[i] : weaken(history[i])) is { } operation)
                    {
                        candidate.Add(operation);
                    }
                }

                if (!candidate.SequenceEqual(history) && IsContradiction(candidate))
                {
                    // The removed operations no longer occupy positions in the run.
                    start += size - (history.Count - candidate.Count);
                    history = candidate;
                }
                else
                {
                    start += size;
                }
            }
        }

        return history;
    }

    /// <summary>Whether the history is still non-linearizable; false if the search limits are exhausted.</summary>
    private bool IsContradiction(List<ClientOperation> history)
    {
        if (--_searchesLeft < 0 || _stepsLeft <= 0)
        {
            return false;
        }

        var outcome = LinearizabilityChecker.Search(history, Math.Min(_stepsLeft, options.MaxStepsPerComponent / 10), confirms);
        _stepsLeft -= outcome.StepsTried + history.Count;
        return outcome.Verdict == LinearizabilityVerdict.NotLinearizable;
    }

    private static ClientOperation? LeaveOutObservation(ClientOperation operation) =>
        operation is ReadOperation || operation is WriteOperation { Fate: OperationFate.Decided, Result.Status: not WriteStatus.Applied } ? null : operation;

    private static ClientOperation? DoubtWrite(ClientOperation operation) => operation is WriteOperation ? Doubt(operation) : operation;

    private static ClientOperation? Doubt(ClientOperation operation) => operation is WriteOperation write ? write with { End = null, Result = null } : null;

    private static ClientOperation? ForgetOutcomes(ClientOperation operation) =>
        operation is WriteOperation { Result: { } result } write ? write with { Result = result with { Operations = [], DurableCopies = 0 } } : operation;

    private static ClientOperation? ForgetRevisions(ClientOperation operation) => operation switch
    {
        WriteOperation { Result: { } result } write => write with { Result = result with { Revision = Revision.None } },
        ReadOperation { Result: { } result } read => read with
        {
            Result = result with { Revision = Revision.None, Record = result.Record is { } record ? record with { ModifyRevision = Revision.None } : null },
        },
        _ => operation,
    };

    private static IEnumerable<ClientOperation> LeaveOutUnseen(IReadOnlyList<ClientOperation> history)
    {
        var observations = history.Where(operation => operation.Fate == OperationFate.Decided).ToList();
        return history.Where(
            operation => operation is not WriteOperation { Fate: OperationFate.Unknown } write || observations.Exists(seen => CouldObserve(seen, write)));
    }

    private static bool CouldObserve(ClientOperation seen, WriteOperation write) => write.Transaction.Operations.Any(change => seen switch
    {
        ReadOperation read => read.Key == change.Key && (read.Result!.Record is { } record
            ? change.Kind == OperationKind.Put && record.Value.Span.SequenceEqual(change.Value.Span)
            : change.Kind == OperationKind.Delete),
        WriteOperation other => other.Transaction.Guards.Any(guard => guard.Key == change.Key)
            || (!other.Result!.Operations.IsEmpty && other.Transaction.Operations.Any(theirs => theirs.Key == change.Key)),
        _ => true,
    });
}
