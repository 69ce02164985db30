using System.Globalization;
using OrleansStore.Contract.Collections;
using OrleansStore.Indexes;
using OrleansStore.Service;

namespace OrleansStore.Http.Problems;

/// <summary>Converts the statuses of the store into problems with a message for the caller.</summary>
internal static class ProblemDetails
{
    private const string DeletesAdvice = "Deletes are still accepted while a quarter of the reserve is free.";

    private static readonly string HistoryLimits =
        $"By default it keeps the last {Durations.Format(StoreLimits.MaxHistoryAge)} of changes, or less if much is written.";

    /// <summary>The problem of a write that did not succeed.</summary>
    /// <param name="result">Its answer; not <see cref="WriteStatus.Applied"/>.</param>
    /// <param name="shortage">The resource that this datacenter lacks, as <see cref="IStoreService.Shortage"/>.</param>
    public static Problem Of(WriteResult result, string? shortage) =>
        new(ProblemTypes.Of(result.Status)!, Describe(result, shortage)) { RetryAfter = result.RetryAfter, Refusal = CollectionJson.ToEntry(result.Refusal) };

    /// <summary>The problem of a read that found no record or was not served.</summary>
    /// <param name="status">Its status; not <see cref="ReadStatus.Found"/>.</param>
    /// <param name="retryAfter">The retry delay that the store suggests.</param>
    /// <param name="consistency">The consistency level of the read.</param>
    public static Problem Of(ReadStatus status, TimeSpan? retryAfter, ReadConsistency consistency = ReadConsistency.Linearizable) =>
        new(ProblemTypes.Of(status)!, status switch
        {
            ReadStatus.NotFound => "The key has no record.",
            ReadStatus.Throttled => "A limit was reached, or a transaction has locked a key. Retry after a delay. If this persists, see /health/ready.",
            _ when consistency == ReadConsistency.Bounded =>
                "No leader could be reached in time, and the reachable replicas may be older than max-stale allows. Use consistency=eventual to read them.",
            _ => "No replica that can serve this read could be reached in time. Retry, or see /health/ready.",
        })
        {
            RetryAfter = retryAfter,
        };

    /// <summary>The problem of a list that was not served.</summary>
    /// <param name="reply">The answer; not <see cref="ReadStatus.Found"/>.</param>
    /// <param name="moment">The requested point in time or revision.</param>
    /// <param name="consistency">The consistency level of the scan.</param>
    public static Problem Of(ScanReply reply, ReadMoment moment, ReadConsistency consistency = ReadConsistency.Linearizable) => reply.Status switch
    {
        ReadStatus.Compacted when moment.Time is not null =>
            new Problem(ProblemTypes.Compacted, $"The history reaches back to {reply.Oldest.Time} only. {HistoryLimits}") { OldestTime = reply.Oldest.Time },
        ReadStatus.Compacted =>
            new Problem(ProblemTypes.Compacted, $"The history reaches back to revision {reply.Oldest.Revision} only. {HistoryLimits}")
            {
                Oldest = reply.Oldest.Revision
            },
        ReadStatus.NotReached => Problem.BadRequest("The store has not reached that revision yet."),
        _ => Of(reply.Status, reply.RetryAfter, consistency),
    };

    /// <summary>The problem of an outcome query that got no answer.</summary>
    /// <param name="status">Its status; one without an answer.</param>
    public static Problem Of(OutcomeStatus status) =>
        new(ProblemTypes.Of(status)!, status switch
        {
            OutcomeStatus.Throttled => "A limit was reached, so the outcome was not determined. Retry after a delay.",
            OutcomeStatus.NotLeader or OutcomeStatus.Unavailable => "No leader with a quorum could be reached, so the outcome was not determined. Retry.",
            _ => "The query timed out. It is safe to retry.",
        });

    /// <summary>The problem for an exception of the store.</summary>
    /// <param name="exception">The exception.</param>
    /// <param name="isWrite">Whether the request may have changed something.</param>
    public static Problem Of(StoreException exception, bool isWrite) =>
        ProblemTypes.Of(exception.Code) is { } type
            ? new Problem(type, exception.Message)
            : isWrite ? FateUnknown() : new Problem(ProblemTypes.Unavailable, "This process cannot serve requests now.");

