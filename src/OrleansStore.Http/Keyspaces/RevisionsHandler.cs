using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Keyspaces;

/// <summary>Advances the revisions of a keyspace for a restore. Repeating the request is harmless, so it needs no id.</summary>
internal static class RevisionsHandler
{
    public static async Task AdvanceAsync(Exchange exchange)
    {
        var first = 0;
        if (!QueryParameters.TryRead(exchange.Target.Query, ["cursor"], out var parameters, out var problem)
            || (parameters[0] is { } cursor && !int.TryParse(cursor, NumberStyles.None, CultureInfo.InvariantCulture, out first)))
        {
            await Reply.ProblemAsync(exchange, problem ?? Problem.BadRequest("cursor must be the number that the previous response has in next."));
            return;
        }

        var page = await exchange.Store.AdvanceRevisionsAsync(first, exchange.Enter(isWrite: false), exchange.Http.RequestAborted);
        await Reply.JsonAsync(exchange, StatusCodes.Status200OK, page, static (reply, content) =>
        {
            reply.Writer.WriteStartObject();
            reply.Writer.WriteNumber("revision"u8, content.Lowest.Value);
            if (content.Next is { } next)
            {
                reply.Writer.WriteNumber("next"u8, next);
            }
            else
            {
                reply.Writer.WriteNull("next"u8);
            }

            reply.Writer.WriteEndObject();
        });
    }
}
