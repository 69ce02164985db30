using System.Collections.Immutable;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Http.Transactions;

namespace OrleansStore.Http.Leases;

/// <summary>Handles the keep-alives of many leases in one request, for processes that own many leases.</summary>
internal static class LeasesHandler
{
    // An id takes 35 bytes with its quotes and comma; the rest is for spaces.
    private const int MaxBodyBytes = 64 * 1024;
    private static readonly string[] Names = ["leases"];

    public static async Task KeepAliveAsync(Exchange exchange)
    {
        var body = QueryParameters.TryRead(exchange.Target.Query, [], out _, out var problem) && (problem = RequestHeaders.RefuseEncodings(exchange)) is null
            ? await BodyReader.ReadAsync(exchange, MaxBodyBytes)
            : new BodyResult([], problem);
        if (body.Problem is not null)
        {
            await Reply.ProblemAsync(exchange, body.Problem);
            return;
        }

        ImmutableArray<LeaseId> leases;
        try
        {
            leases = ReadLeases(body.Bytes);
        }
        catch (MalformedJsonException e)
        {
            await Reply.ProblemAsync(exchange, e.ToProblem());
            return;
        }

        var times = await exchange.Store.KeepLeasesAsync(leases, exchange.Enter(isWrite: false), exchange.Http.RequestAborted);
        if (times.All(static time => time is null))
        {
            await Reply.ProblemAsync(exchange, ProblemDetails.Of(ReadStatus.Unavailable, retryAfter: null));
            return;
        }

        await Reply.JsonAsync(exchange, StatusCodes.Status200OK, (leases, times), static (json, kept) =>
        {
            json.Writer.WriteStartObject();
            json.Writer.WriteStartArray("leases"u8);
            for (var i = 0; i < kept.leases.Length; i++)
            {
                LeaseHandler.WriteKept(json.Writer, kept.leases[i], kept.times[i]);
            }

            json.Writer.WriteEndArray();
            json.Writer.WriteEndObject();
        });
    }

    /// <exception cref="MalformedJsonException">The body names no leases.</exception>
    private static ImmutableArray<LeaseId> ReadLeases(ReadOnlySpan<byte> body)
    {
        var json = new StrictJson(body);
        var seen = json.StartObject();
        var leases = ImmutableArray.CreateBuilder<LeaseId>();
        while (json.TryReadName(seen, Names, out _))
        {
            json.StartArray();
            while (json.TryReadElement(leases.Count, StoreLimits.MaxKeptLeases))
            {
                leases.Add(
                    LeaseId.TryParse(json.ReadText(), out var lease) ? lease : throw json.Error("The id of a lease is expected: 32 hexadecimal digits."));
            }
        }

        json.End();
        return leases.Count > 0 ? leases.ToImmutable() : throw json.Error("The leases are missing.");
    }
}
