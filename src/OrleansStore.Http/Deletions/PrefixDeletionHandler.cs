using System.Globalization;
using OrleansStore.Contract;
using OrleansStore.Files.Requests;
using OrleansStore.Http.Conditions;
using OrleansStore.Http.Locks;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.Deletions;

/// <summary>DELETE of all records or files whose names begin with a prefix.</summary>
internal static class PrefixDeletionHandler
{
    private static readonly string[] Names = [Route.PrefixParameter, "dry-run", "expect", LockTarget.TokenParameter, "cursor"];

    public static Task HandleAsync(Exchange exchange) => HandleAsync(exchange, Read(exchange, NamespaceId.Default));

    public static Task HandleFilesAsync(Exchange exchange) => HandleAsync(exchange, Read(exchange, NamespaceId.Files));

    private static string NounOf(NamespaceId space) => space == NamespaceId.Files ? "file" : "record";

    private static async Task HandleAsync(Exchange exchange, PrefixDeletion request)
    {
        var result = await exchange.ExecuteAsync<PrefixDeletionResult>(
            request.Namespace == NamespaceId.Files ? new DeleteFilesRequest(request) : new DeletePrefixRequest(request), isWrite: !request.IsDryRun);
        await (result.Status == WriteStatus.Applied
            ? Reply.JsonAsync(exchange, new PrefixDeletionAnswer(result.Count, result.Next))
            : Reply.ProblemAsync(exchange, ProblemOf(request, result, exchange.Store.Shortage)));
    }

    private static Problem ProblemOf(PrefixDeletion request, PrefixDeletionResult result, string? shortage) => result.Status switch
    {
        WriteStatus.PreconditionFailed => new Problem(
            ProblemTypes.CountDiffers,
            $"The request expected {request.Expected} {NounOf(request.Namespace)}s, but there are now {result.Count}. Nothing was deleted.")
        {
            Count = result.Count,
        },
        WriteStatus.OutcomeUnknown => new Problem(
            ProblemTypes.OutcomeUnknown,
            $"Some {NounOf(request.Namespace)}s may have been deleted. Repeat the request with the same Idempotency-Key to continue."),
        _ => ProblemDetails.Of(new WriteResult(result.Status, Revision.None) { RetryAfter = result.RetryAfter }, shortage),
    };

    private static PrefixDeletion Read(Exchange exchange, NamespaceId space)
    {
        var noun = NounOf(space);
        var parameters = exchange.ReadQuery(Names);
        _ = RequestConditions.TryRead(exchange.Headers, out var conditions, out var problem);
        ProblemException.ThrowIfAny(problem);
        var prefix = KeyBounds.Read(parameters[0], start: null, end: null).Prefix;
        ProblemException.ThrowIfAny(RequestHeaders.ReadIdentity(exchange));
        var expected = default(long?);
        var lockProblem = LockParameter.Read(parameters[3], out var held);
        var id = exchange.Identity.Id;
        problem = prefix.Length == 0 ? Problem.BadRequest($"prefix is empty, which would delete every {noun}. Give a prefix of at least one byte.")
            : conditions.IfMatch.IsGiven || conditions.IfNoneMatch.IsGiven
                ? Problem.BadRequest($"If-Match and If-None-Match apply to one {noun}. To guard a deletion by prefix, use expect.")
            : id.Form == RequestIdForm.Session ? Problem.BadRequest($"A deletion by prefix cannot use a session. Send {HeaderNames.IdempotencyKey} instead.")
            : parameters[1] is not (null or "true" or "false") ? Problem.BadRequest("dry-run must be true or false.")
            : !TryReadCount(parameters[2], out expected) ? Problem.BadRequest($"expect must be a whole number of {noun}s.")
            : lockProblem;
        ProblemException.ThrowIfAny(problem);
        return new PrefixDeletion(space, prefix)
        {
            Id = id.Key,
            IsDryRun = parameters[1] == "true",
            Expected = expected,
            Locks = held,
            From = parameters.NonEmpty(4),
        };
    }

    private static bool TryReadCount(string? text, out long? count)
    {
        var isNumber = long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        count = isNumber ? number : null;
        return isNumber || text is null;
    }
}
