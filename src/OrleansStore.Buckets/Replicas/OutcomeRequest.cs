using OrleansStore.Buckets.Commands;

namespace OrleansStore.Buckets.Replicas;

/// <summary>Queries the outcome of a write, which also makes that outcome final (invariant "unknown is not failed").</summary>
/// <param name="RequestId">The write.</param>
/// <param name="FirstSent">When the first attempt was sent, by the caller's clock, or null if unknown.</param>
/// <param name="Deadline">When the client stops waiting.</param>
public sealed record OutcomeRequest(RequestId RequestId, WallTime? FirstSent, MonotonicTime Deadline) : BucketRequest(Deadline)
{
    /// <inheritdoc cref="SettleOutcomeCommand.Slots"/>
    internal SlotSet? Slots { get; init; }
}