    /// <summary>
    /// The problem for a write that was handed to the store and got no answer. It must not be reported as a failure (invariant "unknown is not failed").
    /// </summary>
    public static Problem FateUnknown() =>
        new(ProblemTypes.OutcomeUnknown, "The write was submitted, but its result was lost. Retry only with the same Idempotency-Key, or query /v1/outcomes.");

    private static string Describe(WriteResult result, string? shortage) =>
        result.Memory is { } memory ? Describe(memory)
        : result.Status == WriteStatus.DiskFull && shortage is not null
            ? $"No datacenter has space for the write: {shortage}. The write was not proposed. {DeletesAdvice}"
        : result.Status is WriteStatus.DuplicateValue or WriteStatus.InvalidDocument ? IndexRefusal.Describe(result)
        : result.FailedStep is { } step ? $"{Describe(result.Status)} The failed operation is step {step} of the selected branch."
        : Describe(result.Status);

    private static string Describe(MemoryUsage memory)
    {
        var use = memory.LimitBytes == 0
            ? "Most datacenters have no memory left."
            : string.Create(CultureInfo.InvariantCulture, $"{memory.UsedBytes >> 20} MiB of the {memory.LimitBytes >> 20} MiB of memory are in use.");
        return $"{use} The write was not proposed. Delete records, or give the datacenters more memory. "
            + "Deletes, and writes that make nothing larger, are still accepted.";
    }

    private static string Describe(WriteStatus status) => status switch
    {
        WriteStatus.PreconditionFailed => "A condition of the request did not hold.",
        WriteStatus.LockLost => "The caller no longer holds the lock that protects this write. Stop, and take the lock again.",
        WriteStatus.LockHeld => "Others hold the lock. The request did not wait, its wait timed out, or the wait queue is full.",
        WriteStatus.LeaseEnded => "The lease for this record has ended, or was never granted. Grant a new lease.",
        WriteStatus.LeaseLimit =>
            $"A lease has at most {StoreLimits.MaxLeaseRecords} records in a bucket, and a bucket at most {StoreLimits.MaxLeases} leases.",
        WriteStatus.QuotaExceeded => "The keyspace has used up its quota of bytes. Delete records, or raise the quota. "
            + "If this was a lock or a lease, release other locks and leases: they may take as much again, and at most an eighth of the memory of a silo.",
        WriteStatus.KeyspaceDeleting => "A keyspace of this transaction is being deleted, so it accepts no transactions that span keyspaces.",
        WriteStatus.NotLeader or WriteStatus.Unavailable or WriteStatus.ClaimsNeeded => "No leader with a quorum could be reached. The write was not proposed.",
        WriteStatus.NotFound => "The key has no record; there was nothing to delete.",
        WriteStatus.RequestExpired =>
            "The store no longer remembers this request id, or has no room for its session. "
            + "This attempt changed nothing, but the outcome of an earlier attempt is unknown.",
        WriteStatus.NeverApplied => "An outcome query has cancelled this request id. Nothing changed. Use a new id.",
        WriteStatus.IdempotencyMismatch => "The Idempotency-Key was used before for a different request. Use a new key.",
        WriteStatus.Throttled => "A limit was reached, such as that of the bucket's idempotency keys, or a transaction has locked a key. "
            + "The write was not proposed. Retry with the same id after a delay.",
        WriteStatus.DiskFull => $"The disk reserve is used up in a silo that the write needs. The write was not proposed. {DeletesAdvice}",
        WriteStatus.OutOfRange => "An increment would leave its bounds, or overflow 64 bits. Nothing changed.",
        WriteStatus.NotANumber =>
            "An increment found a record whose value is not a whole decimal number. It must have no spaces and no line end, which echo adds. Nothing changed.",
        WriteStatus.RangeTooLarge =>
            $"A prefix that is compared or counted has more than {StoreLimits.MaxRangeRecords} records, or ranges returned over 3 MiB, or they need more "
            + "than a quarter of the server's memory. Nothing was changed.",
        WriteStatus.NotUpgraded => "Not all datacenters support this kind of request yet. Finish the upgrade first. Nothing was proposed.",
        _ => "The write may still take effect. Retry only with the same Idempotency-Key, or query /v1/outcomes with this requestId.",
    };
}
