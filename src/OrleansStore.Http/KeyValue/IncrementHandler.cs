using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Conditions;
using OrleansStore.Http.Locks;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.KeyValue;

/// <summary>PATCH of a key: adds to the number that its record holds.</summary>
internal static class IncrementHandler
{
    private static readonly string[] Names = [KeyRequest.Base64Parameter, "increment", "min", "max", LockTarget.TokenParameter, "ttl"];

    public static async Task HandleAsync(Exchange exchange)
    {
        if (!TryRead(exchange.Target, out var increment, out var held, out var problem)
            || !RequestConditions.TryRead(exchange.Headers, out var conditions, out problem)
            || (problem = RequestHeaders.ReadIdentity(exchange)) is not null)
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        var transaction = new Transaction(
            [.. held.Select(Guard.HoldsLock), .. conditions.ToGuards(increment.Key)], [increment], exchange.Facade.Options.MaxValueBytes);
        var reply = await exchange.ExecuteAsync(new CommitRequest(transaction.WithPreferences(exchange), exchange.Identity), isWrite: true);
        exchange.Identify(reply.Bucket, reply.RequestId);
        if (reply.Result is not { Status: WriteStatus.Applied, Steps: [{ Number: { } sum }] })
        {
            await KeyedWrites.RefuseAsync(exchange, increment.Key, reply.Result);
            return;
        }

        KeyedWrites.Tag(exchange, reply.Result);
        await Reply.JsonAsync(exchange, StatusCodes.Status200OK, (increment.Key, sum, reply, exchange.RequestId), static (json, content) =>
        {
            json.Writer.WriteStartObject();
            JsonText.WriteKey(json.Writer, "key"u8, content.Key);
            json.Writer.WriteNumber("value"u8, content.sum);
            JsonText.WriteResultMembers(json.Writer, content.reply.Result, content.reply.Bucket, content.RequestId);
            json.Writer.WriteEndObject();
        });
    }

    private static bool TryRead(
        RequestTarget target, [NotNullWhen(true)] out Operation? increment, out ImmutableArray<LockToken> held, [NotNullWhen(false)] out Problem? problem)
    {
        increment = null;
        held = [];
        if (!QueryParameters.TryRead(target.Query, Names, out var parameters, out problem)
            || !KeyRequest.TryReadKey(target.Path, parameters[0], out var key, out problem))
        {
            return false;
        }

        var expiry = Expiry.Never;
        if (parameters[1] is null)
        {
            problem = Problem.BadRequest("A PATCH needs increment=N, the number to add to the record.");
        }
        else if (!TryReadNumber(parameters[1], 0, out var by)
            || !TryReadNumber(parameters[2], long.MinValue, out var min)
            || !TryReadNumber(parameters[3], long.MaxValue, out var max))
        {
            problem = Problem.BadRequest("increment, min and max must be 64-bit integers.");
        }
        else if (LockParameter.Read(parameters[4], out held) is { } lockProblem)
        {
            problem = lockProblem;
        }
        else if (parameters[5] is { } timeToLive && !DurationText.TryReadTimeToLive(timeToLive, out expiry))
        {
            problem = Problem.BadRequest("ttl must be never, or a duration of at least 1ms, such as 500ms, 30s or 10m.");
        }
        else if (min > max)
        {
            problem = Problem.BadRequest($"min ({min}) must not be greater than max ({max}).");
        }
        else
        {
            increment = Operation.Increment(key, by, min, max).WithInitialExpiry(expiry);
        }

        return increment is not null;
    }

    private static bool TryReadNumber(string? text, long absent, out long number)
    {
        number = absent;
        return text is null || long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number);
    }
}
