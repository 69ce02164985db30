using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Locks;

/// <summary>Keeps alive, shows and releases a lock.</summary>
internal static class HeldLockHandler
{
    /// <summary>A keep-alive. A holder gets 200. A waiter gets 202 after a moment, or as soon as its turn comes, and must ask again.</summary>
    public static async Task KeepAliveAsync(Exchange exchange)
    {
        await UnreadBody.LeaveAsync(exchange, exchange.Facade.Options.DrainLimitBytes);
        if (!LockTarget.TryRead(exchange.Target, [LockTarget.TokenParameter], out var target, out var problem)
            || (problem = target.Token is null ? Problem.BadRequest(LockTarget.Mistake) : null) is not null)
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        var token = target.Token!.Value;
        var reply = await exchange.Store.ReadAsync(token.Key, ReadConsistency.Linearizable, exchange.Enter(isWrite: false), exchange.Http.RequestAborted);
        exchange.Identify(reply.Bucket, reply.RequestId);
        var result = reply.Result;
        await (result.Record is { } record
            ? LockHandler.AnswerAsync(
                exchange, result.RetryAfter is null ? StatusCodes.Status200OK : StatusCodes.Status202Accepted, token, LockState.Of(record).TimeToLive)
            : Reply.ProblemAsync(exchange, result.Status == ReadStatus.NotFound ? Lost() : ProblemDetails.Of(result.Status, result.RetryAfter)));
    }

    /// <summary>Shows the holder of a lock. This does not count as a keep-alive.</summary>
    public static async Task ShowAsync(Exchange exchange)
    {
        if (!LockTarget.TryRead(exchange.Target, [], out var target, out var problem))
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        var reply = await exchange.Store.ReadAsync(
            LockToken.KeyOf(target.Name), ReadConsistency.Linearizable, exchange.Enter(isWrite: false), exchange.Http.RequestAborted);
        exchange.Identify(reply.Bucket, reply.RequestId);
        if (reply.Result.Record is not { } record)
        {
            await Reply.ProblemAsync(exchange, NoState(reply.Result));
            return;
        }

        await Reply.JsonAsync(exchange, StatusCodes.Status200OK, LockState.Of(record), static (json, state) => WriteState(json.Writer, state));
    }

    /// <summary>Writes the holders and waiters of a lock as a JSON object.</summary>
    public static void WriteState(Utf8JsonWriter writer, LockState state)
    {
        writer.WriteStartObject();
        JsonText.WriteKey(writer, "name"u8, state.First.Name);
        writer.WriteNumber("holder"u8, state.First.Fence.Value);
        writer.WriteBase64String("value"u8, state.Value.Span);
        writer.WriteString("since"u8, state.Since.ToString());
        writer.WriteString("ttl"u8, Durations.Format(state.TimeToLive));
        writer.WriteNumber("holders"u8, state.Holders);
        writer.WriteNumber("waiters"u8, state.Waiters);
        writer.WriteEndObject();
    }

    public static async Task ReleaseAsync(Exchange exchange)
    {
        if (!LockTarget.TryRead(
            exchange.Target, [LockTarget.TokenParameter, LockTarget.ForceParameter, LockTarget.FenceParameter], out var target, out var problem)
            || (problem = (target.Token is null) == target.IsForced
                ? null : Problem.BadRequest("Give either lock=TOKEN with the holder's token, or force=true.")) is not null
            || (problem = RequestHeaders.ReadIdentity(exchange)) is not null)
        {
            await Reply.ProblemAsync(exchange, problem);
            return;
        }

        StoreKey place;
        if (target.Token is { } token)
        {
            place = token.Key;
        }
        else
        {
            // Release exactly the holder that this read finds, never its successor.
            var found = await exchange.Store.ReadAsync(
                LockToken.KeyOf(target.Name), ReadConsistency.Linearizable, exchange.Enter(isWrite: false), exchange.Http.RequestAborted);
            if (found.Result.Record is not { } holder)
            {
                await Reply.ProblemAsync(exchange, NoState(found.Result));
                return;
            }

            // A repeated request names the fencing token of the intended holder, so that the next holder keeps the lock.
            if (target.Fence is { } fence && fence != LockState.Of(holder).First.Fence)
            {
                await Reply.ProblemAsync(
                    exchange, new Problem(ProblemTypes.LockLost, $"The holder with fence {fence} does not hold the lock any more; nothing changed."));
                return;
            }

            place = holder.Key;
        }

        var reply = await exchange.Store.WriteAsync(
            Transaction.Of(Operation.Delete(place)), exchange.Identity, exchange.Enter(isWrite: true), exchange.Http.RequestAborted);
        exchange.Identify(reply.Bucket, reply.RequestId);
        if (reply.Result.Status == WriteStatus.Applied || (reply.Result.Status == WriteStatus.NotFound && target.IsForced))
        {
            Reply.Start(exchange, StatusCodes.Status204NoContent);
            return;
        }

        await Reply.ProblemAsync(exchange, reply.Result.Status == WriteStatus.NotFound ? Lost() : ProblemDetails.Of(reply.Result, exchange.Store.Shortage));
    }

    private static Problem NoState(ReadResult result) => result.Status == ReadStatus.NotFound
        ? new Problem(ProblemTypes.NotFound, "Nobody holds the lock.")
        : ProblemDetails.Of(result.Status, result.RetryAfter);

    private static Problem Lost() => new(ProblemTypes.LockLost, "The lock expired or was released. Stop the work that it protects, and take it again.");
}
