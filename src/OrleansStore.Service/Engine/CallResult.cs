using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Engine;

/// <summary>The result of a call to a replica.</summary>
/// <param name="Status">Whether the request was delivered and answered.</param>
/// <param name="Reply">The answer; default unless the status is <see cref="CallStatus.Answered"/>. Its token means nothing.</param>
public readonly record struct CallResult(CallStatus Status, BucketReply Reply = default);
