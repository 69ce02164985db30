using OrleansStore.Buckets.Commands;

namespace OrleansStore.Buckets.Replicas;

/// <summary>Prepares, commits or aborts a part of a cross-bucket transaction. Answered with <see cref="BucketReply.Vote"/>.</summary>
/// <param name="Command">A <see cref="PrepareCommand"/> or <see cref="ResolveCommand"/>; the leader gives it a stamp of its own.</param>
/// <param name="Waits">Whether the request may wait, in arrival order, for locked keys. If false, the bucket votes no when a key is locked.</param>
/// <param name="Deadline">When the caller stops waiting.</param>
public sealed record PartRequest(BucketCommand Command, bool Waits, MonotonicTime Deadline) : BucketRequest(Deadline);
