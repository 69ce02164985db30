namespace OrleansStore.Buckets.Replicas;

/// <summary>
/// A read-only transaction, or one bucket's share of it. It is served like a linearizable read, without the log, and answered with
/// <see cref="BucketReply.Query"/>.
/// </summary>
/// <param name="Transaction">Guards and reads; all keys are in this bucket.</param>
/// <param name="Since">
/// The revision of an earlier answer, or null for the first request. If none of the keys read has changed since, the answer contains only this revision.
/// </param>
/// <param name="Deadline">When the client stops waiting.</param>
public sealed record QueryRequest(Transaction Transaction, Revision? Since, MonotonicTime Deadline) : BucketRequest(Deadline)
{
    /// <summary>Whether any replica answers at once from its own state, because the caller will validate the answer.</summary>
    internal bool MayBeStale { get; init; }
}
