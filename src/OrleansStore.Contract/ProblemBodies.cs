using System.Text.Json.Nodes;
using OrleansStore.Contract.Collections;

namespace OrleansStore.Contract;

/// <summary>An error, as problem details (RFC 9457).</summary>
/// <param name="Type">The kind of error, as a URI that ends in the code.</param>
/// <param name="Title">A short sentence that is the same for every error of this kind.</param>
/// <param name="Status">The HTTP status.</param>
/// <param name="Detail">Describes the error in this request. It contains no values, and keys only of refused documents.</param>
/// <param name="Code">The stable code that programs should test.</param>
/// <param name="RequestId">The id of the request, for logs and outcome queries.</param>
/// <param name="Oldest">For <c>compacted</c>: the oldest available revision, or the oldest available time if the request named a time.</param>
/// <param name="Count">For <c>count-differs</c>: how many records there are.</param>
/// <param name="Pointer">The location of the mistake in a JSON body, as a JSON pointer (RFC 6901).</param>
/// <param name="FailedGuard">The first condition that failed.</param>
/// <param name="Holder">For <c>lock-held</c>: the fencing token of the holder, if it is known.</param>
/// <param name="Reasons">For a readiness probe: why the datacenter is not ready.</param>
/// <param name="Datacenter">For an ok-to-stop probe: the datacenter that must not be stopped.</param>
/// <param name="BucketCount">For an ok-to-stop probe: how many buckets would lose their majority.</param>
/// <param name="Buckets">For an ok-to-stop probe: the first 100 of those buckets.</param>
/// <param name="Obstacles">For an ok-to-stop probe: the reasons against stopping.</param>
/// <param name="Silo">For an ok-to-stop probe: the silo that answers, if a datacenter has added silos.</param>
/// <param name="Refusal">For <c>duplicate-value</c> and <c>invalid-document</c>: the document and the index, if they are known.</param>
internal sealed record ProblemAnswer(
    string Type, string Title, int Status, string Detail, string Code, string RequestId, JsonValue? Oldest = null, long? Count = null, string? Pointer = null,
    FailedGuardEntry? FailedGuard = null, Revision? Holder = null, IReadOnlyList<ReasonEntry>? Reasons = null, string? Datacenter = null,
    int? BucketCount = null, IReadOnlyList<ulong>? Buckets = null, IReadOnlyList<ObstacleEntry>? Obstacles = null, string? Silo = null,
    RefusalEntry? Refusal = null);

/// <summary>The members of <see cref="ProblemAnswer"/> that a client uses. Every get of a missing key reads one, so the other members are skipped.</summary>
internal sealed record ProblemSummary(
    string Code, string? Detail = null, long? Count = null, FailedGuardEntry? FailedGuard = null, RefusalEntry? Refusal = null);

/// <summary>A condition that did not hold.</summary>
/// <param name="Index">Its index in the request.</param>
/// <param name="Key">Its key, percent-encoded.</param>
/// <param name="Revision">The current revision of the key, if it is known; 0 if the key has no record.</param>
internal sealed record FailedGuardEntry(int Index, string? Key = null, Revision? Revision = null);
