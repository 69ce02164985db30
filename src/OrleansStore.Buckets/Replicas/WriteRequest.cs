namespace OrleansStore.Buckets.Replicas;

/// <summary>A mini-transaction.</summary>
/// <param name="Identity">The identity that all attempts of the request share.</param>
/// <param name="Transaction">The transaction. All its keys are in this bucket.</param>
/// <param name="Deadline">When the client stops waiting.</param>
/// <param name="RemembersRejection">
/// Whether a rejection must go through the log, so that it binds all attempts. Always true for a caller-supplied idempotency key. If false, a leader that knows
/// a guard fails may reject the write without logging or remembering it.
/// </param>
public sealed record WriteRequest(
    RequestIdentity Identity, Transaction Transaction, MonotonicTime Deadline, bool RemembersRejection = false) : BucketRequest(Deadline);
