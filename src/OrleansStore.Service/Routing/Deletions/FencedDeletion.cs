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

    /// <summary>Performs a command from <see cref="DeletionRun.CommandOf"/>, and returns the result that its range deletion would have had.</summary>
    public async ValueTask<WriteResult> RunAsync(Transaction command)
    {
        var prefix = command.Operations[0].Key;
        var page = await readAsync(new ScanRequest(prefix.Namespace, prefix.Bytes, limit: BatchSize, includeValues: false));
        if (page.Status != ReadStatus.Found)
        {
            var status = page.Status == ReadStatus.Throttled ? WriteStatus.Throttled : WriteStatus.Unavailable;
            return new WriteResult(status, Revision.None) { RetryAfter = page.RetryAfter };
        }

        var result = page.Records.IsEmpty
            ? null
            : await writeAsync(new Transaction(command.Guards, [.. page.Records.Select(static record => Operation.Delete(record.Key))]));
        if (result is { Status: not (WriteStatus.IdempotencyMismatch or WriteStatus.NeverApplied) })
        {
            return AsRangeDeletion(result);
        }

        var outcome = await settleAsync();
        var expectsRecords = command.Guards.Any(static guard => guard is { Kind: GuardKind.CompareRange, Number: > 0 });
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
                HasMore = result.Operations.Length == BatchSize,
            },
        ],
    };
}
