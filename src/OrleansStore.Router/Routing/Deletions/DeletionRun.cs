using System.Collections.Immutable;

namespace OrleansStore.Service.Routing.Deletions;

/// <summary>Deletes the records of a prefix in bounded batches, several buckets at a time.</summary>
/// <remarks>
/// The id of each command is derived from the run's id and the batch number. A repeated or resumed request therefore gets the original results, and no record
/// is deleted or counted twice, even if a response was lost.
/// <para>Two attempts could count different records, so a run first logs whether the count matched the expected one.</para>
/// </remarks>
/// <param name="request">The deletion request.</param>
/// <param name="countBuckets">Returns the number of buckets of the prefix, which splits raise.</param>
/// <param name="hasTime">Whether there is time for another command. The first of each bucket of a group needs none.</param>
/// <param name="writeAsync">Performs a command of the bucket with the given index.</param>
internal sealed class DeletionRun(
    PrefixDeletion request, Func<int> countBuckets, Func<bool> hasTime, Func<int, Transaction, RequestId, ValueTask<WriteResult>> writeAsync)
{
    private readonly Lock _lock = new();
    private long _deleted;
    private int _answers;

    // The first command that failed. It ends the run.
    private WriteResult? _fault;

    /// <summary>Removes records until none is left, time runs out, or a command fails.</summary>
    /// <param name="position">Where to begin.</param>
    /// <param name="count">How many records there must be, all in one bucket; null for any number.</param>
    /// <param name="groupSize">The number of buckets in each further group.</param>
    /// <returns>The result without a token, and the position to continue from, which is null if nothing is left.</returns>
    public async ValueTask<(PrefixDeletionResult Result, DeletionPosition? Next)> RunAsync(DeletionPosition position, long? count, int groupSize)
    {
        while (position.Count > 0 && _fault is null && (_answers == 0 || hasTime()))
        {
            var group = position;
            await Task.WhenAll(Enumerable.Range(0, group.Count).Select(member => DeleteAsync(group, member, count)));
            position = group.IsGroupDone ? group.NextGroup(countBuckets(), groupSize) : group;
        }

        // Report any progress, even after a failure. If the failure persists, the next request returns it.
        return _fault is { } fault && (_answers == 0 || (fault.Status == WriteStatus.LockLost && _deleted == 0))
            ? (new PrefixDeletionResult(fault.Status, 0) { RetryAfter = fault.RetryAfter }, null)
            : (new PrefixDeletionResult(WriteStatus.Applied, _deleted), position.Count == 0 ? null : position);
    }

    private async Task DeleteAsync(DeletionPosition group, int member, long? count)
    {
        while (group.NextOf(member, out var batch) is { } id)
        {
            var result = await writeAsync(group.First + member, CommandOf(request, batch == 0 ? count : null), id);
            lock (_lock)
            {
                if (result.Status != WriteStatus.Applied)
                {
                    _fault ??= result;
                    return;
                }

                var step = result.Steps is [var only] ? only : default;
                _deleted += step.Number ?? 0;
                _answers++;
                group.Advance(member, step.HasMore);
                if (_fault is not null || !hasTime())
                {
                    return;
                }
            }
        }
    }

    /// <summary>The command that removes the next records of a bucket.</summary>
    /// <param name="request">The deletion request.</param>
    /// <param name="count">How many records there must be; null for any number.</param>
    public static Transaction CommandOf(PrefixDeletion request, long? count)
    {
        var prefix = new StoreKey(request.Namespace, request.Prefix);
        ImmutableArray<Guard> guards = [.. request.Locks.Select(static held => Guard.HoldsLock(held))];
        return new Transaction(
            count is { } expected ? guards.Add(Guard.CompareRange(prefix, CompareField.Count, CompareOperator.Equal, (ulong)expected)) : guards,
            [Operation.DeleteRange(prefix)]);
    }
}
