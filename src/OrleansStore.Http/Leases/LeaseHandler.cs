using System.Buffers.Binary;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.KeyValue;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;
using OrleansStore.Http.Transactions;

namespace OrleansStore.Http.Leases;

/// <summary>Grants, keeps alive, shows and revokes a lease.</summary>
internal static class LeaseHandler
{
    private const int MaxBodyBytes = 1024;
    private static readonly string[] Names = ["ttl"];

    public static async Task GrantAsync(Exchange exchange)
    {
        var body = QueryParameters.TryRead(exchange.Target.Query, [], out _, out var problem)
            && (problem = RequestHeaders.RefuseEncodings(exchange) ?? RequestHeaders.ReadIdentity(exchange)) is null
            ? await BodyReader.ReadAsync(exchange, MaxBodyBytes)
            : new BodyResult([], problem);
        if (body.Problem is not null)
        {
            await Reply.ProblemAsync(exchange, body.Problem);
            return;
        }

        TimeSpan timeToLive;
        try
        {
            timeToLive = ReadTimeToLive(body.Bytes);
        }
        catch (MalformedJsonException e)
        {
            await Reply.ProblemAsync(exchange, e.ToProblem());
            return;
        }

        var lease = new LeaseId(BinaryPrimitives.ReadUInt128BigEndian(RequestBits.Of(exchange.Identity.Id)));
        var reply = await exchange.Store.WriteAsync(
            Transaction.Of(Operation.Grant(lease, timeToLive), Guard.NotExists(lease.Key)),
            exchange.Identity,
            exchange.Enter(isWrite: true),
            exchange.Http.RequestAborted);
        exchange.Identify(reply.Bucket, reply.RequestId);
        await (reply.Result.Status == WriteStatus.Applied
            ? Reply.JsonAsync(exchange, StatusCodes.Status201Created, (lease, timeToLive), static (json, made) =>
            {
                json.Writer.WriteStartObject();
                json.Writer.WriteString("lease"u8, made.lease.ToString());
                json.Writer.WriteString("ttl"u8, Durations.Format(made.timeToLive));
                json.Writer.WriteEndObject();
            })
            : Reply.ProblemAsync(exchange, ProblemDetails.Of(reply.Result, exchange.Store.Shortage)));
    }

    /// <summary>Handles a keep-alive from the owner of a lease. An ended lease is a normal response, not an error.</summary>
    public static async Task KeepAliveAsync(Exchange exchange)
    {
        await UnreadBody.LeaveAsync(exchange, exchange.Facade.Options.DrainLimitBytes);
        if (!LeaseTarget.TryRead(exchange.Target, out var lease, out var problem))
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        var result = await ReadAsync(exchange, lease.KeepAliveKey);
        if (result.Status is not (ReadStatus.Found or ReadStatus.NotFound))
        {
            await Reply.ProblemAsync(exchange, ProblemDetails.Of(result.Status, result.RetryAfter));
            return;
        }

        var timeToLive = result.Record is { } record ? LeaseState.TimeToLiveOf(record.Value.Span) : TimeSpan.Zero;
        await Reply.JsonAsync(
            exchange, StatusCodes.Status200OK, (lease, timeToLive), static (json, kept) => WriteKept(json.Writer, kept.lease, kept.timeToLive));
    }

    /// <summary>Shows a lease and its keys. This does not count as a keep-alive.</summary>
    public static async Task ShowAsync(Exchange exchange)
    {
        if (!LeaseTarget.TryRead(exchange.Target, out var lease, out var problem))
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        var result = await ReadAsync(exchange, lease.StateKey);
        await (result.Record is { } record
            ? Reply.JsonAsync(exchange, StatusCodes.Status200OK, (lease, LeaseState.Of(record)), static (json, content) =>
            {
                var (lease, state) = content;
                json.Writer.WriteStartObject();
                json.Writer.WriteString("lease"u8, lease.ToString());
                json.Writer.WriteString("ttl"u8, Durations.Format(state.TimeToLive));
                WriteSeconds(json.Writer, state.Remaining);
                json.Writer.WriteNumber("count"u8, state.KeyCount);
                json.Writer.WriteStartArray("keys"u8);
                foreach (var key in state.Keys.Where(static key => key.Namespace == NamespaceId.Default))
                {
                    JsonText.WriteKey(json.Writer, key);
                }

                json.Writer.WriteEndArray();
                json.Writer.WriteEndObject();
            })
            : Reply.ProblemAsync(exchange, result.Status == ReadStatus.NotFound ? Ended() : ProblemDetails.Of(result.Status, result.RetryAfter)));
    }

    public static async Task RevokeAsync(Exchange exchange)
    {
        if (!LeaseTarget.TryRead(exchange.Target, out var lease, out var problem) || (problem = RequestHeaders.ReadIdentity(exchange)) is not null)
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        var reply = await exchange.Store.WriteAsync(
            Transaction.Of(Operation.Delete(lease.Key)), exchange.Identity, exchange.Enter(isWrite: true), exchange.Http.RequestAborted);
        exchange.Identify(reply.Bucket, reply.RequestId);
        if (reply.Result.Status == WriteStatus.Applied)
        {
            Reply.Start(exchange, StatusCodes.Status204NoContent);
            return;
        }

        await Reply.ProblemAsync(exchange, reply.Result.Status == WriteStatus.NotFound ? Ended() : ProblemDetails.Of(reply.Result, exchange.Store.Shortage));
    }

    private static async ValueTask<ReadResult> ReadAsync(Exchange exchange, StoreKey key)
    {
        var reply = await exchange.Store.ReadAsync(key, ReadConsistency.Linearizable, exchange.Enter(isWrite: false), exchange.Http.RequestAborted);
        exchange.Identify(reply.Bucket, reply.RequestId);
        return reply.Result;
    }

    /// <summary>Writes the result of a keep-alive.</summary>
    /// <param name="json">The writer.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="timeToLive">The renewed time to live; zero if the lease has ended, null if its state is unknown.</param>
    public static void WriteKept(Utf8JsonWriter json, LeaseId lease, TimeSpan? timeToLive)
    {
        json.WriteStartObject();
        json.WriteString("lease"u8, lease.ToString());
        json.WriteString("ttl"u8, timeToLive is { Ticks: > 0 } time ? Durations.Format(time) : null);
        WriteSeconds(json, timeToLive);
        json.WriteEndObject();
    }

    private static void WriteSeconds(Utf8JsonWriter json, TimeSpan? remaining)
    {
        if (remaining is { } left)
        {
            json.WriteNumber("remaining"u8, left.TotalSeconds);
        }
        else
        {
            json.WriteNull("remaining"u8);
        }
    }

    /// <exception cref="MalformedJsonException">The body is not a valid lease request.</exception>
    private static TimeSpan ReadTimeToLive(ReadOnlySpan<byte> body)
    {
        var json = new StrictJson(body);
        var seen = json.StartObject();
        TimeSpan? timeToLive = null;
        while (json.TryReadName(seen, Names, out _))
        {
            timeToLive = DurationText.TryRead(json.ReadText(), StoreLimits.MaxLeaseTimeToLive, out var time) && time >= StoreLimits.MinLeaseTimeToLive
                ? time
                : throw json.Error(
                    $"A time from {Durations.Format(StoreLimits.MinLeaseTimeToLive)} to {Durations.Format(StoreLimits.MaxLeaseTimeToLive)} is expected, as 30s or 10m.");
        }

        json.End();
        return timeToLive ?? throw json.Error("The time to live is missing: ttl.");
    }

    private static Problem Ended() => new(ProblemTypes.NotFound, "There is no such lease: it has ended, or was never made.");
}
