using System.Globalization;
using System.Net;
using OrleansStore.Contract;
using OrleansStore.Contract.Collections;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls for records that are not on a hot path. Both are idempotent.</summary>
internal static class RecordCalls
{
    /// <summary>Queries and settles the outcome of a write.</summary>
    public static JsonCall<OutcomeResult> GetOutcome(StoreKey key, RequestId requestId, WallTime? firstSent) =>
        new(new("outcome", HttpMethod.Post, "/v1/outcomes", ContractJson.Write(new OutcomeQueryBody(key, requestId.ToString(), firstSent))), ReadOutcome);

    /// <summary>Deletes records with a prefix. The id of the request ensures that each record is deleted and counted once.</summary>
    public static JsonCall<PrefixDeletionResult> DeletePrefix(PrefixDeletion request, string operation = "delete-prefix", string route = "/v1/kv")
    {
        var mode = request.IsDryRun ? "&dry-run=true"
            : request.Expected is { } expected ? string.Create(CultureInfo.InvariantCulture, $"&expect={expected}")
            : "";
        var locks = string.Concat(request.Locks.Select(static held => $"&lock={held}"));
        var target = $"{route}?prefix={PercentEncoding.Encode(request.Prefix.Span)}{mode}{locks}{(request.From is { } cursor ? $"&cursor={cursor}" : "")}";
        return new(new(operation, HttpMethod.Delete, target) { Header = (HeaderNames.IdempotencyKey, request.Id) }, ReadDeletion)
        {
            ExpectedError = (ErrorCode.CountDiffers, static problem => new PrefixDeletionResult(WriteStatus.PreconditionFailed, problem.Count ?? 0)),
        };
    }

    private static PrefixDeletionResult ReadDeletion(HttpStatusCode status, ReadOnlySpan<byte> body)
    {
        var (deleted, next) = ContractJson.Read<PrefixDeletionAnswer>(body);
        return new(WriteStatus.Applied, deleted) { Next = next };
    }

    private static OutcomeResult ReadOutcome(HttpStatusCode status, ReadOnlySpan<byte> body)
    {
        var answer = ContractJson.Read<OutcomeAnswer>(body);
        return answer.Outcome switch
        {
            OutcomeAnswer.Applied =>
                new OutcomeResult(OutcomeStatus.Applied, ResultOf(answer, WriteStatus.Applied) with { Succeeded = answer.Succeeded ?? true }),
            OutcomeAnswer.Rejected => new OutcomeResult(OutcomeStatus.Rejected, ResultOf(answer, StatusOf(answer.Code))),
            OutcomeAnswer.NeverApplied => new OutcomeResult(OutcomeStatus.NeverApplied),
            OutcomeAnswer.Expired => new OutcomeResult(OutcomeStatus.Expired),
            _ => throw new FormatException($"The response has the outcome '{answer.Outcome}', which this release does not know."),
        };
    }

    private static WriteResult ResultOf(OutcomeAnswer answer, WriteStatus status) =>
        new(status, answer.Revision ?? throw new FormatException("The response has no revision."))
        {
            DurableCopies = answer.Durability ?? 0,
            Operations = [.. answer.Operations ?? []],
            Refusal = CollectionJson.ToRefusal(answer.Refusal),
        };

    private static WriteStatus StatusOf(string? code) => WireNames.ParseErrorCode(code) switch
    {
        ErrorCode.PreconditionFailed => WriteStatus.PreconditionFailed,
        ErrorCode.NotFound => WriteStatus.NotFound,
        ErrorCode.LockLost => WriteStatus.LockLost,
        ErrorCode.LockHeld => WriteStatus.LockHeld,
        ErrorCode.LeaseLimit => WriteStatus.LeaseLimit,
        ErrorCode.LeaseEnded => WriteStatus.LeaseEnded,
        ErrorCode.RangeTooLarge => WriteStatus.RangeTooLarge,
        ErrorCode.OutOfRange => WriteStatus.OutOfRange,
        ErrorCode.NotANumber => WriteStatus.NotANumber,
        ErrorCode.DuplicateValue => WriteStatus.DuplicateValue,
        ErrorCode.InvalidDocument => WriteStatus.InvalidDocument,
        _ => throw new FormatException($"The response rejects the write with '{code}', which this release does not know."),
    };
}
