using OrleansStore.Client;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Queues.Records;

/// <summary>Adds jobs outside the transactions of a caller.</summary>
internal static class JobWrites
{
    private const int MaxChunkBytes = 512 * 1024;
    private const int ConcurrentChunks = 8;

    /// <summary>Adds a job with an id in one request. Returns false if one with that id is waiting.</summary>
    public static async ValueTask<bool> EnqueueOnceAsync(this StoredQueue queue, JobStep step, CancellationToken cancellationToken)
    {
        var write = Transaction.Of(step.ToOperation(queue.Keys, number: 0));
        for (var round = 0; round < TransactExtensions.MaxRounds; round++)
        {
            try
            {
                // Only a store at feature level 9 reports a conflict, instead of planning again itself.
                if (await queue.Store.CommitAsync(write, cancellationToken).ConfigureAwait(false) is WriteOutcome.Applied applied)
                {
                    return applied.Operations is [OperationOutcome.Created];
                }
            }
            catch (OutcomeUnknownException unknown)
            {
                // The bucket that knows the outcome also has the new job, if there is one.
                var settled = await unknown.SettleAsync(queue.Store, write.Operations[0].Key, new OutcomeOptions(), cancellationToken).ConfigureAwait(false);
                if (settled is not null)
                {
                    return !settled.Operations.IsEmpty;
                }
            }
        }

        throw new StoreException(
            ErrorCode.Throttled, $"The job conflicted with other writes {TransactExtensions.MaxRounds} times in a row. Nothing was written.",
            isTransient: true);
    }

    /// <summary>Adds jobs with one transaction for each chunk.</summary>
    /// <exception cref="PutManyException">Not all jobs were added.</exception>
    public static async ValueTask EnqueueManyAsync(this StoredQueue queue, IEnumerable<JobStep> values, CancellationToken cancellationToken)
    {
        Operation[] steps = [.. values.Take(PutManyExtensions.MaxPuts + 1).Select((step, number) => step.ToOperation(queue.Keys, number))];
        if (steps.Length > PutManyExtensions.MaxPuts)
        {
            throw new ArgumentException($"One call takes at most {PutManyExtensions.MaxPuts} jobs.", nameof(values));
        }

        var (chunks, results, next) = (Divide(steps), new PutResult[steps.Length], -1);
        PutResult? unsent = null;

        // The workers continue on the caller's scheduler, which a grain needs.
        await Task.WhenAll(Enumerable.Range(0, Math.Min(chunks.Count, ConcurrentChunks)).Select(async _ =>
        {
            for (var place = Interlocked.Increment(ref next); place < chunks.Count; place = Interlocked.Increment(ref next))
            {
                var result = unsent ?? await CommitAsync(queue.Store, steps[chunks[place]], cancellationToken).ConfigureAwait(true);
                unsent ??= result.Error is null ? null : result.ForUnsent();
                results.AsSpan(chunks[place]).Fill(result);
            }
        })).ConfigureAwait(false);
        PutManyException.OutcomesOf([.. results.Select((result, index) => result.WithKey(steps[index].Key))]);
    }

    private static List<Range> Divide(Operation[] steps)
    {
        List<Range> chunks = [];
        for (int start = 0, end = 0; start < steps.Length; start = end)
        {
            for (var bytes = 0; end < steps.Length && end - start < StoreLimits.MaxOperations && bytes < MaxChunkBytes; end++)
            {
                bytes += steps[end].Value.Length;
            }

            chunks.Add(start..end);
        }

        return chunks;
    }

    private static async Task<PutResult> CommitAsync(IStore store, Operation[] steps, CancellationToken cancellationToken)
    {
        try
        {
            return new PutResult((await store.CommitAsync(new Transaction([], [.. steps]), cancellationToken).ConfigureAwait(false)).ThrowIfNotApplied());
        }
        catch (StoreException refusal)
        {
            return new PutResult(refusal);
        }
    }
}
