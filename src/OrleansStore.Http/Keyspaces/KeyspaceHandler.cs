using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Conditions;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Http.Transactions;
using OrleansStore.Service.Status;

namespace OrleansStore.Http.Keyspaces;

/// <summary>Lists, creates, changes and deletes keyspaces. These requests are idempotent, so they need no id.</summary>
internal static class KeyspaceHandler
{
    private const int MaxBodyBytes = 4096;

    /// <summary>GET and HEAD of all keyspaces.</summary>
    public static async Task ListAsync(Exchange exchange)
    {
        if (!QueryParameters.TryRead(exchange.Target.Query, [], out _, out var problem))
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        await Reply.JsonAsync(exchange, StatusCodes.Status200OK, await exchange.Store.ListKeyspacesAsync(exchange.Http.RequestAborted),
        static (reply, keyspaces) =>
        {
            reply.Writer.WriteStartObject();
            reply.Writer.WriteStartArray("keyspaces"u8);
            foreach (var keyspace in keyspaces)
            {
                KeyspaceJson.Write(reply.Writer, keyspace);
            }

            reply.Writer.WriteEndArray();
            reply.Writer.WriteEndObject();
        });
    }

    /// <summary>GET and HEAD of one keyspace.</summary>
    public static async Task ReadAsync(Exchange exchange)
    {
        if (ReadSwitch(exchange, "usage", out var wantsUsage) is { } problem)
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        var name = NameOf(exchange);
        var found = (await exchange.Store.ListKeyspacesAsync(exchange.Http.RequestAborted)).FirstOrDefault(keyspace => keyspace.Name == name);
        var aborted = exchange.Http.RequestAborted;
        KeyspaceUsage? usage = wantsUsage && found is { IsDeleting: false }
            ? await (await exchange.Store.OpenKeyspaceAsync(name, aborted)).GetUsageAsync(aborted)
            : null;
        await (found is null
            ? Reply.ProblemAsync(exchange, new Problem(ProblemTypes.KeyspaceNotFound, $"The store has no keyspace '{name}'."))
            : AnswerAsync(exchange, StatusCodes.Status200OK, found, usage));
    }

    /// <summary>PUT of one keyspace: creates it, or changes its mutable settings.</summary>
    public static async Task PutAsync(Exchange exchange)
    {
        var body = QueryParameters.TryRead(exchange.Target.Query, [], out _, out var problem) && (problem = RequestHeaders.RefuseEncodings(exchange)) is null
            ? await BodyReader.ReadAsync(exchange, MaxBodyBytes)
            : new BodyResult([], problem);
        if (body.Problem is not null || !RequestConditions.TryRead(exchange.Headers, out var conditions, out problem))
        {
            await Reply.ProblemAsync(exchange, body.Problem ?? problem!);
            return;
        }

        KeyspaceWish wish;
        try
        {
            wish = KeyspaceJson.Read(new KeyspaceWish(NameOf(exchange)), body.Bytes);
        }
        catch (MalformedJsonException e)
        {
            await Reply.ProblemAsync(exchange, e.ToProblem());
            return;
        }

        if (conditions.IfMatch is { IsGiven: true, IsAny: false, Revisions.Length: not 1 }
            || conditions.IfNoneMatch is { IsGiven: true, IsAny: false }
            || conditions is { IfMatch.IsGiven: true, IfNoneMatch.IsGiven: true })
        {
            await Reply.ProblemAsync(exchange, Problem.BadRequest("A keyspace takes If-Match with one entity tag or *, or If-None-Match: *."));
            return;
        }

        wish = wish with
        {
            MustExist = conditions.IfMatch.IsAny,
            Expected = conditions.IfNoneMatch.IsGiven ? Epoch.None
                : conditions.IfMatch is { IsGiven: true, IsAny: false } match ? new Epoch(match.Revisions[0].Value)
                : null,
        };
        var keyspace = await exchange.Store.PutKeyspaceAsync(wish, exchange.Http.RequestAborted);
        await AnswerAsync(exchange, keyspace.IsNew ? StatusCodes.Status201Created : StatusCodes.Status200OK, keyspace);
    }

    /// <summary>DELETE of one keyspace and all its data.</summary>
    public static async Task DeleteAsync(Exchange exchange)
    {
        if (ReadSwitch(exchange, "force", out var isForced) is { } problem)
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        if (exchange.Headers.IfMatch is not ([] or ["*"]) || exchange.Headers.IfNoneMatch.Count > 0)
        {
            await Reply.ProblemAsync(exchange, Problem.BadRequest("The deletion of a keyspace cannot depend on an entity tag. Nothing was deleted."));
            return;
        }

        var (name, aborted) = (NameOf(exchange), exchange.Http.RequestAborted);
        await (isForced ? exchange.Store.AbandonKeyspaceAsync(name, aborted) : exchange.Store.DeleteKeyspaceAsync(name, aborted));
        Reply.Start(exchange, StatusCodes.Status204NoContent);
    }

    private static string NameOf(Exchange exchange) => Uri.UnescapeDataString(exchange.Target.Path[Route.KeyspacePrefix.Length..]);

    private static Task AnswerAsync(Exchange exchange, int status, KeyspaceStatus keyspace, KeyspaceUsage? usage = null)
    {
        exchange.Response.Headers.ETag = $"\"{keyspace.Changed}\"";
        return Reply.JsonAsync(
            exchange, status, (keyspace, usage), static (reply, content) => KeyspaceJson.Write(reply.Writer, content.keyspace, content.usage));
    }

    /// <summary>Reads a query that has at most one parameter, which is true or false.</summary>
    private static Problem? ReadSwitch(Exchange exchange, string name, out bool isOn)
    {
        isOn = false;
        if (!QueryParameters.TryRead(exchange.Target.Query, [name], out var parameters, out var problem))
        {
            return problem;
        }

        isOn = parameters[0] == "true";
        return parameters[0] is null or "true" or "false" ? null : Problem.BadRequest($"{name} is true or false.");
    }
}
