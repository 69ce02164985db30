using System.Text.Json.Nodes;
using OrleansStore.Contract;
using OrleansStore.Contract.Collections;

namespace OrleansStore.Http.Problems;

/// <summary>One occurrence of an error, to be answered with problem details (RFC 9457).</summary>
/// <param name="Type">The kind.</param>
/// <param name="Detail">Describes the error in this request. It contains no values, and keys only of refused documents.</param>
internal sealed record Problem(ProblemType Type, string Detail)
{
    /// <summary>The delay before a retry. Null selects the facade's default for statuses that need a <c>Retry-After</c>.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>The location in a JSON body, as a JSON pointer (RFC 6901). Null if the body is not at fault.</summary>
    public string? Pointer { get; init; }

    /// <summary>The methods of the resource, for 405; else null.</summary>
    public string? Allow { get; init; }

    /// <summary>The first guard that failed. Null if the request names no guards.</summary>
    public FailedGuardEntry? FailedGuard { get; init; }

    /// <summary>The first revision of the bucket that is still known, for <see cref="ProblemTypes.Compacted"/>; else null.</summary>
    public Revision? Oldest { get; init; }

    /// <summary>The oldest available time, for <see cref="ProblemTypes.Compacted"/> if the request named a time; else null.</summary>
    public WallTime? OldestTime { get; init; }

    /// <summary>Why the datacenter is not ready, for a readiness probe; else null.</summary>
    public IReadOnlyList<ReasonEntry>? Reasons { get; init; }

    /// <summary>The datacenter that must not be stopped and the reasons, for an ok-to-stop probe; else null.</summary>
    public StopReport? Stop { get; init; }

    /// <summary>The fencing token of the holder of the requested lock, or null if unknown.</summary>
    public Revision? Holder { get; init; }

    /// <summary>How many records there are, for <see cref="ProblemTypes.CountDiffers"/>; else null.</summary>
    public long? Count { get; init; }

    /// <summary>The document and the index, for a write that a collection has refused; else null.</summary>
    public RefusalEntry? Refusal { get; init; }

    /// <summary>Whether the connection must close because its state is unreliable.</summary>
    public bool ClosesConnection { get; init; }

    public static Problem BadRequest(string detail) => new(ProblemTypes.BadRequest, detail);

    public static Problem ValueTooLarge(long maxBytes) =>
        new(ProblemTypes.ValueTooLarge, $"The value or body is too long. At most {maxBytes} bytes are allowed.");

    public static Problem Throttled(string detail) => new(ProblemTypes.Throttled, detail);

    public static Problem Of(MalformedJsonException mistake) => new(ProblemTypes.Of(mistake.Code)!, mistake.Message) { Pointer = mistake.Pointer };

    /// <summary>Returns the body of the response.</summary>
    public ProblemAnswer ToAnswer(string requestId) => new(
        Type.Uri, Type.Title, Type.Status, Detail, Type.Code, requestId,
        Oldest is { } revision ? JsonValue.Create(revision.Value) : JsonValue.Create(OldestTime?.ToString()),
        Count, Pointer, FailedGuard, Holder, Reasons, Stop?.Datacenter, Stop?.BucketCount, Stop?.Buckets, Stop?.Obstacles, Stop?.Silo, Refusal);
}
