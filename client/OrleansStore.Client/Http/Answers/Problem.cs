using OrleansStore.Contract;
using OrleansStore.Contract.Collections;
using OrleansStore.Indexes;

namespace OrleansStore.Client.Http.Answers;

/// <summary>An error of the store (RFC 9457).</summary>
/// <param name="Code">The stable code.</param>
/// <param name="Detail">A description of the error. It contains no keys and no values.</param>
/// <param name="FailedGuard">The index of the guard that failed; null if the response names none.</param>
/// <param name="Count">How many records there are; null if the response does not say.</param>
internal sealed record Problem(ErrorCode Code, string Detail, int? FailedGuard, long? Count = null)
{
    // The store sends this with status 429 instead of a 401, after many bad credentials from one address.
    private const string TooManyFailures = "too-many-failures";

    /// <summary>The details of a write that a collection has refused.</summary>
    public IndexRefusal? Refusal { get; init; }

    /// <summary>The index of the operation that failed, which the store names only in the detail; null if it names none.</summary>
    public int? FailedStep => Detail.Split("operation is step ") is [_, var rest] && ushort.TryParse(rest.Split(' ')[0], out var step) ? step : null;

    /// <summary>Whether the store does not know the path or a parameter of the request.</summary>
    public bool IsUnknownRequest => (Code == ErrorCode.NotFound && Detail.Contains("no such path", StringComparison.Ordinal))
        || (Code == ErrorCode.BadRequest && Detail.Contains("unknown parameter", StringComparison.Ordinal));

    /// <summary>Reads problem details.</summary>
    /// <returns>Null if the body is not problem details or has an unknown code. The response then did not come from a compatible store.</returns>
    public static Problem? TryRead(ReadOnlySpan<byte> body) => ContractJson.TryRead<ProblemSummary>(body) switch
    {
        { Code: TooManyFailures } problem => new Problem(ErrorCode.Unauthenticated, problem.Detail ?? problem.Code, null),
        { FailedGuard: null or { Index: >= 0 } } problem when WireNames.ParseErrorCode(problem.Code) is { } code =>
            new Problem(code, problem.Detail ?? problem.Code, problem.FailedGuard?.Index, problem.Count)
            {
                Refusal = CollectionJson.ToRefusal(problem.Refusal),
            },
        _ => null,
    };
}
