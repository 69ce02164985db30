using OrleansStore.Contract.Jobs;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>A record in one of the states of a queue.</summary>
internal sealed class StoredJob
{
    public StoredJob(StoreRecord record)
    {
        (Record, Token) = (record, QueueKeys.TokenOf(record.Key));
        Job = JobRecord.TryParse(record.Value.Span) is { } job ? job with { Id = job.Id ?? Token, Attempts = job.Attempts ?? 0 } : null;
    }

    public StoreRecord Record { get; }

    public StoreKey Key => Record.Key;

    public string Token { get; }

    /// <summary>The job, with an id and a number of attempts; null if the record is not a job.</summary>
    public JobRecord? Job { get; }

    public int Attempts => Job?.Attempts ?? 0;

    /// <summary>The id that the job keeps from other jobs; null for none.</summary>
    public string? ReservedId => Job is { Reserves: true } ? Job.Id : null;

    /// <summary>The terms of a running job. One that a client claimed itself has its deadline only in its key.</summary>
    public ClaimTerms TermsOr(QueueKeys keys, ClaimTerms other) => Job?.Claim ?? other with { Deadline = QueueKeys.TimeOf(keys.Running, Key), EndsAt = null };
}
