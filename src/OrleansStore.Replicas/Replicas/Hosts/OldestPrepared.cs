using OrleansStore.Buckets.Parts;

namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>The prepared cross-bucket transaction that has held its locks in a bucket longest.</summary>
/// <param name="Part">The prepared transaction.</param>
/// <param name="Since">When it became the oldest. This uses the local clock, because the clocks of routers and buckets may be wrong.</param>
internal sealed record OldestPrepared(TransactionPart Part, MonotonicTime Since);
