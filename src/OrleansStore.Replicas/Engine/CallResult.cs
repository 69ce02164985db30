using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Service.Engine;

/// <summary>The result of a call to a replica.</summary>
/// <param name="Status">Whether the request was delivered and answered.</param>
/// <param name="Reply">The answer; default unless the status is <see cref="CallStatus.Answered"/>. Its token means nothing.</param>
public readonly record struct CallResult(CallStatus Status, BucketReply Reply = default)
{
    /// <summary>The time that the request spent in the replica; null unless the caller asked for it with <see cref="ReplicaTrace.ReturnsTimings"/>.</summary>
    internal ReplicaTimings? Timings { get; init; }
}
