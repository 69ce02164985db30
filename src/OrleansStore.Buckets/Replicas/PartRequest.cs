using OrleansStore.Buckets.Commands;

namespace OrleansStore.Buckets.Replicas;

/// <summary>Prepares, commits or aborts a part of a cross-bucket transaction. Answered with <see cref="BucketReply.Vote"/>.</summary>
/// <param name="Command">A <see cref="PrepareCommand"/> or <see cref="ResolveCommand"/>; the leader gives it a stamp of its own.</param>
/// <param name="Waits">
/// Whether the request may wait. A prepare request then waits for locked keys, instead of getting a no vote. A commit may wait until the next
/// tick, to share an append with another command.
/// </param>
/// <param name="Deadline">When the caller stops waiting.</param>
public sealed record PartRequest(BucketCommand Command, bool Waits, MonotonicTime Deadline) : BucketRequest(Deadline)
{
    /// <summary>When the leader first queued this request behind a holder, or null. It is not sent to other silos.</summary>
    internal MonotonicTime? QueuedAt { get; init; }
}
