using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Conditions;
using OrleansStore.Http.Locks;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Deletions;

/// <summary>DELETE of all records whose keys begin with a prefix.</summary>
internal static class PrefixDeletionHandler
{
    private static readonly string[] Names = [Route.PrefixParameter, "dry-run", "expect", LockTarget.TokenParameter, "cursor"];

    public static async Task HandleAsync(Exchange exchange)
    {
        if (!TryRead(exchange, out var request, out var problem))
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        var store = exchange.Store;
        var result = await store.DeletePrefixAsync(request, exchange.Enter(isWrite: !request.IsDryRun), exchange.Http.RequestAborted);
        if (result.Status != WriteStatus.Applied)
        {
            await Reply.ProblemAsync(exchange, ProblemOf(request, result, store.Shortage));
            return;
        }

        await Reply.JsonAsync(exchange, StatusCodes.Status200OK, result, static (json, content) =>
        {
            json.Writer.WriteStartObject();
            json.Writer.WriteNumber("deleted"u8, content.Count);
            json.Writer.WriteString("next"u8, content.Next);
            json.Writer.WriteEndObject();
        });
    }

    private static Problem ProblemOf(PrefixDeletion request, PrefixDeletionResult result, string? shortage) => result.Status switch
    {
        WriteStatus.PreconditionFailed => new Problem(
            ProblemTypes.CountDiffers,
            string.Create(CultureInfo.InvariantCulture, $"There were not {request.Expected} records, as expected; now there are {result.Count}. Nothing was deleted."))
            {
                Count = result.Count
            },
        WriteStatus.OutcomeUnknown => new Problem(
            ProblemTypes.OutcomeUnknown, "Some records may be gone. The same request with the same Idempotency-Key tells, and goes on."),
        _ => ProblemDetails.Of(new WriteResult(result.Status, Revision.None) { RetryAfter = result.RetryAfter }, shortage),
    };

    private static bool TryRead(Exchange exchange, [NotNullWhen(true)] out PrefixDeletion? request, [NotNullWhen(false)] out Problem? problem)
    {
        request = null;
        if (!QueryParameters.TryRead(exchange.Target.Query, Names, out var parameters, out problem)
            || !RequestConditions.TryRead(exchange.Headers, out var conditions, out problem))
        {
            return false;
        }

        problem = KeyText.TryReadBytes(parameters[0], Names[0], StoreLimits.MaxKeyBytes, out var prefix) ?? RequestHeaders.ReadIdentity(exchange);
        var expected = default(long?);
        var lockProblem = LockParameter.Read(parameters[3], out var held);
        if (problem is not null)
        {
            return false;
        }

        var id = exchange.Identity.Id;
        problem = prefix.Length == 0 ? Problem.BadRequest("prefix is empty: every key begins so. A deletion names what the keys begin with.")
            : conditions.IfMatch.IsGiven || conditions.IfNoneMatch.IsGiven
                ? Problem.BadRequest("If-Match and If-None-Match are conditions on one record. A deletion by prefix takes expect.")
            : id.Form == RequestIdForm.Session ? Problem.BadRequest($"A deletion by prefix is many writes: name it with {HeaderNames.IdempotencyKey}.")
            : parameters[1] is not (null or "true" or "false") ? Problem.BadRequest("dry-run must be true or false.")
            : !TryReadCount(parameters[2], out expected) ? Problem.BadRequest("expect must be a whole number of records.")
            : lockProblem;
        if (problem is not null)
        {
            return false;
        }

        request = new PrefixDeletion(NamespaceId.Default, prefix)
        {
            Id = id.Key,
            IsDryRun = parameters[1] == "true",
            Expected = expected,
            Locks = held,
            From = parameters[4] is { Length: > 0 } cursor ? cursor : null,
        };
        return true;
    }

    private static bool TryReadCount(string? text, out long? count)
    {
        var isNumber = long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        count = isNumber ? number : null;
        return isNumber || text is null;
    }
}
