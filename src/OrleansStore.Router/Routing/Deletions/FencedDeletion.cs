using System.Collections.Immutable;
using OrleansStore.Indexes;

namespace OrleansStore.Service.Routing.Deletions;

/// <summary>Performs a command of a deletion by prefix whose locks are in other buckets than the records.</summary>
/// <remarks>
/// A range cannot be deleted in a transaction over several buckets. So this class reads the next keys of the range and deletes them by name, in a transaction
/// with the locks. A repeated command finds other keys than the first attempt did. It then asks for the outcome of its id, so that no record is counted twice.
/// </remarks>
/// <param name="readAsync">Reads a page of the bucket.</param>
/// <param name="writeAsync">Performs a transaction under the id of the command.</param>
/// <param name="settleAsync">Returns the outcome of that id in the bucket. If the id is unused, it can no longer be used afterwards.</param>
internal sealed class FencedDeletion(
    Func<ScanRequest, ValueTask<ScanPage>> readAsync, Func<Transaction, ValueTask<WriteResult>> writeAsync, Func<ValueTask<OutcomeResult>> settleAsync)
{
    private const int BatchSize = StoreLimits.MaxOperations;

    /// <summary>Selects the records to skip, because deleting them would write them again. If it is null, no record is skipped.</summary>
    public Predicate<StoreRecord>? Stays { get; init; }

    /// <summary>Whether buckets limit the index entries that a write removes, so that a batch must end after a few documents.</summary>
    public bool LimitsDocuments { get; init; }

    /// <summary>Returns the id of a command in one bucket. The lock's bucket takes part in the commands of all buckets, so their ids must differ.</summary>
    public static RequestId IdOf(RequestId command, uint bucket) => RequestId.ForKey($"{command.Key}-{bucket:x}");

    /// <summary>Returns the result of a command in a child, given the outcomes of its ancestors' ids there; null if the child must perform it.</summary>
    /// <remarks>The ancestor counts the records. A result without operations only means that this bucket has checked a lock for another one.</remarks>
    public static WriteResult? Inherit(OutcomeResult[] outcomes) =>
        outcomes.Select(static outcome => outcome.Result).FirstOrDefault(static result => result is { Operations.IsEmpty: false }) is { } first
            ? new WriteResult(WriteStatus.Applied, first.Revision) { Steps = [new StepResult { HasMore = MayHaveMore(first.Operations) }] }
            : Array.TrueForAll(outcomes, static outcome => outcome is { Result: not null } or { Status: OutcomeStatus.NeverApplied }) ? null
            : new WriteResult(WriteStatus.OutcomeUnknown, Revision.None);

    /// <summary>Performs a command from <see cref="DeletionRun.CommandOf"/>, and returns the result that its range deletion would have had.</summary>
    public async ValueTask<WriteResult> RunAsync(Transaction command)
    {
        var prefix = command.Operations[0].Key;
        var page = await ReadBatchAsync(prefix);
        if (page.Status != ReadStatus.Found)
        {
            var status = page.Status == ReadStatus.Throttled ? WriteStatus.Throttled : WriteStatus.Unavailable;
            return new WriteResult(status, Revision.None) { RetryAfter = page.RetryAfter };
        }

        // A bucket without such records remembers a read, from which its future children learn that the command is done.
        var expectsRecords = command.Guards.Any(static guard => guard is { Kind: GuardKind.CompareRange, Number: > 0 });
        var result = page.Records.IsEmpty
            ? expectsRecords ? null : await writeAsync(Transaction.Of(Operation.Get(prefix)))
            : await writeAsync(new Transaction(command.Guards, [.. page.Records.Select(static record => Operation.Delete(record.Key))]));
        if (result is { Status: not (WriteStatus.IdempotencyMismatch or WriteStatus.NeverApplied) })
        {
            return AsRangeDeletion(result);
        }

        var outcome = await settleAsync();
        return outcome switch
        {
            { Result: { } first } => AsRangeDeletion(first),

            // The id was used with other locks, and nothing was deleted here.
            { Status: OutcomeStatus.NeverApplied } when result is { Status: WriteStatus.IdempotencyMismatch } => result,
            { Status: OutcomeStatus.NeverApplied } =>
                AsRangeDeletion(new WriteResult(expectsRecords ? WriteStatus.PreconditionFailed : WriteStatus.Applied, Revision.None)),
            _ => new WriteResult(WriteStatus.OutcomeUnknown, Revision.None),
        };
    }

    // Whether more records follow depends only on the remembered answer, so that every attempt of the request ends after the same command.
    private static WriteResult AsRangeDeletion(WriteResult result) => result.Status is not (WriteStatus.Applied or WriteStatus.NotFound) ? result : result with
    {
        Status = WriteStatus.Applied,
        Steps =
        [
            new StepResult
            {
                Number = result.Operations.Count(static outcome => outcome == OperationOutcome.Deleted),
                HasMore = MayHaveMore(result.Operations),
            },
        ],
    };

    private static bool MayHaveMore(ImmutableArray<OperationOutcome> batch) => batch.Length >= IndexLimits.FewDocuments;

    private IEnumerable<StoreRecord> Limit(List<StoreRecord> batch)
    {
        var documents = 0;
        return batch.Take(BatchSize).TakeWhile(
            record => !LimitsDocuments || CollectionName.OfDocument(record.Key).IsEmpty || ++documents <= IndexLimits.FewDocuments);
    }

    private async ValueTask<ScanPage> ReadBatchAsync(StoreKey prefix)
    {
        List<StoreRecord> batch = [];
        for (ReadOnlyMemory<byte> start = default; ;)
        {
            var page = await readAsync(new ScanRequest(prefix.Namespace, prefix.Bytes, start, limit: BatchSize, includeValues: Stays is not null));
            if (page.Status != ReadStatus.Found)
            {
                return page;
            }

            batch.AddRange(page.Records.Where(record => Stays?.Invoke(record) != true));
            if (batch.Count >= BatchSize || page.Next is not { } next)
            {
                return page with { Records = [.. Limit(batch)] };
            }

            start = next;
        }
    }
}
